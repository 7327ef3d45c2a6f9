// Package loops ends two loops that no fail count can end: a node that is fenced after every boot,
// and a daemon that crashes after every start.
//
// It keeps the records of package fenceloop up to date, and the scheduler draws the consequences.
//
// Invariants:
//
//   - A resource is assumed to be stopped on a node only while its agent repeats the error that
//     got the node fenced. That error must prove it and the node must have rebooted, or an operator
//     must have confirmed it.
//   - A cleanup does not end that assumption, which would get the node fenced again. A probe does.
//   - A daemon is given up only by a DC whose own daemon is stable, and only if no other one crashes too.
//   - A restart that does not set the DC back is never held against a daemon.
package loops

import (
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/control"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/internal/pure/fenceloop"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/replica"
)

// The kinds of alarms.
const (
	fenceAlarm = "fence loop"
	crashAlarm = "crash loop"
)

// reviewInterval is how often lost writes are repeated, and records are checked for expiry.
const reviewInterval = time.Second

// DC is what the machine reads from this node's control; see control.Control.
type DC interface {
	State() control.State
	DependsOn(node string) bool
}

// Machine is the state of one member.
type Machine struct {
	dc         DC
	stableAt   time.Duration // from when this daemon may give up on others
	daemons    map[member.NodeID]*daemon
	allExclude bool // the members of the last synced membership apply the rule of admit

	failedProbes map[fenceloop.Key]outcome
	bootRings    map[string]uint64 // the first membership of each member since it booted, where that is known
	causes       map[string]cause  // by the node that is being fenced
	store        store
	config       *resolve.Config // a cache, while a resource is held
	configOf     *cib.Elem

	alarms   []ops.Alarm
	reviewAt time.Duration // 0 if there is nothing to review
}

// New returns the Machine of a daemon that starts now. restarted says that it is not the first of this boot.
func New(dc DC, now time.Duration, restarted bool) *Machine {
	m := &Machine{dc: dc, daemons: map[member.NodeID]*daemon{}, failedProbes: map[fenceloop.Key]outcome{},
		causes: map[string]cause{}, bootRings: map[string]uint64{}}
	if restarted {
		m.stableAt = now + stableTime
	}
	return m
}

// Synced begins a membership. It must precede the first plan, so that a hold is stored before the
// probes of a rebooted node are answered.
func (m *Machine) Synced(f cluster.Facts, x replica.InSync) effect.List {
	m.allExclude = f.Caps.LoopLimits
	m.store.load(f.CIB)
	clear(m.bootRings)
	for _, id := range x.View.Members {
		head, name := x.Heads[id], f.NameOf(id)
		m.noteJoined(f, id, head)
		if !head.SameBoot {
			m.bootRings[name] = m.daemons[id].firstRing
		}
		// The node may be back before its fence device has answered.
		if c, ok := m.causes[name]; ok && m.bootRings[name] > c.ring {
			m.countFencing(f, name)
		}
	}
	return m.review(f)
}

// Updated handles an update of the CIB.
func (m *Machine) Updated(f cluster.Facts, x replica.Changed) effect.List {
	if x.Config {
		m.store.load(f.CIB)
	}
	for _, r := range x.Update.Records {
		m.noteResult(f, r)
	}
	for _, node := range x.Update.Gone {
		m.noteGone(f, x.New, node)
	}
	isCrashState := func(a replica.Attribute) bool { return a.Name == fenceloop.CrashAttribute }
	switch {
	case slices.ContainsFunc(x.Update.Attributes, isCrashState):
		return append(m.review(f), effect.ReviewPlanningDelay{})
	case x.Config || m.store.changed || len(x.Update.Gone)+len(x.Update.Left) > 0:
		return m.review(f)
	}
	return nil
}

// Wake is when Tick must be called, or 0.
func (m *Machine) Wake() time.Duration { return m.reviewAt }

// Tick says that time has passed.
func (m *Machine) Tick(f cluster.Facts) effect.List {
	if m.reviewAt == 0 || f.Now < m.reviewAt {
		return nil
	}
	return m.review(f)
}

func (m *Machine) review(f cluster.Facts) (out effect.List) {
	m.reviewAt = 0
	if out = m.reviewExclusions(f); !f.Synced {
		return out
	}
	m.assumeStopped(f)
	if f.IsDC() && f.Votes.Quorate {
		m.expireRecords(f)
		out.Add(m.publishCrashStates(f)...)
	}
	out.Add(m.store.flush(f)...)
	out.Add(m.updateAlarms(f)...)
	if len(m.store.records)+len(m.store.pending)+len(m.alarms) > 0 {
		m.reviewAt = f.Now + reviewInterval
	}
	return out
}

// Alarms lists the loops. They follow from the CIB, so every member shows them.
func (m *Machine) Alarms() []ops.Alarm { return m.alarms }

func (m *Machine) updateAlarms(f cluster.Facts) (out effect.List) {
	var alarms []ops.Alarm
	for _, p := range fenceloop.ListProblems(f.CIB) {
		a := ops.Alarm{Kind: crashAlarm, Source: p.Node, Text: p.Text, Remedy: p.Remedy,
			Since: f.Wall, Last: f.Wall, Count: 1}
		if p.Resource != "" {
			a.Kind, a.Source = fenceAlarm, p.Resource+" on "+p.Node
		}
		if i := slices.IndexFunc(m.alarms, func(old ops.Alarm) bool { return old.Text == a.Text }); i >= 0 {
			a = m.alarms[i]
		} else {
			out.Add(effect.NewEvent(effect.Warning, "alarm", a.Kind+": "+a.Text, "remedy", a.Remedy))
		}
		alarms = append(alarms, a)
	}
	if !slices.Equal(alarms, m.alarms) {
		m.alarms = alarms
		out.Add(effect.StateChanged{})
	}
	return out
}
