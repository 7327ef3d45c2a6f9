package blueprint

// The records of the programs on which OpenStack depends.

func (c *Cloud) databaseComponent() Component {
	return Component{
		Name:      "mariadb",
		Listeners: c.databaseListeners(),
		State:     declareState(NodeFiles, "/etc/mysql/conf.d", "/etc/mysql/mariadb.conf.d"),
	}
}

func (c *Cloud) brokerComponent() Component {
	return Component{
		Name:        "rabbitmq",
		Listeners:   c.brokerListeners(),
		State:       declareState(NodeFiles, "/etc/rabbitmq"),
		Credentials: brokerCredentials(),
	}
}

func (c *Cloud) cacheComponent() Component {
	return Component{
		Name:      "memcached",
		Listeners: cacheListeners(),
		State:     declareState(NodeFiles, "/etc/memcached.conf"),
	}
}

func (c *Cloud) balancerComponent() Component {
	return Component{
		Name:      "haproxy",
		Listeners: c.balancerListeners(),
		State:     declareState(NodeFiles, Balancer),
	}
}

func (c *Cloud) ovnComponent() Component {
	return Component{
		Name:      "ovn",
		Listeners: ovnListeners(),
		State:     listOVNState(),
	}
}

func (c *Cloud) libvirtComponent() Component {
	return Component{
		Name:      "libvirt",
		Listeners: c.libvirtListeners(),
		State:     declareState(NodeFiles, "/var/lib/nova/compute_id"),
	}
}
