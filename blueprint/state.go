package blueprint

// State is data that a component stores.
type State struct{}

func (s service) listState(c *Cloud) []State { return nil }
