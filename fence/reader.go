package fence

import (
	"maps"
	"slices"
	"strconv"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/member"
)

// readDevices reads the nodes and the fence devices. Rules in parameters that test node
// attributes are evaluated for self, which may be nil.
func (s *Setup) readDevices(conf *cib.Elem, config *resolve.Config, self *Node) {
	members := map[member.NodeID]map[string]string{}
	for n := range conf.Child("nodes").Named("node") {
		node := Node{Name: n.Get("uname"), Attrs: config.InstanceAttributes(n)}
		if id, err := member.ParseNodeID(n.ID()); err == nil && id != 0 {
			node.ID, members[id] = id, config.NodeAttributes(n)
		}
		s.Nodes = append(s.Nodes, node)
	}
	var local map[string]string
	if self != nil {
		local = map[string]string{"#uname": self.Name, "#id": self.ID.String()}
		maps.Copy(local, self.Attrs)
		maps.Copy(local, members[self.ID])
	}
	ids := slices.Sorted(maps.Keys(members))
	for _, r := range config.Resources() {
		if !r.IsFenceDevice() {
			continue
		}
		d := newDevice(r, local)
		for _, id := range ids {
			if !r.AllowedOn(members[id]) {
				d.Banned = append(d.Banned, id)
			}
		}
		s.Devices = append(s.Devices, d)
	}
}

// newDevice describes a fence device as configured for a node with the given attributes.
func newDevice(r *resolve.Resource, node map[string]string) Device {
	params := r.Params(node)
	d := Device{
		ID:        r.ID,
		Agent:     agent.Name{Class: "stonith", Provider: r.Elem().Get("provider"), Type: r.Elem().Get("type")},
		Disabled:  r.Disabled(),
		ruled:     r.HasRules(),
		ruledBans: r.HasLocationRules(),
	}
	for _, name := range slices.Sorted(maps.Keys(params)) {
		d.Params = append(d.Params, cib.Attr{Name: name, Value: params[name]})
	}
	d.Unfencing = option.Provides.Get(r.Meta()) == "unfencing" || d.Param("provides") == "unfencing"
	if _, set := option.Lookup(option.TrustPowerState, r.Meta()); set {
		if d.trust = trustNever; option.TrustPowerState.GetOr(r.Meta(), false) {
			d.trust = trustAlways
		}
	}
	d.Priority, _ = strconv.Atoi(d.Param("priority"))
	return d
}

// registeredDevice reads a primitive that was registered by hand. No defaults or
// constraints apply to it.
func registeredDevice(primitive *cib.Elem) (Device, bool) {
	root := cib.New("cib").Append(cib.New("configuration").Append(cib.New("resources").Append(primitive)))
	r := resolve.AsWritten(root).Resource(primitive.ID())
	return newDevice(r, nil), r.IsFenceDevice()
}
