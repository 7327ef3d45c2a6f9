// Package shutdown takes a node out of the cluster without getting it fenced, alone or as part of a
// stop of the whole cluster.
//
//	running ──► draining ──► announcing ◄──► confirming ──► leaving
//
// A draining node has the attribute "shutdown", for which the DC stops or moves its resources. When
// the DC reports that done, the node announces a goodbye. Once that is delivered, it waits for every
// other member to acknowledge it, and then leaves the provider. A new membership counts all its
// members as staying, so the goodbye is repeated there.
//
// Invariants:
//
//   - A goodbye is clean only on the DC's order, or if the other nodes have refused this one
//     from its start, so that it runs nothing. After any other goodbye, the node is fenced.
//   - The node leaves only after all members know of its goodbye and its quorum state is on disk, or
//     after a timeout.
//   - A daemon that has never been a member, and has inherited no resources, does not wait for a DC.
//   - Draining ends in bounded time. The exception is a full stop, whose operations have their own timeouts.
//   - An ops.Stop that would cost the remaining nodes their quorum is refused unless it is forced.
package shutdown

import (
	"slices"
	"strconv"
	"time"

	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/engine/internal/message"
	"mainstay/member"
	"mainstay/quorum"
	"mainstay/replica"
	"mainstay/ring"
)

const (
	// drainTimeout is how long resources may take to stop. It is the default of Pacemaker's
	// shutdown-escalation; that option is not read.
	drainTimeout = 20 * time.Minute
	// goodbyeTimeout is how long a goodbye may take to be acknowledged in a stable membership.
	goodbyeTimeout = 2 * time.Second
	// joinGrace lets a join that is in progress complete, so that the other members get a goodbye.
	joinGrace = 2 * time.Second
)

type phase int

const (
	running phase = iota
	draining
	announcing
	confirming
	leaving
)

// Machine is the shutdown state of this node. The zero value is a running node.
type Machine struct {
	phase        phase
	deadline     time.Duration          // of the phase; 0: none
	clean        bool                   // the goodbye says that nothing runs here
	acknowledged map[member.NodeID]bool // while confirming
	inFullStop   bool
	joined       bool // this daemon has had a membership
	abandoning   bool // the deadline is that of AbandonJoin

	// By its quorum file, the node knows at its next start whether it left others behind.
	quorumWrites      int // in progress
	quorumWriteFailed bool
}

// Requested reports whether the node has begun to shut down.
func (m *Machine) Requested() bool { return m.phase >= draining }

// SaidGoodbye reports whether it has sent its goodbye.
func (m *Machine) SaidGoodbye() bool { return m.phase >= announcing }

// Clean reports whether that goodbye was clean.
func (m *Machine) Clean() bool { return m.clean }

// Acknowledged reports whether all members have acknowledged it. Otherwise the membership may be outdated.
func (m *Machine) Acknowledged() bool { return m.phase == leaving }

// QuorumFileOutdated reports whether a node that has left cleanly may still be recorded as having seen
// all nodes in this boot. Its next daemon would then have quorum alone, with an old configuration.
func (m *Machine) QuorumFileOutdated() bool {
	return m.clean && (m.quorumWriteFailed || m.quorumWrites > 0)
}

// Wake is when Tick must be called, or 0.
func (m *Machine) Wake() time.Duration { return m.deadline }

// Begin starts the shutdown of this node. admitted is false while the other nodes refuse it, as they
// do if another machine uses its node ID; no DC would then order its shutdown.
func (m *Machine) Begin(f cluster.Facts, admitted bool) effect.List {
	if m.phase != running {
		return nil
	}
	return append(m.beginDraining(f), m.Resume(f, admitted)...)
}

// AbandonJoin follows Begin on a node that runs nothing. Unless the daemon has joined or is about to,
// it exits: no DC would ever order its shutdown.
func (m *Machine) AbandonJoin(f cluster.Facts) {
	if m.phase == draining && !m.joined && !m.abandoning {
		m.abandoning, m.deadline = true, f.Now+joinGrace
	}
}

func (m *Machine) beginDraining(f cluster.Facts) effect.List {
	if m.phase != running {
		return nil
	}
	m.phase, m.deadline = draining, f.Now+drainTimeout
	return effect.List{effect.NewLog(effect.Info, "shutdown requested; stopping or moving this node's resources first")}
}

