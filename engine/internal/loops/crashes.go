package loops

import (
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/control"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/internal/pure/fenceloop"
	"mainstay/member"
	"mainstay/replica"
	"mainstay/ring"
)

const (
	// A daemon is in a crash loop after maxRestarts restarts in a row that span minLoopTime. That
	// time lets a common cause reach the other daemons too.
	maxRestarts = 5
	minLoopTime = 15 * time.Second
	// maxRestartGap is the longest time between two restarts of one series.
	maxRestartGap = 5 * time.Minute
	// stableTime is how long a restarted daemon must run to count as healthy.
	stableTime = time.Minute
)

// daemon is what this node has seen of the daemons of a peer.
type daemon struct {
	heard     bool   // the links have reported it, and no silence since
	firstRing uint64 // in which the present daemon was synced
	synced    bool   // the present daemon is a member

	changedAt     time.Duration // when it last appeared
	restarts      series        // without progress of the DC
	failedJoins   series        // without a message in a synced membership
	excludedUntil time.Duration // 0 unless it is kept out of the ring
}

// series counts restarts in a row.
type series struct {
	count       int
	first, last time.Duration
}

func (s *series) add(now time.Duration) {
	if s.count == 0 || now-s.last > maxRestartGap {
		s.count, s.first = 0, now
	}
	s.count, s.last = s.count+1, now
}

func (s *series) isLoop() bool { return s.count >= maxRestarts && s.last-s.first >= minLoopTime }

func (m *Machine) daemonOf(f cluster.Facts, id member.NodeID) *daemon {
	if m.daemons[id] == nil {
		m.daemons[id] = &daemon{changedAt: f.Now}
	}
	return m.daemons[id]
}

// NoteSilence records that the links have lost a peer whose daemon may still run.
func (m *Machine) NoteSilence(f cluster.Facts, id member.NodeID) { m.daemonOf(f, id).heard = false }

// NoteHeard records a new session with a peer, and passes it on to the ring. Unless the session ends a
// silence, it is with a new daemon.
func (m *Machine) NoteHeard(f cluster.Facts, id member.NodeID) effect.List {
	d := m.daemonOf(f, id)
	if d.heard {
		m.noteEnded(f, id)
		d.restarts.add(f.Now)
		d.failedJoins.add(f.Now)
	}
	d.heard, d.changedAt = true, f.Now
	return m.admit(f, id)
}

// Install notes the members that have left. The DC must still have its transition.
func (m *Machine) Install(f cluster.Facts, x ring.Install) {
	for _, id := range x.Left {
		if m.noteEnded(f, id); slices.Contains(x.Goodbye, id) {
			delete(m.daemons, id)
		}
	}
}

// noteEnded ends a series if the daemon had finished its work, as before a planned replacement.
func (m *Machine) noteEnded(f cluster.Facts, id member.NodeID) {
	d := m.daemonOf(f, id)
	if d.synced && !m.dc.DependsOn(f.NameOf(id)) {
		d.restarts.count = 0
	}
	d.synced = false
}

// NoteProgress ends the series of all members if the DC is idle. It follows every step of the DC.
func (m *Machine) NoteProgress() {
	if m.dc.State() != control.Idle {
		return
	}
	for _, d := range m.daemons { //order: each record by itself
		if d.synced {
			d.restarts.count = 0
		}
	}
}

func (m *Machine) noteJoined(f cluster.Facts, id member.NodeID, head *replica.Head) {
	d, firstRing := m.daemonOf(f, id), head.Joined
	if firstRing == 0 {
		firstRing = f.View.Ring.Seq
	}
	switch {
	case !head.SameBoot || !f.IsDC():
		d.restarts.count = 0
	case !f.Caps.Suspicion && d.firstRing != 0 && d.firstRing != firstRing: // Corosync reports no sessions
		d.restarts.add(f.Now)
		d.changedAt = f.Now
	}
	d.firstRing, d.synced = firstRing, true
}

func (d *daemon) isStable(f cluster.Facts) bool { return f.Now-d.changedAt >= stableTime }

func (m *Machine) publishCrashStates(f cluster.Facts) (out effect.List) {
	for _, n := range f.Conf.Nodes {
		state := cib.NodeState(f.CIB, n.Name)
		if state.Get("expected") != "member" {
			continue
		}
		have := fenceloop.ReadCrashState(state)
		if want := m.decideCrashState(f, n.ID, have); want != have {
			a := replica.Attribute{Node: n.Name, Name: fenceloop.CrashAttribute, Value: string(want), Delete: want == ""}
			out.Add(effect.Submit{Update: replica.Update{Attributes: []replica.Attribute{a}}})
		}
	}
	return out
}

func (m *Machine) decideCrashState(f cluster.Facts, id member.NodeID, have fenceloop.CrashState) fenceloop.CrashState {
	d := m.daemonOf(f, id)
	switch {
	case !f.Caps.LoopLimits || d.isStable(f):
		return ""
	case have == fenceloop.CrashesAlone: // it is sent no more operations, so it may only seem to have recovered
		return have
	case !d.restarts.isLoop():
		return ""
	case m.othersCrash(f, id):
		return fenceloop.CrashesWithOthers
	}
	return fenceloop.CrashesAlone
}

// othersCrash reports whether the cause of a crash loop may be common to several nodes. That includes
// one that moves with a resource, and would get each of its nodes fenced in turn.
func (m *Machine) othersCrash(f cluster.Facts, id member.NodeID) bool {
	for _, n := range f.Conf.Nodes {
		d, record := m.daemonOf(f, n.ID), m.store.get(fenceloop.Key{Node: n.Name})
		if n.ID != id && (d.restarts.count > 2 && !d.isStable(f) || record.Age(f.Wall) < fenceloop.Window) {
			return true
		}
	}
	return f.Now < m.stableAt
}
