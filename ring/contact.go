package ring

import (
	"time"

	"mainstay/member"
)

// LastRound is when the token began its latest trip from this node and back. No member had left
// the ring more than Config.Hold before that. A token that waited in the socket during a pause
// counts with the time before the pause. It is 0 if there is no ring or no such trip.
func (m *Machine) LastRound(now time.Duration) time.Duration {
	switch {
	case m.state != Operational:
		return 0
	case len(m.cur.seats) == 1:
		return now
	}
	return m.visit.roundBegan
}

// GathersSince tells whether a peer has said, after a time, that it looks for the successor of this
// node's last ring. It had not committed to another ring by then.
func (m *Machine) GathersSince(id member.NodeID, since time.Duration) bool {
	p := m.peer(id)
	return m.state == Gathering && m.cur != nil && p != nil && p.join != nil &&
		p.join.ringSeq <= m.cur.id.Seq && p.join.count == p.joins && p.joinAt > since
}
