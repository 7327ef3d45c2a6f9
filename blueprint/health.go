package blueprint

// HealthCheck is a request in the protocol of a process, which it answers only while it works.
type HealthCheck struct{}

func (s service) listChecks(c *Cloud) []HealthCheck { return nil }
