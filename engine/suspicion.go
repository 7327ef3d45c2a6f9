package engine

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/conf"
	"mainstay/control"
	"mainstay/engine/internal/message"
	"mainstay/fence"
	"mainstay/member"
	"mainstay/quorum"
	"mainstay/ring"
	"mainstay/takeover"
)

// A member that misses its heartbeats is suspect. It stays in the membership, so it keeps its
// resources and attributes, and agreed messages wait for it. Suspicion ends when the node is heard
// again, when the stall tolerance runs out, or when its power device reports that it is off.

// The inputs and effects of suspicion.
type (
	// Suspect says that a node has missed its heartbeats. Cleared, Silence or Unreachable follows.
	// It is repeated when HostUp changes.
	Suspect struct {
		Node   member.NodeID
		For    time.Duration // since it was heard last
		HostUp bool          // its host answers that the daemon is not running
	}
	// Cleared says that a suspect was heard again in time.
	Cleared struct{ Node member.NodeID }
	// ToleranceChanged sets the stall tolerance in force: the shortest that any peer has.
	ToleranceChanged struct{ Tolerance time.Duration }
	// Excluded says whether the peers refuse this node because of another boot with its node ID.
	Excluded struct{ Is bool }

	// Fenced tells the links that a node has been fenced.
	Fenced struct{ Node member.NodeID }
	// GiveUp asks the links to report Silence for a suspect at once.
	GiveUp struct{ Node member.NodeID }
	// Query is a Run of a fence agent that yields to other uses of the device; see fence.Query.
	Query Run
)

func (Suspect) input()          {}
func (Cleared) input()          {}
func (ToleranceChanged) input() {}
func (Query) effect()           {}
func (Excluded) input()         {}
func (Fenced) effect()          {}
func (GiveUp) effect()          {}

// suspicion is what this node knows about silent peers.
type suspicion struct {
	tolerance time.Duration
	suspects  map[member.NodeID]suspect
	off       map[member.NodeID]offReport
	lostIn    map[member.NodeID]member.RingID // the membership in which the links last gave a node up
	fencedIn  map[string]uint64               // the ring in which a node's last fencing was requested
}

type suspect struct {
	lastHeard time.Duration
	hostUp    bool
}

type offReport struct {
	at      time.Duration
	devices []string
}

// evidenceLifetime is how long a report that a node is off holds. Later it may have booted.
const evidenceLifetime = 5 * time.Second

func newSuspicion(cfg Config) suspicion {
	return suspicion{tolerance: cfg.Conf.StallTolerance(), suspects: map[member.NodeID]suspect{}, off: map[member.NodeID]offReport{},
		lostIn: map[member.NodeID]member.RingID{}, fencedIn: map[string]uint64{}}
}

// StallTolerance is how long this node waits for a silent peer, beyond the ring's own timeouts.
// It is 0 where there is no suspicion phase: with the silence key, while a peer runs an older
// release, and on an installed Corosync, which does the waiting itself.
func (e *Engine) StallTolerance() time.Duration {
	if !e.replica.Capabilities().Suspicion {
		return 0
	}
	return e.suspicion.tolerance
}

// livenessIn takes what the links report about peers.
func (e *Engine) livenessIn(in Input) {
	switch in := in.(type) {
	case Overdue:
		e.overdue(in.Node)
		e.takeoverIn(takeover.Overdue{Node: e.nameOf(in.Node), For: e.cfg.Conf.Totem.SuspicionMargin()})
	case Suspect:
		e.suspect(in)
	case Cleared:
		if s, ok := e.suspicion.suspects[in.Node]; ok && e.view.Has(in.Node) {
			name, silence := e.nameOf(in.Node), (e.now.Mono - s.lastHeard).Round(time.Millisecond)
			e.event("suspect", fmt.Sprintf("%s is responding again after %v", name, silence), "node", name, "silent_ms", silence.Milliseconds())
		}
		delete(e.measures.silent, in.Node)
		e.endSuspicion(in.Node, false)
	case Silence:
		if !in.Heard { // else it was this node that was gone, for all it knows
			e.suspicion.lostIn[in.Node] = e.view.Ring
			e.deaf(in.Node, e.now.Mono-in.For)
		}
		e.ringIn(ring.Silence{Node: in.Node})
	case Heard:
		e.hears(in.Node)
		e.ringIn(ring.Heard{Node: in.Node})
	case Unreachable:
		e.refused(in.Node)
		e.ringIn(ring.Unreachable{Node: in.Node})
	case Excluded:
		e.controlIn(control.Excluded(in))
		e.quorumIn(quorum.Excluded(in))
		e.leaveSynced()
	case ToleranceChanged:
		e.suspicion.tolerance, e.dirty = in.Tolerance, true
		e.configureRing()
		e.armingChanged(in)
		e.verifyPower()
	}
}

// configureRing gives the ring the present configuration and the tolerance in force.
func (e *Engine) configureRing() {
	c := ringConfig(e.cfg)
	c.Tolerance = e.StallTolerance()
	e.ringIn(ring.Configure{Config: c})
}

func (e *Engine) suspect(in Suspect) {
	switch name := e.nameOf(in.Node); {
	case e.isBeingFenced(name):
		e.emit(GiveUp{in.Node})
		return
	case !e.isSuspect(in.Node) && e.view.Has(in.Node):
		e.eventAt(Warning, "suspect", fmt.Sprintf("%s is not responding; waiting up to %v unless its fence device reports that it is powered off", name, e.StallTolerance()), "node", name)
	}
	e.suspicion.suspects[in.Node] = suspect{e.now.Mono - in.For, in.HostUp}
	e.measures.silence(in.Node, e.now.Mono-in.For)
	e.checkPower()
	e.settled()
}

