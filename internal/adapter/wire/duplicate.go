package wire

import (
	"hash/fnv"
	"slices"
	"time"

	"mainstay/member"
)

// A new session from the same boot is a restarted daemon, and replaces the old session at once. One
// from another boot is a reboot or a second machine, such as a cloned guest. Only the old session
// can tell which, so the newcomer is refused until that has been silent for the limit, has said
// goodbye, or has been fenced. If both are heard, the newcomer is a duplicate, and stays out for as
// long as any other boot of the node is heard.
//
// Both machines have the same addresses, so a reply reaches either of them. Nothing here depends on
// which: a refusal names the epoch that it is for. A peer that has restarted knows neither machine,
// so the others report a duplicate in their heartbeats, and the duplicate reports itself.
//
// If the duplicate keeps a peer's traffic, the original is partitioned from that peer. All nodes then
// give the original up, because the ring might otherwise keep it and drop the healthy peer.
const (
	// overlapMargin is how much later than a newcomer the old session must be heard to show that
	// both are running. Packets on different links may overtake each other.
	overlapMargin = 250 * time.Millisecond
	// greetingLasts is how long a hello, a refusal or a report stays in force. Each is repeated at
	// least once a second.
	greetingLasts = 3 * time.Second
	// duplicateHold is how long a known duplicate waits after the other machine fell silent. That
	// machine has not rebooted, so the cluster needs the time to fence it.
	duplicateHold = time.Minute
	// seniority is by how much a session must be older than another node's to outrank it.
	seniority = time.Second
	maxRivals = 4
)

// identity is what is known about the machines that claim a peer's node ID.
type identity struct {
	boot       uint64        // of the session; 0: an older release, which does not tell
	since      time.Duration // when that boot was admitted
	fencedAt   time.Duration
	strangerAt time.Duration // last packet of another epoch than the session's, unless from a duplicate
	rivals     []*rival
	cutOffAt   time.Duration // when another node last reported that a duplicate has its traffic
	refusesUs  bool          // the peer has a session with another boot of this node
	notices    streak        // that this node was removed
}

// rival is another boot than that of the session.
type rival struct {
	boot        uint64
	first, last time.Duration // when it said hello; 0: it is only known from a report
	duplicate   bool          // the session has been heard since, so both are running
	reportedAt  time.Duration // when another node last reported it as a duplicate
	proof       *greeting     // its last hello that repeated our challenge
}

// greeting is a hello as it arrived.
type greeting struct {
	at     time.Duration
	link   int
	addr   string
	header header
	hello  hello
}

// exclusion is this node's own state as the newcomer.
type exclusion struct {
	active bool
	until  time.Duration // 0: until a peer admits this node
}

// hashBoot turns the name of a boot into the number that hellos carry, 0 if there is no name.
func hashBoot(name string) uint64 {
	if name == "" {
		return 0
	}
	h := fnv.New64a()
	h.Write([]byte(name))
	return h.Sum64() | 1
}

func (i *identity) findRival(boot uint64) *rival {
	if at := slices.IndexFunc(i.rivals, func(r *rival) bool { return r.boot == boot }); at >= 0 {
		return i.rivals[at]
	}
	return nil
}

// addRival returns the record of a boot, replacing the oldest one if there are too many.
func (i *identity) addRival(boot uint64) *rival {
	r := i.findRival(boot)
	if r == nil {
		r = &rival{boot: boot}
		i.rivals = append(i.rivals[max(0, len(i.rivals)+1-maxRivals):], r)
	}
	return r
}

// admit makes a boot that of the session.
func (i *identity) admit(boot uint64, now time.Duration) {
	if boot != i.boot && i.boot != 0 || i.since == 0 {
		i.since = now
	}
	i.boot, i.refusesUs = boot, false
	i.rivals = slices.DeleteFunc(i.rivals, func(r *rival) bool { return r.boot == boot })
}

func (m *Mux) recently(t time.Duration) bool { return t != 0 && m.now-t < greetingLasts }

// hasSession reports whether a peer has a session that has neither said goodbye nor been fenced.
func (p *peer) hasSession() bool { return p.epoch != 0 && p.fencedAt < p.heardAt }

// refuses reports whether the sender of a hello must not replace a peer's session yet.
func (m *Mux) refuses(p *peer, in hello) bool {
	r := p.findRival(in.boot)
	silence, limit := m.now-m.lastSign(p), m.limitFor(p)
	switch {
	case r != nil && m.recently(r.reportedAt):
		return true
	case in.boot == 0 || p.epoch != 0 && in.boot == p.boot:
		return false
	case r != nil && r.duplicate:
		return m.holdsDuplicate(p, r)
	case in.excluded:
		return true
	case !p.hasSession():
		return false
	case p.boot == 0 && in.restarted: // an upgrade
		return false
	case p.deaf: // it has given this node up, and only says hello now and then
		return silence < max(limit, greetingLasts)
	}
	return p.heard || silence < limit
}

// refuse answers the hello of a newcomer, and notes whether it runs beside the session.
func (m *Mux) refuse(p *peer, g greeting, k *clusterKey) {
	r := p.addRival(g.hello.boot)
	if r.first == 0 {
		r.first = m.now
		m.emit(Deferred{p.id})
	}
	r.last = m.now
	if g.hello.echo == p.challenge && g.hello.accepted == m.epoch {
		r.proof = &g
		if r.duplicate { // the next proof then shows that it still gets this node's traffic
			p.challenge = nonzero(m.cfg.Rand)
		}
	}
	if r.duplicate = r.duplicate || g.hello.excluded || p.epoch != 0 && p.heardAt > r.first+overlapMargin; r.duplicate {
		m.alarm(DuplicateID, g.addr, "two machines are running as node %s, and the one that started later is not admitted; stop it, or give it a unique nodeid and address", p.id)
	}
	if m.mayReply(p) {
		reply := m.newHello(p, false)
		reply.echo, reply.refused, reply.duplicate = g.hello.challenge, g.header.epoch, r.duplicate || m.recently(r.reportedAt)
		m.sendHello(p, 1<<g.link, k, reply)
	}
}

