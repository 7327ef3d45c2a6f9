package blueprint

// Credential is a password or key, and the places that store it.
type Credential struct{}

func (s service) listCredentials(c *Cloud) []Credential { return nil }
