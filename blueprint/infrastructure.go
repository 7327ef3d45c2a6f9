package blueprint

// The records of the programs on which OpenStack depends.

func (c *Cloud) databaseComponent() Component {
	return Component{
		Name:      "mariadb",
		Checks:    databaseChecks(c.topology().databaseAgent()),
		Listeners: c.databaseListeners(),
		State:     declareState(NodeFiles, "/etc/mysql/conf.d", "/etc/mysql/mariadb.conf.d"),
	}
}

func (c *Cloud) brokerComponent() Component {
	return Component{
		Name:        "rabbitmq",
		Checks:      brokerChecks(),
		Listeners:   c.brokerListeners(),
		State:       declareState(NodeFiles, "/etc/rabbitmq"),
		Credentials: brokerCredentials(),
	}
}

func (c *Cloud) cacheComponent() Component {
	return Component{
		Name:      "memcached",
		Checks:    cacheChecks(),
		Listeners: cacheListeners(),
		State:     declareState(NodeFiles, "/etc/memcached.conf"),
	}
}

func (c *Cloud) balancerComponent() Component {
	return Component{
		Name:      "haproxy",
		Checks:    balancerChecks(),
		Listeners: c.balancerListeners(),
		State:     declareState(NodeFiles, Balancer),
	}
}

func (c *Cloud) ovnComponent() Component {
	return Component{
		Name:      "ovn",
		Checks:    ovnChecks(),
		Listeners: ovnListeners(),
		State:     listOVNState(),
	}
}

func (c *Cloud) libvirtComponent() Component {
	return Component{
		Name:      "libvirt",
		Checks:    libvirtChecks(),
		Listeners: c.libvirtListeners(),
		State:     declareState(NodeFiles, "/var/lib/nova/compute_id"),
	}
}
