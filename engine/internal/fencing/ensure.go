package fencing

import (
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/conf"
	"mainstay/control"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/fence"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/replica"
	"mainstay/ring"
)

// DLM notices failures by itself, and asks whether a node has been fenced since. The history cannot
// answer that: its times are whole seconds on other nodes' clocks, and fencing often ends before DLM
// reads its clock. Each node therefore notes, on its own clocks, how long every other one stayed fenced.

const (
	// requestPause is the DC's head start, whose request carries evidence and priorities, and the
	// pause after a request.
	requestPause = 5 * time.Second
	// stampLag is how much later than the daemon DLM may notice a change of membership. Safety does
	// not depend on it: it only selects the members that are asked for their lockspaces.
	stampLag = 10 * time.Second
	// rebootPause is how long a rebooted member has to answer, or to rejoin DLM.
	rebootPause = time.Minute
	// joinPause is how long after a join the cluster may be about to start DLM on that node.
	joinPause = 10 * time.Second
	// mergeLag is how long after a merge a failure that DLM reports is attributed to the split.
	mergeLag = time.Minute
)

// instant is a time on both local clocks. The zero value is before all others.
type instant struct {
	mono time.Duration
	wall time.Time
}

func nowOf(f cluster.Facts) instant { return instant{f.Now, f.Wall} }

// notBefore requires both clocks to agree, so that a step of the wall clock in either direction
// cannot make an old fencing look new.
func (i instant) notBefore(f cluster.Facts, t time.Time) bool {
	return !i.wall.IsZero() && !i.wall.Before(t) && f.Now-i.mono <= f.Wall.Sub(t)
}

// observed is what this daemon has seen of a cluster node.
type observed struct {
	fenced     instant // when its last fencing was recorded
	staysOff   bool    // it has shown no sign of life since
	returned   instant // when it last showed the first one
	rebooted   instant // when it last joined with another boot than before
	joined     instant // when it last joined
	prevailed  instant // when it last merged with this node, whose partition was the weaker one
	lastRing   uint64  // in which it was last synced
	inCorosync bool    // an installed Corosync counts it, so DLM can run there without the daemon

	quietUntil time.Duration // no request is sent before that
}

func (m *Machine) observe(id member.NodeID) *observed {
	if m.observed[id] == nil {
		m.observed[id] = &observed{}
	}
	return m.observed[id]
}

func (o *observed) noteReturn(f cluster.Facts) {
	if o.staysOff {
		o.staysOff, o.returned = false, nowOf(f)
	}
}

// noteJoins runs before the votes of the new membership are counted. A node that was stalled still
// believes that it has quorum, so the sizes of the partitions count too.
func (m *Machine) noteJoins(f cluster.Facts, x ring.Install) {
	weaker := !f.Votes.Quorate || 2*len(x.Joined) > len(x.View.Members)
	for _, id := range x.Joined {
		o := m.observe(id)
		o.noteReturn(f)
		o.joined = nowOf(f)
		if weaker && o.lastRing != 0 && id != f.Self {
			o.prevailed = o.joined
		}
	}
}

// CorosyncChanged notes the members of an installed Corosync.
func (m *Machine) CorosyncChanged(f cluster.Facts, members []member.NodeID) {
	for _, n := range f.Conf.Nodes {
		o := m.observe(n.ID)
		if o.inCorosync = slices.Contains(members, n.ID); o.inCorosync {
			o.noteReturn(f)
		}
	}
}

func (m *Machine) noteFenced(f cluster.Facts, node string) {
	if n, ok := f.Conf.ByName(node); ok && f.IsDown(n.ID) { // a record does not apply to a node that has rejoined
		o := m.observe(n.ID)
		o.fenced, o.staysOff = nowOf(f), !o.inCorosync
	}
}

func (m *Machine) noteSynced(f cluster.Facts, x replica.InSync) {
	m.syncedAt = f.Now
	for _, n := range f.Conf.Nodes {
		o := m.observe(n.ID)
		o.staysOff = o.staysOff && f.IsDown(n.ID) // another partition may have seen it since
		if !x.View.Has(n.ID) {
			continue
		}
		if head := x.Heads[n.ID]; o.lastRing != 0 && !head.SameBoot && (head.Fresh || head.Joined > o.lastRing) {
			o.rebooted = nowOf(f)
		}
		o.lastRing = x.View.Ring.Seq
	}
}

func (m *Machine) pauseRequests(f cluster.Facts, node string) {
	if n, ok := f.Conf.ByName(node); ok {
		m.observe(n.ID).quietUntil = f.Now + requestPause
	}
}

