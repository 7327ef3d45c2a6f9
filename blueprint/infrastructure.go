package blueprint

// The records of the programs on which OpenStack depends.

func (c *Cloud) databaseComponent() Component {
	return Component{
		Name: "mariadb",
	}
}

func (c *Cloud) brokerComponent() Component {
	return Component{
		Name: "rabbitmq",
	}
}

func (c *Cloud) cacheComponent() Component {
	return Component{
		Name: "memcached",
	}
}

func (c *Cloud) balancerComponent() Component {
	return Component{
		Name: "haproxy",
	}
}

func (c *Cloud) ovnComponent() Component {
	return Component{
		Name: "ovn",
	}
}

func (c *Cloud) libvirtComponent() Component {
	return Component{
		Name: "libvirt",
	}
}
