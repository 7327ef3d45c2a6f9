package unpack

import (
	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/value"
)

// unpackMeta reads a resource's meta-attributes and what follows from them.
func (p *Unpacker) unpackMeta(r *model.Resource) {
	r.Meta = p.metaOf(r)
	m := r.Meta
	r.Priority, _ = cib.ParseScore(m["priority"])
	if v, ok := m["critical"]; ok {
		if b, err := cib.ParseBool(v); err == nil {
			r.Critical = b
		}
	}
	r.Notify = value.True(m["notify"])
	r.Maintenance = value.True(m["maintenance"]) || p.Options.Maintenance
	if v, ok := m["is-managed"]; ok && v != "default" {
		if b, err := cib.ParseBool(v); err == nil {
			r.Managed = b
		}
	}
	if r.Maintenance {
		r.Managed = false
	}
	v, ok := m["allow-migrate"]
	// Services on a remote node would otherwise stop when its connection moves. A guest's
	// connection goes where the guest goes.
	r.Migratable = value.True(v) || !ok && model.IsRemoteAgent(r.Elem) && m["container"] == ""
	if r.Kind == model.Clone || r.Kind == model.Bundle {
		p.unpackCloneMeta(r)
	}
	if r.Kind == model.Group {
		r.Group.Ordered = value.Flag(m["ordered"], true)
		r.Group.Colocated = value.Flag(m["collocated"], true)
	}
	p.CheckRole(r.ID, m["target-role"])
	r.Target = model.ParseRole(m["target-role"])
	switch m["multiple-active"] {
	case "stop_only":
		r.StopOnMultiple = true
	case "block":
		r.BlockOnMultiple = true
	case "stop_unexpected":
		r.MultipleUnexpected = true
	}
	if v, ok := m["resource-stickiness"]; ok && v != "default" {
		r.Stickiness, _ = cib.ParseScore(v)
	} else if r.Kind == model.Primitive || r.Kind == model.Group {
		if c := r.CloneAround(); c != nil && c.Kind == model.Clone {
			r.Stickiness = 1
		}
	}
	p.unpackThreshold(r, m["migration-threshold"])
	if v, ok := m["failure-timeout"]; ok {
		if d, err := cib.ParseDuration(v); err == nil && d > 0 {
			r.FailTimeout = d.Milliseconds()
		}
	}
	p.unpackPrimitive(r)
}

// unpackPrimitive reads what only primitives have.
func (p *Unpacker) unpackPrimitive(r *model.Resource) {
	if r.Elem.Name() != "primitive" {
		return
	}
	r.FenceDevice = r.Class == "stonith"
	r.NodeParams = false
	for at := r; at != nil; at = at.Parent {
		r.NodeParams = r.NodeParams || p.settings.AsksNode(at.Elem, "instance_attributes")
	}
	p.unpackRequires(r)
	if model.IsRemoteAgent(r.Elem) {
		if r.RemoteSecs = p.reconnectInterval(r); r.RemoteSecs > 0 {
			r.FailTimeout = r.RemoteSecs // failures keep the connection from being made until they expire
		}
	}
	r.Util = map[string]int{}
	for k, v := range p.settings.Values(r.Elem, "utilization", p.settings.Facts(nil), "") {
		r.Util[k], _ = cib.ParseScore(v)
	}
}

// unpackRequires reads "requires": what must be so before a start.
func (p *Unpacker) unpackRequires(r *model.Resource) {
	req := r.Meta["requires"]
	if r.FenceDevice && req == "unfencing" {
		req = "quorum"
	}
	if req == "" || req == "default" {
		switch {
		case r.FenceDevice, model.IsRemoteAgent(r.Elem):
			req = "quorum" // a connection twice does no harm
		case p.HaveUnfencing && p.Options.Fencing:
			req = "unfencing"
		case p.Options.Fencing:
			req = "fencing"
		case p.Options.NoQuorum == "ignore":
			req = "nothing"
		default:
			req = "quorum"
		}
	}
	if (req == "fencing" || req == "unfencing") && !p.Options.Fencing {
		p.Reject(r.Uber(true).ID, "requires="+req+" is ignored because fencing is disabled", "enable fencing, or remove requires")
		req = "quorum"
	}
	switch req {
	case "nothing":
	case "quorum":
		r.NeedsQuorum = true
	case "unfencing":
		r.NeedsUnfencing = true
		r.NeedsQuorum, r.NeedsFencing = true, true
	default:
		r.NeedsQuorum, r.NeedsFencing = true, true
	}
}

func (p *Unpacker) reconnectInterval(r *model.Resource) int64 {
	v := p.settings.ParamsOn(r, nil)["reconnect_interval"]
	if v == "" {
		return 0
	}
	d, err := cib.ParseDuration(v)
	if err != nil {
		return 0
	}
	return d.Milliseconds()
}

// metaOf merges meta-attributes: the resource's own, those of the collections
// around it, the cluster's defaults.
func (p *Unpacker) metaOf(r *model.Resource) map[string]string {
	f := &cib.Facts{Now: p.Now, IsRsc: true, Class: r.Class, Provider: r.Provider, Type: r.Agent}
	m := map[string]string{}
	for _, a := range r.Elem.Attrs() {
		if a.Name != "id" && a.Name != "class" && a.Name != "provider" && a.Name != "type" && a.Name != "description" {
			m[a.Name] = a.Value
		}
	}
	p.settings.Merge(m, r.Elem, "meta_attributes", f, "")
	if r.Parent != nil {
		for k, v := range r.Parent.Meta {
			if _, ok := m[k]; !ok && k != "description" {
				m[k] = v
			}
		}
	}
	p.settings.Merge(m, p.Conf.Child("rsc_defaults"), "meta_attributes", f, "")
	return m
}

func (p *Unpacker) unpackCloneMeta(r *model.Resource) {
	m, c := r.Meta, &r.Clone
	c.Interleave, c.Ordered = value.Flag(m["interleave"], false), value.Flag(m["ordered"], false)
	if r.Kind == model.Bundle {
		return
	}
	r.Promotable = r.Promotable || value.True(m["promotable"])
	c.NodeMax = value.Count(m["clone-node-max"], 1)
	r.Unique = value.Flag(m["globally-unique"], c.NodeMax > 1)
	if !r.Unique && c.NodeMax > 1 {
		p.Reject(r.ID, "clone-node-max is ignored: an anonymous clone has one instance on a node", "remove it, or set globally-unique=true")
		c.NodeMax = 1
	}
	c.Max = p.atMost(r.ID, "clone-max", value.Count(m["clone-max"], p.knownNodes()), maxInstances)
	if r.Promotable {
		c.PromotedMax = value.Count(either(m, "promoted-max", "master-max"), 1)
		c.PromotedNodeMax = value.Count(either(m, "promoted-node-max", "master-node-max"), 1)
	}
}

// unpackThreshold reads how many failures on a node a resource bears there.
func (p *Unpacker) unpackThreshold(r *model.Resource, v string) {
	const fix = "set it to how many failures are borne, or remove it"
	r.Threshold = cib.Infinity
	if v == "" || v == "default" {
		return
	}
	switch n, err := cib.ParseScore(v); {
	case err != nil:
		p.Warn(r.ID, "migration-threshold "+v+" is no number and is ignored", fix)
	case n < 0: // the peer's outcome
		p.Reject(r.ID, "migration-threshold "+v+" is negative: 1 is used", fix)
		r.Threshold = 1
	default:
		r.Threshold = n
	}
}

func either(m map[string]string, a, b string) string {
	if v, ok := m[a]; ok {
		return v
	}
	return m[b]
}
