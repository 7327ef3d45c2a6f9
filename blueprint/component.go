package blueprint

// Component is an entry of the catalog: an OpenStack service, or a program on which the services
// depend. The listener check, the health monitors, the backup and a change of passwords derive from it.
type Component struct {
	Name        string
	Listeners   []Listener
	Checks      []HealthCheck
	State       []State
	Credentials []Credential
}

// Components returns the entries of the catalog that the cloud runs, the infrastructure first.
func (c *Cloud) Components() []Component {
	out := c.infrastructure()
	for _, s := range c.chosen() {
		out = append(out, Component{
			Name:        s.name,
			Listeners:   s.listListeners(c),
			Checks:      s.listChecks(c),
			State:       s.listState(c),
			Credentials: s.listCredentials(c),
		})
	}
	return out
}

func (c *Cloud) infrastructure() []Component {
	out := []Component{c.databaseComponent(), c.brokerComponent(), c.cacheComponent()}
	if c.Balanced() {
		out = append(out, c.balancerComponent())
	}
	if c.OVN && c.Has("neutron") {
		out = append(out, c.ovnComponent())
	}
	if c.Hyperconverged || len(c.Computes) > 0 {
		out = append(out, c.libvirtComponent())
	}
	return out
}
