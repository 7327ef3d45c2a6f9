package blueprint

// The records of the programs on which OpenStack depends.

func (c *Cloud) databaseComponent() Component {
	return Component{
		Name:      "mariadb",
		Listeners: c.databaseListeners(),
	}
}

func (c *Cloud) brokerComponent() Component {
	return Component{
		Name:        "rabbitmq",
		Listeners:   c.brokerListeners(),
		Credentials: brokerCredentials(),
	}
}

func (c *Cloud) cacheComponent() Component {
	return Component{
		Name:      "memcached",
		Listeners: cacheListeners(),
	}
}

func (c *Cloud) balancerComponent() Component {
	return Component{
		Name:      "haproxy",
		Listeners: c.balancerListeners(),
	}
}

func (c *Cloud) ovnComponent() Component {
	return Component{
		Name:      "ovn",
		Listeners: ovnListeners(),
	}
}

func (c *Cloud) libvirtComponent() Component {
	return Component{
		Name:      "libvirt",
		Listeners: c.libvirtListeners(),
	}
}
