package wire

import (
	"cmp"
	"fmt"
	"math"
	"time"
)

// How long a node may be silent where there is no stall tolerance. With Config.Pause that
// follows from what the members have seen: the longest silence of late after which a
// node turned out to be alive, and that pause on top. Whatever makes nodes and links
// fall silent is in that one measure: a daemon that does not get to run at either end,
// a virtual machine that is paused (it does not notice, others do), packets that are
// lost or late.
//
// Each member tells the others with its heartbeats what it has seen, and all go by the
// longest silence, so that they give a node up at the same time. Config.Token is the
// limit at any rate. It counts alone as long as one member knows too little, or does
// not measure: then its heartbeats are rare, too.
const (
	// leastLimit is the shortest silence that ever counts.
	leastLimit = 200 * time.Millisecond
	// acquaintance is how long a node has to be heard before its silences are known.
	acquaintance = 5 * time.Minute
	// memory is how long a silence counts at least, at most twice as long: backups that
	// pause a machine come every night or every week.
	memory = 8 * 24 * time.Hour
	// unknown is what a member tells that knows too little; heartbeats have no more room.
	unknown = math.MaxUint16 * time.Millisecond
)

// silences remembers how long nodes were silent that were not dead.
type silences struct {
	turned time.Duration // when latest began
	latest time.Duration // the longest since then
	before time.Duration // the longest in the time of memory before
}

// add notes a silence that ended.
func (s *silences) add(now, long time.Duration) {
	s.turn(now)
	s.latest = max(s.latest, long)
}

// longest is the longest silence of late.
func (s *silences) longest(now time.Duration) time.Duration {
	s.turn(now)
	return max(s.latest, s.before)
}

// turn forgets what is old.
func (s *silences) turn(now time.Duration) {
	if now-s.turned < memory {
		return
	}
	s.before = s.latest
	if now-s.turned >= 2*memory {
		s.before = 0
	}
	s.turned, s.latest = now, 0
}

// measures tells whether a peer's silences mean anything: its heartbeats are frequent
// then, and this node looks at them.
func (m *Mux) measures(p *peer) bool { return m.cfg.Pause != 0 && p.knows != 0 }

// known is the longest silence that this node knows of, in whole milliseconds as it is
// told to the others; 0 if it does not measure.
func (m *Mux) known() time.Duration {
	if m.cfg.Pause == 0 {
		return 0
	}
	for _, p := range m.peers {
		if p.heard && (p.watched == 0 || m.now-p.watched < acquaintance) {
			return unknown
		}
	}
	return min(m.silences.longest(m.now)+time.Millisecond-1, unknown).Truncate(time.Millisecond)
}

// worst is the longest silence that any member knows of, unknown if one cannot say; 0
// if there is nothing to go by.
func (m *Mux) worst() time.Duration {
	worst := m.known()
	for _, p := range m.peers {
		switch {
		case !p.heard:
		case !m.measures(p):
			return unknown
		default:
			worst = max(worst, p.knows)
		}
	}
	return worst
}

// reckon works out after which silence a node is given up at present.
func (m *Mux) reckon() {
	for _, p := range m.peers {
		if p.heard && m.measures(p) {
			p.watched = cmp.Or(p.watched, m.now)
		} else {
			p.watched = 0
		}
	}
	limit := m.timing.token
	if worst := m.worst(); worst != 0 && worst < unknown {
		limit = min(max(worst+m.cfg.Pause, leastLimit), limit)
	}
	if m.agreeOnTolerance(); m.tolerance > 0 {
		limit = m.tolerance + VerdictMargin
	}
	if limit != m.limit {
		m.limit, m.touched = limit, nil
	}
}

// limitFor is after which silence a peer is given up. One whose host refuses packets
// has no power cut: its daemon may be on its way back, after an upgrade for example.
func (m *Mux) limitFor(p *peer) time.Duration {
	if p.refusedAt > p.heardAt && m.tolerance == 0 {
		return m.timing.token
	}
	return m.limit
}

// askAfter is after which silence a peer is asked for a sign of life. Where silences are measured
// that is as soon as a heartbeat is late, or each lost one would raise the limit by much.
func (m *Mux) askAfter(p *peer) time.Duration {
	if m.measures(p) || m.tolerance > 0 {
		return min(m.timing.beat*9/8, m.limitFor(p)/2)
	}
	return m.limitFor(p) / 2
}

// keepStep takes a peer's heartbeat as the occasion for our own, if they are due soon. The members
// then beat together, and each wakes up once for all heartbeats instead of once for each.
func (m *Mux) keepStep(p *peer) {
	if (m.measures(p) || m.tolerance > 0) && m.beat-m.now < m.timing.beat/2 {
		m.beat, m.wake = min(m.beat, m.now), m.now
	}
}

// lastSign is when a peer was heard last, as far as giving up is concerned: after a
// pause of our own the others get time to be heard.
func (m *Mux) lastSign(p *peer) time.Duration {
	limit := m.limitFor(p)
	return m.graced(p.heardAt, limit, min(limit, m.timing.token/2))
}

// Limit is the silence on every link after which a node is given up at present.
func (m *Mux) Limit() time.Duration { return m.limit }

// LimitReason tells people where Limit comes from, "" if from the configuration alone.
func (m *Mux) LimitReason() string {
	if _, owner := m.shortestTolerance(); owner != m.cfg.Self {
		return fmt.Sprintf("node %s runs an older release or has a shorter stall tolerance in its configuration file", owner)
	}
	switch worst := m.worst(); {
	case m.cfg.Pause == 0 || worst == 0:
		return ""
	case worst == unknown:
		return fmt.Sprintf("a node does not report heartbeat delays, or started less than %.0f minutes ago", acquaintance.Minutes())
	default:
		return fmt.Sprintf("a healthy node recently sent no heartbeat for %v", worst)
	}
}

// Missed tells whether others may have given this node up because it did not run for
// so long.
func (m *Mux) Missed(pause time.Duration) bool { return pause >= m.limit-m.timing.beat }
