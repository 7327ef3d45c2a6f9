package unpack

import (
	"strconv"
	"strings"

	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/value"
)

// cloneElem is the clone that a bundle's primitive implies.
func (b *bundleConf) cloneElem() *cib.Elem {
	name := b.id + "-clone"
	if b.promoted > 0 {
		name = b.id + "-master"
	}
	meta := cib.New("meta_attributes", cib.Attr{Name: "id", Value: name + "-meta"})
	add := func(k, v string) {
		meta = meta.Append(NVPair(name+"-meta-"+k, k, v))
	}
	add("ordered", "true")
	add("clone-max", strconv.Itoa(b.replicas))
	add("clone-node-max", strconv.Itoa(b.perHost))
	add("globally-unique", value.Bool(b.perHost > 1))
	if b.promoted > 0 {
		add("promotable", "true")
		add("promoted-max", strconv.Itoa(b.promoted))
	}
	return cib.New("clone", cib.Attr{Name: "id", Value: name}).Append(meta, b.primitive)
}

// NVPair is a name-value pair of the configuration.
func NVPair(id, name, value string) *cib.Elem {
	return cib.New("nvpair", cib.Attr{Name: "id", Value: id}, cib.Attr{Name: "name", Value: name}, cib.Attr{Name: "value", Value: value})
}

// connectionElem is the connection to the guest node.
func (b *bundleConf) connectionElem(rep *model.Replica, name string) *cib.Elem {
	meta := cib.New("meta_attributes", cib.Attr{Name: "id", Value: name + "-meta"}).Append(
		NVPair(name+"-meta-internal", "internal_rsc", "true"), NVPair(name+"-meta-container", "container", rep.Container.ID))
	attrs := cib.New("instance_attributes", cib.Attr{Name: "id", Value: name + "-attributes"}).Append(
		NVPair(name+"-addr", "addr", orDefault(rep.Addr, "#uname")), NVPair(name+"-port", "port", orDefault(b.controlPort, remotePort)))
	return ocfElem(name, "pacemaker", "remote").Append(meta, attrs, monitorOps(name, "30s", "30s"))
}

// addressElem is the address resource.
func (b *bundleConf) addressElem(rep *model.Replica) *cib.Elem {
	name := b.names.AddressID(rep.Addr)
	attrs := cib.New("instance_attributes", cib.Attr{Name: "id", Value: name + "-attributes"}).Append(NVPair(name+"-ip", "ip", rep.Addr))
	if b.names.Interface != "" {
		attrs = attrs.Append(NVPair(name+"-nic", "nic", b.names.Interface))
	}
	attrs = attrs.Append(NVPair(name+"-mask", "cidr_netmask", b.names.Netmask))
	return ocfElem(name, "heartbeat", "IPaddr2").Append(attrs, monitorOps(name, "60s", ""))
}

// ocfElem is an OCF primitive.
func ocfElem(id, provider, typ string) *cib.Elem {
	return cib.New("primitive", cib.Attr{Name: "id", Value: id}, cib.Attr{Name: "class", Value: "ocf"},
		cib.Attr{Name: "provider", Value: provider}, cib.Attr{Name: "type", Value: typ})
}

// monitorOps are the operations of an implied resource.
func monitorOps(id, interval, timeout string) *cib.Elem {
	op := cib.New("op", cib.Attr{Name: "id", Value: id + "-monitor-" + interval}, cib.Attr{Name: "name", Value: "monitor"}, cib.Attr{Name: "interval", Value: interval})
	if timeout != "" {
		op = op.With("timeout", timeout)
	}
	return cib.New("operations").Append(op)
}

// containerElem is the container resource.
func (b *bundleConf) containerElem(rep *model.Replica, hosts string) *cib.Elem {
	name := b.names.ContainerID(rep.Number)
	attrs := cib.New("instance_attributes", cib.Attr{Name: "id", Value: name + "-attributes"})
	add := func(k, v string) { attrs = attrs.Append(NVPair(name+"-"+k, k, v)) }
	opts, dirs := b.runOptions(rep, hosts)
	add("image", b.engine.Get("image"))
	add("allow_pull", "true")
	add("force_kill", "false")
	add("reuse", "false")
	add("run_opts", opts)
	add("mount_points", strings.Join(dirs, ","))
	switch {
	case b.command != "":
		add("run_cmd", b.command)
	case b.primitive != nil:
		add("run_cmd", remoteProgram)
	}
	add("monitor_cmd", "/bin/true")
	return ocfElem(name, "heartbeat", b.engine.Name()).Append(attrs, monitorOps(name, "60s", ""))
}

// runOptions are the options that start a replica's container, and the
// directories that it has for itself.
func (b *bundleConf) runOptions(rep *model.Replica, hosts string) (string, []string) {
	name := b.names.NodeName(rep.Number)
	var s strings.Builder
	if b.engine.Name() == "docker" {
		s.WriteString(" --restart=no")
	}
	if rep.Addr != "" {
		s.WriteString(" -h " + name)
	}
	s.WriteString(" -e PCMK_stderr=1")
	if b.network != "" {
		s.WriteString(" --net=" + b.network)
	}
	s.WriteString(" -e PCMK_remote_port=" + orDefault(b.controlPort, remotePort))
	var dirs []string
	for _, m := range b.mounts {
		src := m.source
		if m.perReplica {
			src += "/" + name
			dirs = append(dirs, src)
		}
		s.WriteString(" -v " + src + ":" + m.target)
		if m.options != "" {
			s.WriteString(":" + m.options)
		}
	}
	for _, x := range b.ports {
		switch {
		case rep.Addr != "":
			s.WriteString(" -p " + rep.Addr + ":" + x.source + ":" + x.target)
		case b.network != "host":
			s.WriteString(" -p " + x.source + ":" + x.target)
		}
	}
	if b.options != "" {
		s.WriteString(" " + b.options)
	}
	s.WriteString(" " + hosts)
	return s.String(), dirs
}