// Resume asks the DC of the present membership to drain this node, if it is draining.
func (m *Machine) Resume(f cluster.Facts, admitted bool) effect.List {
	switch {
	case m.phase != draining || !f.Synced:
		return nil
	case !admitted:
		return m.sayGoodbye(f, true)
	}
	return effect.List{effect.Submit{Update: replica.Update{Attributes: stopAttributes(f.Name, strconv.FormatInt(f.Unix(), 10), false)}}}
}

// Drained follows the DC's order to leave: nothing runs here any more.
func (m *Machine) Drained(f cluster.Facts) effect.List { return m.sayGoodbye(f, true) }

func (m *Machine) sayGoodbye(f cluster.Facts, clean bool) effect.List {
	if m.SaidGoodbye() {
		return nil
	}
	m.phase, m.clean = announcing, clean
	// If a member has just died, the goodbye is not delivered before the next membership.
	m.deadline = f.Now + f.Tolerance + f.FormationTime() + goodbyeTimeout
	return effect.List{effect.StateChanged{}, effect.Quorum{In: quorum.Leave{}}, m.goodbye(f)}
}

func (m *Machine) goodbye(f cluster.Facts) effect.Effect {
	return effect.Multicast{Message: message.Message{Goodbye: &message.Goodbye{Node: f.Name, Clean: m.clean}}}
}

// Install begins a membership.
func (m *Machine) Install(f cluster.Facts) effect.List {
	m.joined = true
	if m.abandoning {
		m.abandoning, m.deadline = false, f.Now+drainTimeout
	}
	if !m.SaidGoodbye() {
		return nil
	}
	m.phase = announcing
	return effect.List{m.goodbye(f)}
}

// Goodbye handles the delivered goodbye of any member.
func (m *Machine) Goodbye(f cluster.Facts, from member.NodeID, g message.Goodbye) (out effect.List) {
	out.Add(effect.NewEvent(effect.Info, "goodbye", g.Node+" is leaving the cluster", "node", g.Node))
	if g.Clean {
		out.Add(effect.Replica{In: replica.Agreed{Update: replica.Update{Left: []string{g.Node}}}})
	}
	if from != f.Self {
		return append(out, effect.Multicast{Message: message.Message{Farewell: &g}})
	}
	m.phase, m.acknowledged = confirming, map[member.NodeID]bool{f.Self: true}
	return append(out, m.leaveIfConfirmed(f)...)
}

// Farewell handles a member's acknowledgement of a goodbye.
func (m *Machine) Farewell(f cluster.Facts, from member.NodeID, g message.Goodbye) effect.List {
	if g.Node != f.Name || m.phase != confirming {
		return nil
	}
	m.acknowledged[from] = true
	return m.leaveIfConfirmed(f)
}

// WritingQuorum records that a write of the quorum file has begun.
func (m *Machine) WritingQuorum() { m.quorumWrites++ }

// QuorumWritten records its end.
func (m *Machine) QuorumWritten(f cluster.Facts, err error) effect.List {
	m.quorumWrites--
	m.quorumWriteFailed = err != nil
	return m.leaveIfConfirmed(f)
}

func (m *Machine) leaveIfConfirmed(f cluster.Facts) effect.List {
	if m.phase != confirming || m.quorumWrites > 0 || slices.ContainsFunc(f.View.Members, func(id member.NodeID) bool { return !m.acknowledged[id] }) {
		return nil
	}
	m.phase = leaving
	return effect.List{effect.Ring{In: ring.Leave{}}}
}

// Tick ends a phase that has timed out.
func (m *Machine) Tick(f cluster.Facts) effect.List {
	switch {
	case m.deadline == 0 || f.Now < m.deadline:
		return nil
	case m.abandoning:
		m.deadline = 0
		return effect.List{effect.ExitUnjoined{}}
	case m.SaidGoodbye():
		m.deadline = f.Now + goodbyeTimeout
		return effect.List{effect.Ring{In: ring.Leave{}}, effect.Exit{Reason: "left the cluster without acknowledgement from the other nodes"}}
	}
	return append(effect.List{effect.NewLog(effect.Error, "resources did not stop in time; leaving the cluster anyway")}, m.sayGoodbye(f, false)...)
}
