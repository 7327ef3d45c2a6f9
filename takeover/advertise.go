package takeover

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// Nodes advertise only during a takeover, and for one lifetime afterwards.
const (
	advertisementInterval = 100 * time.Millisecond
	advertisementLifetime = time.Second
)

// peerState is a peer's latest advertisement.
type peerState struct {
	Received
	at time.Duration
}

func (p peerState) claims() bool { return p.State == Claiming || p.State == Offering }

// findPeer returns the first peer whose advertisement matches, or "".
func (a *address) findPeer(match func(peerState) bool) string {
	for _, name := range slices.Sorted(maps.Keys(a.peers)) {
		if match(a.peers[name]) {
			return name
		}
	}
	return ""
}

func (m *Machine) receive(in Received) {
	a := m.addresses[in.Rsc]
	if a == nil || m.cluster.Peers[in.From] == Silent {
		return
	}
	old, fresh := a.peers[in.From], peerState{in, m.now}
	if cmp.Or(cmp.Compare(in.Incarnation, old.Incarnation), cmp.Compare(in.Seq, old.Seq)) <= 0 {
		return
	}
	a.peers[in.From], a.term = fresh, max(a.term, in.Term)
	a.announce = a.announce || in.State != old.State && in.State != Owning && !fresh.claims()
	m.update(a)
}

func (m *Machine) expirePeers(a *address) {
	for _, name := range slices.Sorted(maps.Keys(a.peers)) {
		p, liveness := a.peers[name], m.cluster.Peers[name]
		if p.claims() && liveness == NoDaemon && m.isMember(name) { // its next daemon resumes the claim
			p.at = m.now
			a.peers[name] = p
			m.wakeAt(m.now + advertisementInterval)
		}
		if liveness == Silent || !m.before(p.at+advertisementLifetime) {
			delete(a.peers, name)
			if p.claims() {
				a.claimantLost, a.announce = true, true
			}
		}
	}
}

// state is derived from the interface rather than the intention, so that a peer removes the
// address only after this node has added it, and announces it after this node has removed it.
func (m *Machine) state(a *address) State {
	switch {
	case m.before(a.unableUntil):
		return Unable
	case a.added && a.claim != nil && !a.claim.offering:
		return Claiming
	case a.added:
		return Offering
	case a.yielding && m.now < a.isolatedUntil:
		return Isolated
	case a.removed:
		return Yielded
	case a.owned && !a.yielding && (a.running == nil || a.running.op != "stop"):
		return Owning
	}
	return Idle
}

// InProgress reports whether this node takes part in a takeover of a resource, or did a moment ago.
func (m *Machine) InProgress(rsc string, now time.Duration) bool {
	a := m.addresses[rsc]
	return a != nil && (a.claim != nil || a.yielding || now < a.sendUntil)
}

func (m *Machine) advertise(a *address) {
	x := Advertisement{Rsc: a.id, State: m.state(a), Term: a.term}
	if a.claim != nil {
		x.Term, x.Replaces = a.claim.term, a.claim.replaces
	}
	if x.State != Idle && (x.State != Owning || a.findPeer(peerState.claims) != "") {
		a.sendUntil = m.now + advertisementLifetime
	}
	if m.now >= a.sendUntil {
		return
	}
	if x != a.sent || m.now >= a.sendAt {
		a.sent, a.sendAt = x, m.now+advertisementInterval
		m.seq++
		x.Incarnation, x.Seq = m.cfg.Incarnation, m.seq
		m.emit(x)
	}
	m.wakeAt(a.sendAt)
}
