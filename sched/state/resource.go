package state

import (
	"mainstay/cib"
	"mainstay/internal/pure/evidence"
	"mainstay/sched/model"
	"mainstay/sched/report"
	"mainstay/sched/value"
	"mainstay/status"
)

// unpackHistory reads what a node remembers of every resource.
func (p *Judge) unpackHistory(n *model.Node, state *cib.Elem) {
	var afterwards []*model.Resource
	for _, rec := range p.Records.Of(state) {
		r := p.unpackLRM(n, rec)
		p.Records.Judged(rec, r)
		if r != nil && r.Removed {
			afterwards = append(afterwards, r)
		}
	}
	for _, r := range afterwards {
		p.linkRemovedFiller(r)
	}
}

// linkRemovedFiller ties the removed connection of a guest node to the resource that it ran in.
func (p *Judge) linkRemovedFiller(r *model.Resource) {
	cont := r.Elem.Get("container")
	if cont == "" || r.Container != nil {
		return
	}
	if c := p.ByRsc[cont]; c != nil {
		r.Container = c
		c.Fillers = append(c.Fillers, r)
		if r.RemoteNode != nil {
			r.RemoteNode.Kind = status.Guest
		}
	}
}

// unpackLRM judges one resource's history on one node.
func (p *Judge) unpackLRM(n *model.Node, rec *Record) *model.Resource {
	if rec.empty && !rec.Locked {
		return nil
	}
	r := p.recordRsc(n, rec)
	if r == nil {
		if rec.empty {
			return nil
		}
		r = p.removedRsc(rec.Elem)
	}
	if p.Options.ShutdownLock {
		p.shutdownLock(r, n, rec.Elem)
	}
	saved := r.Role
	r.Role = model.RoleUnknown
	fail := failIgnore
	if !judgeCalm(rec, r, n) {
		var last *History
		for _, h := range p.judged(rec, r, n) {
			last = p.unpackOp(h, last, &fail)
		}
	}
	if rec.cleaned {
		applyLastKnown(r, n, evidence.StateOf(rec.Elem))
	}
	p.recurringInHistory(r, n, rec)
	p.reviewWatch(r, n, rec)
	p.afterHistory(r, n, fail)
	if want, ok := r.TargetRole(); ok {
		if r.NextRole == model.RoleUnknown || want < r.NextRole {
			r.NextRole = want
		}
	}
	if saved > r.Role {
		r.Role = saved
	}
	return r
}

// recordRsc is historyRsc, and notes under which name the resource was seen.
func (p *Judge) recordRsc(n *model.Node, rec *Record) *model.Resource {
	m := p.meaningOf(rec.Name)
	if m.rsc != nil {
		return m.rsc
	}
	r := p.historyRsc(n, rec.ID)
	switch {
	case r == nil:
	case rec.ID != r.ID:
		r.SeenAs = rec.ID
	case r.CloneAround() == nil && !r.Removed:
		m.rsc = r
	}
	return r
}

// historyRsc finds the instance that a node's record is about. Records of
// anonymous clones carry no number: the instance already counted as active
// there is taken, else one that nobody claimed yet, else a new one.
func (p *Judge) historyRsc(n *model.Node, id string) *model.Resource {
	r := p.ByRsc[id]
	if r != nil && r.IsCollection() {
		return nil // records are of primitives: this one is of one that had the id before
	}
	var clo *model.Resource
	if r == nil {
		inst := p.ByRsc[value.Base(id)+":0"]
		if inst == nil || inst.IsCollection() || !inst.Anonymous() {
			return nil
		}
		r, clo = inst, inst.CloneAround()
	} else if c := r.CloneAround(); c != nil && r.Anonymous() {
		clo = c
	}
	if clo == nil || clo.Kind != model.Clone || !r.Anonymous() {
		if (n.IsGuest() || n.IsRemote()) && r.InBundle() { // its address may have been probed there, too
			if b := bundledOn(r, n); b != nil {
				return b
			}
		}
		return r
	}
	if clo.Parent != nil && clo.Parent.Kind == model.Bundle {
		return bundledOn(r, n)
	}
	return p.anonymousInstance(clo, n, value.Base(id))
}