// isBeingFenced tells whether the members have agreed to fence one of them. Its silence is then
// expected, and the result of the fencing cannot be delivered until it is out of the membership.
func (e *Engine) isBeingFenced(name string) bool {
	in, fenced := e.suspicion.fencedIn[name]
	return fenced && in == e.view.Ring.Seq || slices.ContainsFunc(e.fence.History(), func(x fence.Event) bool {
		return x.Target == name && x.Action != "on" && x.State == "pending"
	})
}

func (e *Engine) isSuspect(id member.NodeID) bool {
	_, ok := e.suspicion.suspects[id]
	return ok
}

// suspectMembers lists the members that do not respond, by id.
func (e *Engine) suspectMembers() []member.NodeID {
	if len(e.suspicion.suspects) == 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(e.suspicion.suspects)), func(id member.NodeID) bool { return !e.view.Has(id) })
}

// FencingLikely reports whether fence devices are in use or may be needed at any moment.
func (e *Engine) FencingLikely() bool {
	return !e.replica.Synced() || len(e.suspectMembers()) > 0 || e.fence.Busy() || e.devicesReserved()
}

// devicesReserved reports whether another partition may exist, and be about to fence this one.
func (e *Engine) devicesReserved() bool {
	return !e.votes.Quorate || slices.ContainsFunc(e.cfg.Conf.Nodes, func(n conf.Node) bool { return e.lost(n.ID) })
}

// IsVerifying reports whether a member is asking a fence device about the running nodes.
func (e *Engine) IsVerifying(device string) bool { return e.fence.IsVerifying(device) }

// verifyPower has the devices asked about the running nodes, if their evidence could save time.
func (e *Engine) verifyPower() {
	if e.replica.Synced() {
		e.fenceIn(fence.VerifyPower{Ring: e.view.Ring, Enabled: e.StallTolerance() > 0})
	}
}

// endSuspicion notes that a suspect is back, or lost.
func (e *Engine) endSuspicion(id member.NodeID, lost bool) {
	if e.isSuspect(id) {
		delete(e.suspicion.suspects, id)
		e.fenceIn(fence.EndPowerCheck{Target: e.nameOf(id), Lost: lost})
		e.checkPower()
	}
}

// checkPower has the power devices of all suspects asked. A node that misses most of the members
// asks nothing: it could not act on the answer, and when the whole network stalls, every node
// would log in to every device.
func (e *Engine) checkPower() {
	suspects := e.suspectMembers()
	responding := slices.DeleteFunc(slices.Clone(e.view.Members), func(id member.NodeID) bool {
		return id != e.cfg.Self && (e.isSuspect(id) || !e.audible[id])
	})
	for _, id := range suspects {
		if !e.mayAct() || 2*len(responding) < len(e.view.Members) || e.suspicion.suspects[id].hostUp {
			e.fenceIn(fence.EndPowerCheck{Target: e.nameOf(id)})
			continue
		}
		e.fenceIn(fence.CheckPower{Likely: fence.Ask(fence.Request{Target: e.nameOf(id), Wall: e.wall()}, e.replica.Root(), responding)})
	}
}

// foundOff acts on this node's own evidence. The message cannot be delivered before a membership
// without the suspect has formed, so this node gives it up first, and the ring has the others follow.
func (e *Engine) foundOff(x fence.PoweredOff) {
	if n, ok := e.cfg.Conf.ByName(x.Target); ok && e.isSuspect(n.ID) {
		e.multicast(message.Message{Off: &message.PoweredOff{Node: n.ID, Devices: x.Devices}})
		e.emit(GiveUp{n.ID})
	}
}

// reportedOff takes any member's evidence.
func (e *Engine) reportedOff(from member.NodeID, x message.PoweredOff) {
	if x.Node == e.cfg.Self || e.audible[x.Node] && !e.isSuspect(x.Node) {
		return
	}
	name := e.nameOf(x.Node)
	e.eventAt(Warning, "suspect", fmt.Sprintf("%s is powered off according to %s (queried by %s)", name, strings.Join(x.Devices, ", "), e.nameOf(from)), "node", name)
	e.suspicion.off[x.Node] = offReport{e.now.Mono, x.Devices}
	e.emit(GiveUp{x.Node})
}

// devicesReportingOff names the devices that have just reported a lost node as off, or nil.
func (e *Engine) devicesReportingOff(target string) []string {
	n, _ := e.cfg.Conf.ByName(target)
	if r := e.suspicion.off[n.ID]; e.now.Mono-r.at < evidenceLifetime && !e.view.Has(n.ID) && e.replica.Synced() && e.replica.Capabilities().AwaitDevice {
		return r.devices
	}
	return nil
}

// fencingDelay is the delay of the DC's request to fence a node, given the scheduler's. Delays
// decide races between partitions, and a node that is off does not race.
func (e *Engine) fencingDelay(target string, planned time.Duration) time.Duration {
	n, ok := e.cfg.Conf.ByName(target)
	if !ok || e.view.Has(n.ID) {
		return planned
	}
	if e.devicesReportingOff(target) != nil {
		return -1
	}
	if q := e.cfg.Conf.Quorum; q.TwoNode && q.PairFenceDelay > 0 && n.ID < e.cfg.Self && planned == 0 && !e.delaysConfigured() {
		if wait := e.lifeline.patience; wait > 0 { // this node's watchdog is not fed until it has won
			return min(q.PairFenceDelay, e.baseTimeout(wait)/3)
		}
		return q.PairFenceDelay
	}
	return planned
}

// delaysConfigured tells whether the operator has chosen how fencing races are decided.
func (e *Engine) delaysConfigured() bool {
	priority := option.PriorityFencingDelay.Get(cib.Options(e.replica.Root(), e.now.Wall))
	return priority > 0 || e.fence.HasDelays()
}
