package unpack

import (
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/sched/model"
)

// unpackMeta reads a resource's meta-attributes and what follows from them.
func (p *Unpacker) unpackMeta(r *model.Resource) {
	r.Meta = p.metaOf(r)
	m := r.Meta
	r.Priority = option.Priority.Get(m)
	r.Critical = option.Critical.Get(m)
	r.Notify = option.Notify.Get(m)
	r.Maintenance = option.Maintenance.Get(m) || p.Options.Maintenance
	r.Managed = option.IsManaged.Get(m) && !r.Maintenance
	// Services on a remote node would otherwise stop when its connection moves. A guest's
	// connection goes where the guest goes.
	r.Migratable = option.AllowMigrate.GetOr(m, model.IsRemoteAgent(r.Elem) && option.Container.Get(m) == "")
	if r.Kind == model.Clone || r.Kind == model.Bundle {
		p.unpackCloneMeta(r)
	}
	if r.Kind == model.Group {
		r.Group.Ordered = option.Ordered.GetOr(m, true)
		r.Group.Colocated = option.Collocated.Get(m)
	}
	p.CheckRole(r.ID, option.Raw(option.TargetRole, m))
	r.Target = model.ParseRole(option.TargetRole.Get(m))
	switch option.MultipleActive.Get(m) {
	case "stop_only":
		r.StopOnMultiple = true
	case "block":
		r.BlockOnMultiple = true
	case "stop_unexpected":
		r.MultipleUnexpected = true
	}
	if c := r.CloneAround(); c != nil && c.Kind == model.Clone && (r.Kind == model.Primitive || r.Kind == model.Group) {
		r.Stickiness = 1 // the default for clone instances
	}
	r.Stickiness = option.ResourceStickiness.GetOr(m, r.Stickiness)
	p.unpackThreshold(r, option.Raw(option.MigrationThreshold, m))
	r.FailTimeout = option.FailureTimeout.Get(m).Milliseconds()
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
	req := option.Requires.Get(r.Meta)
	if r.FenceDevice && req == "unfencing" {
		req = "quorum"
	}
	if req == "" {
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
		p.Reject(r.Uber(true).ID, "requires="+req+" is ignored because fencing is disabled", "enable fencing, or remove the \"requires\" meta-attribute")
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
	var inherited map[string]string
	if r.Parent != nil {
		inherited = r.Parent.Meta
	}
	return resolve.MergeMeta(p.Conf, r.Elem, inherited, *p.settings.Facts(nil))
}

func (p *Unpacker) unpackCloneMeta(r *model.Resource) {
	m, c := r.Meta, &r.Clone
	c.Interleave, c.Ordered = option.Interleave.Get(m), option.Ordered.Get(m)
	if r.Kind == model.Bundle {
		return
	}
	r.Promotable = r.Promotable || option.Promotable.Get(m)
	c.NodeMax = option.CloneNodeMax.Get(m)
	r.Unique = option.GloballyUnique.GetOr(m, c.NodeMax > 1)
	if !r.Unique && c.NodeMax > 1 {
		p.Reject(r.ID, "clone-node-max is ignored: an anonymous clone can have only one instance per node", "remove it, or set globally-unique=true")
		c.NodeMax = 1
	}
	c.Max = p.atMost(r.ID, "clone-max", option.CloneMax.GetOr(m, p.knownNodes()), maxInstances)
	if r.Promotable {
		c.PromotedMax = option.PromotedMax.Get(m)
		c.PromotedNodeMax = option.PromotedNodeMax.Get(m)
	}
}

// unpackThreshold reads how many failures on a node a resource bears there.
func (p *Unpacker) unpackThreshold(r *model.Resource, v string) {
	const fix = "set it to the number of failures after which the resource should move, or remove it"
	r.Threshold = cib.Infinity
	if v == "" || v == "default" {
		return
	}
	switch n, err := cib.ParseScore(v); {
	case err != nil:
		p.Warn(r.ID, "migration-threshold "+v+" is not a number and is ignored", fix)
	case n < 0: // the peer's outcome
		p.Reject(r.ID, "migration-threshold "+v+" is negative; using 1", fix)
		r.Threshold = 1
	default:
		r.Threshold = n
	}
}