func (p *Judge) anonymousInstance(clo *model.Resource, n *model.Node, id string) *model.Resource {
	var found, spare *model.Resource
	skip := false
	for _, inst := range clo.Kids {
		at := firstActive(inst)
		if at != n && (at != nil || spare != nil) {
			continue
		}
		switch m := inst.Member(id); {
		case m == nil:
		case at != nil && len(m.RunningOn) > 0:
			skip = true // left from when the clone was globally unique: one more than there may be
		case at != nil:
			found = m
		case !skip && !inst.Block && (m.PendingNode == nil || m.PendingNode == n):
			spare = m
		}
		if found != nil {
			break
		}
	}
	if found == nil && !skip {
		found = spare
	}
	if found != nil && !found.NeedsFencing && (!n.Online || n.Unclean) && !n.IsGuest() && clo.Clone.Max < len(p.Nodes) {
		found = nil
	}
	if found == nil {
		found = p.extraInstance(clo, id)
	}
	return found
}

// firstActive is where the first active primitive of an instance is; what is unmanaged
// on a lost node counts as well.
func firstActive(k *model.Resource) *model.Node {
	if k.Kind == model.Primitive {
		return k.FirstRunning()
	}
	for _, m := range k.Kids {
		if n := firstActive(m); n != nil {
			return n
		}
	}
	return nil
}

// extraInstance makes an instance beyond clone-max for something found active.
func (p *Judge) extraInstance(clo *model.Resource, id string) *model.Resource {
	inst := p.unpacker.AddInstance(clo)
	if inst == nil {
		return nil
	}
	inst.Each(func(x *model.Resource) { x.Removed = true; p.prefs.AllowTable(x) })
	return inst.Member(id)
}

// removedRsc makes a resource for a record that no configuration explains.
func (p *Judge) removedRsc(e *cib.Elem) *model.Resource {
	id := e.ID()
	x := cib.New("primitive", cib.Attr{Name: "id", Value: id}, cib.Attr{Name: "class", Value: e.Get("class")},
		cib.Attr{Name: "provider", Value: e.Get("provider")}, cib.Attr{Name: "type", Value: e.Get("type")})
	if e.Get("provider") == "" {
		x = x.Without("provider")
	}
	if c := e.Get("container"); c != "" {
		x = x.With("container", c)
	}
	if model.IsRemoteAgent(x) && p.NodeByID[id] == nil {
		rn := p.unpacker.AddNode(id, id, "remote")
		rn.Unclean, p.HaveRemote = false, true
		for _, r := range p.All {
			r.Allowed.Swap(append(r.Allowed.Rows(), model.Candidate{})) // unpacked before the node was known
		}
	}
	heir := p.ByRsc[id]
	r := p.unpacker.MakeRsc(x, nil, "")
	if heir != nil { // constraints mean the collection that has the id now
		p.ByRsc[id] = heir
	}
	p.HaveFencing = p.HaveFencing || x.Get("class") == "stonith" // what runs can fence until it is stopped
	if model.IsRemoteAgent(x) {
		if rn := p.NodeByID[id]; rn != nil {
			rn.RemoteRsc, r.RemoteNode = r, rn
			rn.Shutdown = true
		}
	}
	r.Removed = true
	p.prefs.AllowTable(r)
	p.Top = append(p.Top, r)
	if !p.Options.StopRemoved {
		r.Managed = false
	} else {
		p.prefs.BanEverywhere(r, report.CauseRemoved, "")
	}
	return r
}

// recurringInHistory notes the recurring operations that are under way, so
// that they are not scheduled again.
func (p *Judge) recurringInHistory(r *model.Resource, n *model.Node, rec *Record) {
	if !n.Online || !rec.recurs {
		return
	}
	for _, op := range rec.recurring {
		p.agenda.Act(r, op.Task, op.Interval, n, true)
	}
}

// bundledOn finds the instance of a bundle's primitive that a guest node is for.
func bundledOn(r *model.Resource, n *model.Node) *model.Resource {
	u := r.Uber(true)
	if u.Bundle == nil {
		return nil
	}
	for _, rep := range u.Bundle.Replicas {
		if rep.Node == n {
			return rep.Child
		}
	}
	return nil
}

// shutdownLock reads the lock that keeps a resource on a node that was shut down cleanly.
func (p *Judge) shutdownLock(r *model.Resource, n *model.Node, e *cib.Elem) {
	t := int64(value.Int(e.Get("shutdown-lock"), 0))
	if t == 0 {
		return
	}
	if limit := int64(p.Options.ShutdownLockLimit.Seconds()); limit > 0 && p.Now.Unix() > t+limit {
		p.agenda.ForgetLock(r, n)
		return
	}
	r.LockNode, r.LockTime = n, t
}