// admitRebooted replaces a session whose time has run out by a newcomer that is waiting, and
// reports whether there was one. The node is never lost then, and so it is not fenced needlessly.
func (m *Mux) admitRebooted(p *peer) bool {
	for _, r := range slices.Backward(p.rivals) {
		if g := r.proof; g != nil && m.recently(g.at) && !r.duplicate && !m.recently(r.reportedAt) {
			m.accept(p, g.link, g.addr, g.header, g.hello)
			m.sayHello(p, p.all(), true)
			m.probe(p, p.all()&^m.down, true)
			return true
		}
	}
	return false
}

// fenced ends the protection of a peer's session, unless it is heard again.
func (m *Mux) fenced(id member.NodeID) {
	if p := m.peer(id); p != nil {
		p.fencedAt = m.now
	}
}

// holdsDuplicate reports whether a rival is a duplicate whose original may still be running.
func (m *Mux) holdsDuplicate(p *peer, r *rival) bool {
	return r.duplicate && m.now-max(m.lastSign(p), p.strangerAt, r.first) < m.limitFor(p)+duplicateHold
}

// isDiverted reports whether this node's packets to a peer have lately reached its duplicate.
func (m *Mux) isDiverted(p *peer) bool {
	return slices.ContainsFunc(p.rivals, func(r *rival) bool { return r.proof != nil && m.recently(r.proof.at) && m.holdsDuplicate(p, r) })
}

// isCutOff reports whether this node or another has lost a peer because of its duplicate.
func (m *Mux) isCutOff(p *peer) bool { return !p.heard && (m.recently(p.cutOffAt) || m.isDiverted(p)) }

// deafLimit is how long a peer may be unable to hear this node. One whose traffic is diverted is
// given up just before it would give this node up, because the ring believes the first accuser.
func (m *Mux) deafLimit(p *peer) time.Duration {
	if m.isDiverted(p) {
		return m.limit - min(VerdictMargin, m.limit/4)
	}
	return m.limit
}

// announceCutOff tells the other peers at once if a peer was lost because of its duplicate.
func (m *Mux) announceCutOff(lost *peer) {
	for _, p := range m.peers {
		if p.heard && m.isDiverted(lost) {
			m.touched = nil
			m.probe(p, p.all()&^m.down, false)
		}
	}
}

// listDuplicates returns the reports for a heartbeat.
func (m *Mux) listDuplicates() []duplicateReport {
	var out []duplicateReport
	for _, p := range m.peers {
		for _, r := range p.rivals {
			if !m.holdsDuplicate(p, r) || !m.recently(r.last) || len(out) == maxReports {
				continue
			}
			x := duplicateReport{node: p.id, boot: r.boot, cutOff: !p.heard && m.isDiverted(p)}
			if p.hasSession() {
				x.sessionAge = m.now - p.since
			}
			out = append(out, x)
		}
	}
	return out
}

// onDuplicateReport keeps a boot out that another node has seen beside an older session. If the two
// nodes have admitted different machines at about the same time, both give theirs up.
func (m *Mux) onDuplicateReport(x duplicateReport) {
	p := m.peer(x.node)
	if p == nil || x.boot == 0 {
		return
	}
	admitted := p.epoch != 0 && p.boot == x.boot
	if admitted && m.now-p.since-seniority > x.sessionAge {
		return
	}
	p.addRival(x.boot).reportedAt = m.now
	if admitted {
		p.retire()
	}
	if x.cutOff {
		p.cutOffAt = m.now
	}
	if p.heard && (admitted || x.cutOff) {
		m.touched = nil
		m.silence(p, false)
	}
}

// onRefusal notes that a peer has a session with another boot of this node.
func (m *Mux) onRefusal(p *peer, addr string, duplicate bool) {
	p.refusesUs = true
	if p.heard {
		m.silence(p, true)
	}
	p.lostAt = m.now // keeps the hellos frequent
	if duplicate {
		m.alarm(DuplicateID, addr, "another machine is already running as node %s, so this one is not admitted; stop one of them, or give this one a unique nodeid and address", m.cfg.Self)
	}
	if slices.ContainsFunc(m.peers, func(q *peer) bool { return q.heard }) {
		return // the peers disagree, which their reports will settle
	}
	if duplicate {
		m.exclusion.until = 0
	} else if !m.exclusion.active || m.exclusion.until != 0 {
		m.exclusion.until = m.now + greetingLasts
	}
	m.setExcluded(true)
}

// expireExclusion ends the wait of a rebooted node whose peers have stopped answering.
func (m *Mux) expireExclusion() {
	if until := m.exclusion.until; until != 0 && m.now >= until {
		m.setExcluded(false)
	}
}

// isKnownDuplicate reports whether a peer has heard this machine beside another with its node ID.
func (e exclusion) isKnownDuplicate() bool { return e.active && e.until == 0 }

func (m *Mux) setExcluded(active bool) {
	if m.exclusion.active != active {
		m.exclusion.active = active
		m.emit(Excluded{active})
	}
}
