package blueprint

const (
	galeraGroupPort = 4567
	portMapperPort  = 4369
)

// Listener is a socket on which a component accepts connections.
type Listener struct{}

func (s service) listListeners(c *Cloud) []Listener { return nil }