// Ensure answers ops.EnsureFenced at once, and requests the fencing if nobody else does. holdsNoLocks
// says that the node itself has reported, after the failure, that it has no lockspaces.
func (m *Machine) Ensure(f cluster.Facts, client uint64, q ops.EnsureFenced, holdsNoLocks bool, race Race) (out effect.List) {
	n, ok := f.Conf.Node(q.NodeID)
	if !ok {
		return effect.List{effect.Reply{ID: client, Err: ops.Problemf(ops.NotFound, "no cluster node has the ID %s", q.NodeID)}}
	}
	answer, failed := ops.FencedSince{Node: n.Name}, time.Unix(q.FailedAt, 0)
	o := m.observe(n.ID)
	if proof := o.proveFenced(f, n.ID, failed, holdsNoLocks); proof != "" && o.mayBeStartingDLM(f, n) {
		answer.Reason = "it has returned, and may be rejoining DLM"
	} else if proof != "" {
		answer.Fenced, answer.Reason = true, proof
	} else if answer.Reason = m.reasonToWait(f, n.ID, failed); answer.Reason == "" {
		options := cib.Options(f.CIB, f.Wall)
		x := control.Fence{Target: n.Name, Action: "reboot", Timeout: option.FencingTimeout.Get(options)}
		if option.FencingAction.Get(options) != "reboot" {
			x.Action = "off"
		}
		// Like the DC's, the request is void in another membership and after a success in this one.
		r := m.newRequest(f, x, q.Client)
		r.Ring, r.Delay, r.ReportedOff = f.View.Ring, m.delay(f, x, race), race.ReportedOff
		m.pauseRequests(f, n.Name)
		out.Add(multicastRequest(r))
		answer.Reason = "fencing was requested"
	}
	return append(out, effect.Reply{ID: client, Body: answer})
}

// proveFenced says why a node cannot use the locks that it held when it failed, at some time in the
// second that begins at failed. It returns "" if that is not known.
func (o observed) proveFenced(f cluster.Facts, id member.NodeID, failed time.Time, holdsNoLocks bool) string {
	switch {
	case !f.Synced:
	case o.staysOff && !f.View.Has(id):
		return "it was fenced and has not returned"
	case o.fenced.notBefore(f, failed), o.returned.notBefore(f, failed.Add(time.Second)):
		return "it was fenced, and did not return before the failure"
	case holdsNoLocks && o.rebootedAround(f, failed):
		return "it has rebooted and has no lockspaces"
	}
	return ""
}

// mayBeStartingDLM reports whether a success must wait. dlm_controld collects it up to a second later,
// and expels the node if that is joining just then. After the join, it cancels the helper itself.
func (o observed) mayBeStartingDLM(f cluster.Facts, n conf.Node) bool {
	if !f.View.Has(n.ID) {
		return false
	}
	for r := range cib.NodeState(f.CIB, n.Name).Path("lrm", "lrm_resources").Named("lrm_resource") {
		if r.Get("type") == "controld" && slices.ContainsFunc(r.Kids(), func(op *cib.Elem) bool { return op.Get("op-status") == "-1" }) {
			return true
		}
	}
	return f.Now < o.joined.mono+joinPause
}

func (o observed) rebootedAround(f cluster.Facts, failed time.Time) bool {
	return o.rebooted.notBefore(f, failed.Add(-stampLag))
}

// reasonToWait returns "" if this node should request the fencing now.
func (m *Machine) reasonToWait(f cluster.Facts, id member.NodeID, failed time.Time) string {
	o, name, isMember := m.observe(id), f.NameOf(id), f.View.Has(id)
	switch {
	case !f.Synced || !f.Operational:
		return "the membership is changing"
	case m.anyPending(func(e fence.Event) bool { return e.Target == name && e.Action != "on" }),
		slices.ContainsFunc(m.unrecorded, func(s success) bool { return s.node == name && !s.isOverdue(f) }),
		isMember && m.IsBeingFenced(f, name):
		return "fencing is in progress"
	case !f.Votes.Quorate && option.NoQuorumPolicy.Get(cib.Options(f.CIB, f.Wall)) != "ignore":
		return "this partition has no quorum"
	case m.IsBeingFenced(f, f.Name):
		return "this node is being fenced"
	case isMember && o.prevailed.wall.Add(mergeLag).After(failed):
		return "it was this node that left the cluster"
	case isMember && o.rebootedAround(f, failed) && f.Now < o.rebooted.mono+rebootPause:
		return "it has rebooted, but has not confirmed that it holds no locks"
	case f.Now < o.quietUntil:
		return "the last fencing request has not succeeded"
	// After a merge, two members may each want the other fenced. The one with the lower ID wins.
	case (!isMember || id < f.Self) && f.Now < m.syncedAt+requestPause:
		return "waiting for the cluster to start the fencing"
	}
	return ""
}
