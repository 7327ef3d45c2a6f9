package wire

import (
	"slices"
	"time"
)

// A node is removed while it is offline, so it comes back with a nodelist that still has it. Members with
// quorum answer its hellos with a notice. An unknown node gets none, because it may be a new one that the
// member has yet to learn of.
//
// A member may also have missed that the node was added again. The node therefore believes notices only
// if they persist, and come from more peers than accept it. Peers that were removed too do not count.
const (
	// noticeTime is how long a peer must repeat its notice.
	noticeTime = 3 * time.Second
	// retirementTime is how long a removed node may go on before it raises an alarm.
	retirementTime = 30 * time.Second
)

// streak is a series of events without a longer pause than greetingLasts.
type streak struct{ first, last time.Duration }

func (m *Mux) extend(s *streak) {
	if !m.recently(s.last) {
		s.first = m.now
	}
	s.last = m.now
}

// removals is the state of both sides.
type removals struct {
	told    map[string]*streak // by the address of a removed node
	retired bool
}

// tellRemoved answers the hello of a removed node, and reports whether that has dealt with the packet.
func (m *Mux) tellRemoved(link int, addr string, h header, data []byte) bool {
	isSender := func(p Peer) bool {
		return p.ID == h.from && link >= 0 && link < len(p.Addrs) && canonical(p.Addrs[link]) == addr
	}
	if h.kind != kindHello || h.to != m.cfg.Self || !slices.ContainsFunc(m.cfg.Removed, isSender) {
		return false
	}
	k := m.key(h.key)
	if _, listed := m.owners[addr]; listed || k == nil {
		return false
	}
	body, authentic := m.openHello(addr, h, k, slices.Clone(data))
	in, complete := readHello(body)
	if !authentic || !complete || !in.takesNotices || in.removed {
		return false
	}
	if m.removals.told[addr] == nil {
		m.removals.told[addr] = &streak{}
	}
	told := m.removals.told[addr]
	if m.now-told.last >= replyPeriod {
		if m.extend(told); m.cfg.HasQuorum() {
			notice := hello{echo: in.challenge, removed: true}
			for _, p := range m.cfg.Removed {
				notice.removedIDs = append(notice.removedIDs, p.ID)
			}
			m.emit(Transmit{link, addr, m.sealHello(h.from, k, notice)})
		}
	}
	return m.now-told.first < retirementTime
}

// onNotice counts a peer's notice that this node was removed. The challenge shows that it is not a
// recording from before the last session.
func (m *Mux) onNotice(p *peer, in hello) {
	if in.echo != p.challenge || m.removals.retired {
		return
	}
	m.extend(&p.notices)
	balance := 0
	for _, q := range m.peers {
		if q.heard && !slices.Contains(in.removedIDs, q.id) {
			balance--
		} else if m.recently(q.notices.last) && q.notices.last-q.notices.first >= noticeTime {
			balance++
		}
	}
	if balance > 0 {
		m.removals.retired = true
		m.emit(Removed{})
	}
}
