package selffence

import (
	"cmp"
	"slices"
	"time"

	"mainstay/engine/internal/cluster"
	"mainstay/member"
)

// Contact is the built-in ring's evidence of this node's membership; see ring.Machine.
type Contact interface {
	LastRound(now time.Duration) time.Duration
	GathersSince(id member.NodeID, since time.Duration) bool
}

// lease is renewed only by evidence that no quorate membership without this node exists.
//
// With a stall tolerance, a node cannot rely on losing quorum soon after the others have excluded
// it: they may act early, on a power device's report or an operator's request, and its own timeouts
// may run one after the other.
type lease struct {
	granted bool
	renewed time.Duration // no such membership existed at this time, which may precede the boot
	resumed time.Duration // end of this process's last stall
}

// observe renews the lease by a round of the token or, while the ring waits for a suspect, by join
// messages from nodes that have a quorum of the votes.
func (l *lease) observe(f cluster.Facts, contact Contact) {
	totem := &f.Conf.Totem
	if round := contact.LastRound(f.Now); round != 0 {
		l.renew(round - cmp.Or(totem.Hold, totem.Token/3))
	}
	// Messages that are read just after a stall may be as old as the stall.
	since := f.Now - totem.Token/2
	if !f.Operational && since > l.resumed+totem.Token/2 && excludesOtherQuorum(f, func(id member.NodeID) bool { return contact.GathersSince(id, since) }) {
		l.renew(since)
	}
}

func (l *lease) renew(at time.Duration) {
	if !l.granted || at > l.renewed {
		l.granted, l.renewed = true, at
	}
}

func (l *lease) renewedWithin(now, window time.Duration) bool {
	return l.granted && now-l.renewed <= window
}

// excludesOtherQuorum reports whether this node and the chosen members leave too few votes for
// another quorum.
func excludesOtherQuorum(f cluster.Facts, chosen func(member.NodeID) bool) bool {
	votes, all := 0, true
	for _, v := range f.Votes.Members {
		switch {
		case v.Node == f.Self && v.Cast: // the quorum device votes for no other partition meanwhile
			votes += v.Votes + f.Votes.Device.Votes
		case v.Node == f.Self || chosen(v.Node):
			votes += v.Votes
		default:
			all = false
		}
	}
	return all || !f.Votes.Flags.TwoNode && votes >= f.Votes.Quorum
}

// Resumed records the end of a stall of this process.
func (m *Machine) Resumed(now time.Duration) { m.lease.resumed = now }

// QuorumInDoubt reports whether others may have formed a quorate membership while this node waits
// out the stall tolerance. If it still hears a quorum, one of those nodes would have told it that
// a new membership is forming.
func (m *Machine) QuorumInDoubt(f cluster.Facts, now time.Duration, suspects []member.NodeID) bool {
	switch {
	case f.Tolerance == 0 || !f.Votes.Quorate:
		return false
	case f.Operational:
		return !excludesOtherQuorum(f, func(id member.NodeID) bool { return !slices.Contains(suspects, id) })
	}
	return !m.lease.renewedWithin(now, f.Conf.Totem.Token)
}
