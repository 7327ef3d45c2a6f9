package engine

import (
	"cmp"
	"time"

	"mainstay/member"
)

// With a stall tolerance, a node cannot rely on losing quorum soon after the others have excluded
// it: they may act early, on a power device's report or an operator's request, and its own timeouts
// may run one after the other. Self-fencing therefore depends on a lease, which is renewed only by
// evidence that no quorate membership without this node exists.
type lease struct {
	granted bool
	renewed time.Duration // no such membership existed at this time, which may precede the boot
	resumed time.Duration // end of this process's last pause
}

func (l *lease) renew(at time.Duration) {
	if !l.granted || at > l.renewed {
		l.granted, l.renewed = true, at
	}
}

// renewLease takes the ring's evidence: a round of the token, or, while the ring waits for a
// suspect, join messages from nodes with a quorum of the votes.
func (e *Engine) renewLease() {
	r, builtIn := e.ring.(builtInRing)
	if !builtIn || !e.votes.Quorate || e.hasRival() {
		return
	}
	l, totem := &e.lease, &e.cfg.Conf.Totem
	if round := r.LastRound(e.now.Mono); round != 0 {
		l.renew(round - cmp.Or(totem.Hold, totem.Token/3))
	}
	// Messages that are read just after a pause may be as old as the pause.
	since := e.now.Mono - totem.Token/2
	if !e.ring.Operational() && since > l.resumed+totem.Token/2 && e.quorateWith(func(id member.NodeID) bool { return r.GathersSince(id, since) }) {
		l.renew(since)
	}
}

// leaseHolds tells whether the lease was renewed within a time.
func (e *Engine) leaseHolds(now, within time.Duration) bool {
	return e.lease.granted && now-e.lease.renewed <= within
}

// quorateWith tells whether this node and some members leave too few votes for another quorum.
func (e *Engine) quorateWith(counts func(member.NodeID) bool) bool {
	votes, all := 0, true
	for _, v := range e.votes.Members {
		switch {
		case v.Node == e.cfg.Self && v.Cast: // the device grants nobody else its vote meanwhile
			votes += v.Votes + e.votes.Device.Votes
		case v.Node == e.cfg.Self || counts(v.Node):
			votes += v.Votes
		default:
			all = false
		}
	}
	return all || !e.votes.Flags.TwoNode && votes >= e.votes.Quorum
}

// QuorumInDoubt tells whether others may have formed a quorate membership while this node waits
// out the stall tolerance. If it still hears a quorum, one of those nodes would have made it gather.
func (e *Engine) QuorumInDoubt(now time.Duration) bool {
	if e.StallTolerance() == 0 || !e.votes.Quorate {
		return false
	}
	if e.ring.Operational() {
		return !e.quorateWith(func(id member.NodeID) bool { return !e.peers.IsSuspect(id) })
	}
	return !e.leaseHolds(now, e.cfg.Conf.Totem.Token)
}
