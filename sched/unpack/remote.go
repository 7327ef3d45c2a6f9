package unpack

import (
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/sched/model"
	"mainstay/status"
)

// implyGuests makes the nodes that primitives imply, before anything is placed.
func (p *Unpacker) implyGuests(res *cib.Elem) {
	res.Walk(func(e *cib.Elem) bool {
		if e.Name() != "primitive" {
			return true
		}
		x := p.settings.ExpandTemplate(e)
		if model.IsRemoteAgent(x) {
			if p.NodeByID[e.ID()] == nil {
				p.AddNode(e.ID(), e.ID(), status.Remote)
			}
			p.HaveRemote = true
			return true
		}
		if name := p.settings.OwnMeta(x, string(option.RemoteNode)); name != "" {
			if n := p.NodeByID[name]; n != nil {
				n.Kind = status.Guest
				n.Attrs["#kind"] = "container"
			} else {
				p.AddNode(name, name, status.Guest)
			}
			p.HaveRemote = true
		}
		return true
	})
	for b := range res.Named("bundle") {
		p.implyBundleNodes(b)
	}
}

// linkConnections ties remote and guest nodes to the resources behind them.
func (p *Unpacker) linkConnections() {
	for _, r := range p.All {
		if r.Kind != model.Primitive {
			continue
		}
		if model.IsRemoteAgent(r.Elem) {
			if n := p.NodeByID[r.ID]; n != nil && n.IsRemote() {
				n.RemoteRsc = r
				r.RemoteNode = n
				if option.Container.Get(r.Meta) == "" { // as with members, nothing is known at first
					n.Unclean, n.Unseen = p.Options.Fencing && p.Options.StartupFencing, true
				}
			}
		}
	}
	for _, r := range p.All {
		if c := p.ByRsc[option.Container.Get(r.Meta)]; c != nil && c != r && r.Kind == model.Primitive && r.Container == nil {
			r.Container = c
			c.Fillers = append(c.Fillers, r)
		}
	}
	for _, r := range append([]*model.Resource(nil), p.All...) {
		name := option.RemoteNode.Get(r.Meta)
		if r.Kind != model.Primitive || name == "" || model.IsRemoteAgent(r.Elem) || r.Parent != nil && option.RemoteNode.Get(r.Parent.Meta) == name {
			continue
		}
		if p.settings.OwnMeta(r.Elem, string(option.RemoteNode)) != "" {
			p.implyConnection(r, name)
		}
	}
}

// implyConnection makes the connection resource of a guest node; it runs where the guest runs.
func (p *Unpacker) implyConnection(guest *model.Resource, name string) {
	n := p.NodeByID[name]
	if n == nil || n.RemoteRsc != nil {
		return
	}
	if p.ByRsc[name] != nil {
		p.Warn(guest.ID, "remote-node "+name+" is also a resource ID, so the cluster cannot connect to the guest node", "give the guest node a unique name")
		return
	}
	m := guest.Meta
	port, _ := option.Lookup(option.RemotePort, m) // the default would change the parameter digest
	e := connectionElem(name, option.RemoteAddr.Get(m), port, option.Raw(option.RemoteConnectTimeout, m), option.Raw(option.RemoteAllowMigrate, m), guest.ID)
	if managed := p.settings.OwnMeta(guest.Elem, string(option.IsManaged)); managed != "" {
		pair := cib.New("nvpair").With("id", name+"_meta_managed").With("name", string(option.IsManaged))
		e = e.Put(e.Child("meta_attributes").Append(pair.With("value", managed)))
	}
	r := p.MakeRsc(e, nil, "")
	r.Container = guest
	guest.Fillers = append(guest.Fillers, r)
	n.RemoteRsc, r.RemoteNode = r, n
	n.Kind = status.Guest
	n.Attrs["#kind"] = "container"
	if guest.Uber(true).Kind != model.Primitive {
		r.Parent = nil
	}
	p.Top = append(p.Top, r)
}

// connectionElem is the configuration that a guest node's connection has implicitly.
func connectionElem(name, addr, port, timeout, allowMigrate, container string) *cib.Elem {
	nv := func(id, n, v string) *cib.Elem {
		return cib.New("nvpair", cib.Attr{Name: "id", Value: id}, cib.Attr{Name: "name", Value: n}, cib.Attr{Name: "value", Value: v})
	}
	meta := cib.New("meta_attributes", cib.Attr{Name: "id", Value: name + "_meta"})
	meta = meta.Append(nv(name+"_meta_container", "container", container), nv(name+"_meta_internal", "internal_rsc", "true"))
	if allowMigrate != "" {
		meta = meta.Append(nv(name+"_meta_migrate", "allow-migrate", allowMigrate))
	}
	if timeout == "" {
		timeout = "60s"
	}
	op := func(id, n, iv, to string) *cib.Elem {
		return cib.New("op", cib.Attr{Name: "id", Value: id}, cib.Attr{Name: "name", Value: n}, cib.Attr{Name: "interval", Value: iv}, cib.Attr{Name: "timeout", Value: to})
	}
	ops := cib.New("operations").Append(op(name+"-monitor-interval-30s", "monitor", "30s", "30s"), op(name+"-start-interval-0", "start", "0", timeout))
	e := cib.New("primitive", cib.Attr{Name: "id", Value: name}, cib.Attr{Name: "class", Value: "ocf"}, cib.Attr{Name: "provider", Value: "pacemaker"}, cib.Attr{Name: "type", Value: "remote"})
	e = e.Append(meta, ops)
	if addr != "" || port != "" {
		ia := cib.New("instance_attributes", cib.Attr{Name: "id", Value: name + "_attrs"})
		if addr != "" {
			ia = ia.Append(nv(name+"_addr", "addr", addr))
		}
		if port != "" {
			ia = ia.Append(nv(name+"_port", "port", port))
		}
		e = e.Append(ia)
	}
	return e
}
