package fence

import (
	"maps"
	"slices"
	"time"

	"mainstay/member"
)

// A command that a device has accepted cannot be recalled, and may outlive the request, the DC
// and the executor. Its target is held, which means that nothing is started or promoted there,
// until the agent has reported or the device has run out of time.
//
// Holds are not agreed state. Each member publishes those that others may not know, and does so
// again before a new membership is synced, so that any DC has them for its first plan.

// Hold says that a device may be about to fence a node.
type Hold struct {
	Target, Device string
	// Executor is the member that can report the outcome; 0 if none can.
	Executor member.NodeID `json:",omitempty"`
	// For is how long the hold outlasts its publisher; 0 if the device has no command yet.
	For time.Duration `json:",omitempty"`
}

// Holds replaces all that a member has published before.
type Holds struct {
	By   member.NodeID
	List []Hold
}

// hold is a Hold on this node's clock.
type hold struct {
	target, device string
	executor       member.NodeID
	since, until   time.Duration
}

// holds are those that do not follow from this member's requests and runs.
type holds struct {
	unknown   []hold // commands whose outcome nobody in the membership knows
	published []hold
	received  map[member.NodeID][]hold
}

// Held lists the nodes that a device may be about to fence, sorted.
func (m *Machine) Held() []string {
	var out []string
	for _, r := range m.requests {
		if cutsOff(r.Action) {
			out = append(out, r.Target)
		}
	}
	all := m.ownHolds()
	for _, n := range m.members {
		all = append(all, m.holds.received[n]...)
	}
	for _, h := range all {
		out = append(out, h.target)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// disrupts reports whether a step sends a device a command that takes the target down.
func (s step) disrupts() bool { return cutsOff(s.action) && !s.watchdog && !s.device.advises() }

// ownHolds lists what this member has to publish. An ordinary failover needs no message: all
// members know the request, and its target is absent.
func (m *Machine) ownHolds() []hold {
	out := slices.Clone(m.holds.unknown)
	ordinary := func(r *request) bool { return r != nil && !r.closed && !m.present(r.Target) }
	for _, r := range m.requests {
		if cutsOff(r.Action) && !ordinary(r) {
			out = append(out, hold{target: r.Target})
		}
	}
	for _, x := range m.runs {
		if x.stage == acting && x.step.disrupts() && !ordinary(m.find(x.id)) {
			out = append(out, hold{x.target, x.step.device.ID, m.cfg.Self, x.began, x.began + x.timeout() + grace})
		}
	}
	return out
}

// publishHolds announces this member's holds if they or the membership have changed.
func (m *Machine) publishHolds(now time.Duration, newView bool) {
	m.holds.unknown = slices.DeleteFunc(m.holds.unknown, func(h hold) bool { return h.until <= now })
	own := m.ownHolds()
	if slices.Equal(own, m.holds.published) && (!newView || len(own) == 0) {
		return
	}
	m.holds.published = own
	msg := Holds{By: m.cfg.Self}
	for _, h := range own {
		msg.List = append(msg.List, Hold{h.target, h.device, h.executor, max(h.until-now, 0)})
	}
	m.emit(Announce{msg})
}

func (m *Machine) receiveHolds(now time.Duration, in Holds) {
	var list []hold
	for _, h := range in.List {
		list = append(list, hold{h.Target, h.Device, h.Executor, now, now + h.For})
	}
	m.holds.received[in.By] = list
}

// holdUnknown records a command whose outcome is unknown.
func (m *Machine) holdUnknown(h hold) {
	for i := range m.holds.unknown {
		if old := &m.holds.unknown[i]; old.target == h.target && old.device == h.device && old.executor == h.executor {
			old.since, old.until = min(old.since, h.since), max(old.until, h.until)
			return
		}
	}
	m.holds.unknown = append(m.holds.unknown, h)
}

// inheritHolds takes over the commands that departed members may have sent.
func (m *Machine) inheritHolds(now time.Duration, left func(member.NodeID) bool) {
	for _, r := range m.requests {
		if s := r.plan[r.level][r.step]; s.disrupts() && left(s.run[r.turn]) {
			m.holdUnknown(hold{r.Target, s.device.ID, s.run[r.turn], r.received, now + s.patience()})
		}
	}
	for _, n := range slices.Sorted(maps.Keys(m.holds.received)) {
		if !left(n) {
			continue
		}
		for _, h := range m.holds.received[n] {
			m.holdUnknown(h)
		}
		delete(m.holds.received, n)
	}
}

// synced drops the holds inherited from executors that are back with their memory intact:
// they have published what still applies.
func (m *Machine) synced(now time.Duration, in Synced) {
	clear(m.started)
	for _, p := range in.Peers {
		m.started[p.ID] = now - p.Uptime
	}
	m.holds.unknown = slices.DeleteFunc(m.holds.unknown, func(h hold) bool {
		started, present := m.started[h.executor]
		return present && started < h.since
	})
}
