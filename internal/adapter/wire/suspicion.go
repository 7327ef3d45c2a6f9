package wire

import (
	"time"

	"mainstay/member"
)

// With a stall tolerance, failure detection has two stages. A peer whose heartbeat is late by
// Config.Margin is reported as Suspect, which changes nothing about the membership. The verdict
// follows when the tolerance has run out, or when the owner has other evidence (GiveUp).
//
// A node that waited longer than its peers would run its resources while they take them over.
// Heartbeats therefore carry the sender's tolerance, and the shortest one is in force. It is zero
// while a peer has none, as during a rolling upgrade; the limits of silence.go apply then.
const (
	// suspicionBeat is the heartbeat interval. Heartbeats are most of an idle node's work.
	suspicionBeat = 150 * time.Millisecond
	// suspectRetry is the interval at which a late peer is asked for a sign of life.
	suspectRetry = 50 * time.Millisecond
	// VerdictMargin is how much longer than the tolerance a peer may be silent. The silence begins
	// up to one heartbeat before a stall, and lasts until a retry has been answered.
	VerdictMargin = suspicionBeat + suspectRetry + 20*time.Millisecond
	// lostPeerCounts is how long the tolerance of a lost peer stays in force. The peer may be
	// alive in another partition, and act by it.
	lostPeerCounts = time.Minute
)

// Tolerance is the stall tolerance in force, 0 if there is no suspicion phase.
func (m *Mux) Tolerance() time.Duration { return m.tolerance }

// LastHeard returns the time of a peer's last sign of life, if there was one.
func (m *Mux) LastHeard(id member.NodeID) (time.Duration, bool) {
	if p := m.peer(id); p != nil && p.heardAt != 0 {
		return p.heardAt, true
	}
	return 0, false
}

// SurvivedStall is the longest stall after which no peer gives this node up.
func (m *Mux) SurvivedStall() time.Duration {
	if m.tolerance > 0 {
		return m.tolerance
	}
	return m.limit - m.timing.beat
}

// shortestTolerance is the tolerance that all nodes can honour, and the node that limits it.
func (m *Mux) shortestTolerance() (time.Duration, member.NodeID) {
	shortest, owner := m.cfg.Tolerance, m.cfg.Self
	for _, p := range m.peers {
		if p.advertised && p.tolerance < shortest && (p.heard || m.now-p.lostAt < lostPeerCounts) {
			shortest, owner = p.tolerance, p.id
		}
	}
	return shortest, owner
}

// agreeOnTolerance puts the shortest tolerance in force.
func (m *Mux) agreeOnTolerance() {
	if shortest, _ := m.shortestTolerance(); shortest != m.tolerance {
		m.tolerance = shortest
		m.emit(ToleranceChanged{shortest})
	}
}

// suspectAfter is the silence after which a peer is suspected. Without a suspicion phase that
// coincides with the verdict.
func (m *Mux) suspectAfter(p *peer) time.Duration {
	if m.tolerance == 0 {
		return m.limitFor(p)
	}
	return min(suspicionBeat+m.cfg.Margin, m.tolerance)
}

// quietSince is the start of a peer's silence for the purpose of suspicion. After a pause of this
// process, the peer's packets may be waiting to be read.
func (m *Mux) quietSince(p *peer) time.Duration {
	if m.tolerance == 0 {
		return m.lastSign(p)
	}
	return max(p.heardAt, m.resumed-suspicionBeat)
}

// retryInterval is the time between two requests for a sign of life.
func (m *Mux) retryInterval(p *peer) time.Duration {
	if m.tolerance == 0 {
		return m.limitFor(p) / 10
	}
	return suspectRetry
}

// pauseThreshold is how late a step must be to count as a pause of this process.
func (m *Mux) pauseThreshold() time.Duration {
	if m.tolerance == 0 {
		return m.limit / 4
	}
	return m.cfg.Margin / 3
}

// suspicionDue is when a peer becomes suspect if it stays silent, 0 if that cannot happen.
func (m *Mux) suspicionDue(p *peer) time.Duration {
	if m.tolerance == 0 || p.suspected {
		return 0
	}
	return m.quietSince(p) + m.suspectAfter(p)
}

// checkSuspicion reports a peer that has been silent for too long, and reports it again when its
// host begins or ceases to answer.
func (m *Mux) checkSuspicion(p *peer) {
	due := m.suspicionDue(p)
	if due != 0 && m.now >= due || p.suspected && p.hostUp != m.hostAnswers(p) {
		p.suspected, p.hostUp = true, m.hostAnswers(p)
		m.emit(Suspect{Node: p.id, For: m.now - p.heardAt, HostUp: p.hostUp})
	}
}

// refusalInterval bounds the time between two "port unreachable" replies of a running host. Linux
// sends one a second (net.ipv4.icmp_ratelimit).
const refusalInterval = 2500 * time.Millisecond

// hostAnswers tells whether a silent peer's host replies that nothing listens on the port.
func (m *Mux) hostAnswers(p *peer) bool {
	return p.refusedAt > p.heardAt && m.now-p.refusedAt < refusalInterval
}

// clearSuspicion reports that a suspect is alive.
func (m *Mux) clearSuspicion(p *peer) {
	if p.suspected {
		p.suspected = false
		m.emit(Cleared{p.id})
	}
}

// resumeWatching asks a lost peer that sends payloads whether it hears this node. The ring merges
// on those payloads at once, and until the next greeting nothing would notice a new silence.
func (m *Mux) resumeWatching(p *peer) {
	if !p.heard && m.tolerance > 0 && m.now-p.asked >= suspectRetry {
		p.asked = m.now
		m.probe(p, p.all()&^m.down, true)
	}
}

// giveUp passes the verdict on a suspect early. A peer that was heard since is not affected.
func (m *Mux) giveUp(id member.NodeID) {
	if p := m.peer(id); p != nil && p.suspected {
		m.silence(p, false)
	}
}

// expire passes the verdict on a peer whose time has run out.
func (m *Mux) expire(p *peer) {
	if m.admitRebooted(p) {
		return
	}
	if m.tolerance > 0 && m.hostAnswers(p) {
		m.lose(p)
		m.emit(Unreachable{p.id})
		return
	}
	m.silence(p, false)
}

// unheardFor is how long a peer has not heard this node, given the age that it reports.
// Heartbeats have no room for more than a minute, and the tolerance may be longer.
func (m *Mux) unheardFor(p *peer, reported time.Duration) time.Duration {
	switch {
	case reported < time.Minute:
		p.hearsUsAt = m.now - reported
		return reported
	case m.tolerance == 0 || !p.heard:
		return max(reported, m.limit)
	}
	return max(reported, m.now-p.hearsUsAt-2*suspicionBeat) // it may have heard us after its last report
}
