package takeover

import (
	"cmp"
	"slices"
	"time"
)

const (
	// isolationSpread bounds the time between the suspicions that one network fault causes.
	isolationSpread = 400 * time.Millisecond
	// isolationLinger lets an owner that regains contact receive a claim before it decides.
	isolationLinger = 3 * advertisementInterval
	// offerAfter is the scheduler's time to confirm a takeover, once all members respond.
	offerAfter = 3 * time.Second
	// abandonAfter ends the claim to an address that the scheduler starts nowhere.
	abandonAfter = 5 * time.Minute
)

// claim is this node's decision to hold an address that it does not own.
type claim struct {
	term       int
	replaces   string
	offering   bool
	graceUntil time.Duration // of a resumed claim
	offerAt    time.Duration
	abandonAt  time.Duration
}

// elect decides whether this node should hold an address.
func (m *Machine) elect(a *address) {
	if m.cluster.Peers[a.plan.Owner] != Silent {
		a.claimantLost = false
	}
	switch {
	case a.owned:
		m.reviewOwnership(a)
	case a.claim != nil:
		m.reviewClaim(a)
	default:
		if reason := m.claimReason(a); reason != "" {
			a.term++
			a.call, a.claim = a.plan.Call, &claim{term: a.term, replaces: a.plan.Owner, offering: m.inMinority(m.silentOrOverdue)}
			m.report(a, "takes over", reason)
		}
	}
}

func (m *Machine) isMember(name string) bool { return slices.Contains(m.cluster.Members, name) }

func (m *Machine) silent(name string) bool { return m.cluster.Peers[name] == Silent }

// silentOrOverdue anticipates suspicion: an isolated node suspects its peers one after another.
func (m *Machine) silentOrOverdue(name string) bool {
	return m.silent(name) || m.before(m.overdueUntil[name])
}

func (m *Machine) inMinority(missing func(string) bool) bool {
	return 2*len(slices.DeleteFunc(slices.Clone(m.cluster.Members), missing)) < len(m.cluster.Members)
}

func (m *Machine) mayStart(a *address) bool { return m.cluster.Quorate || a.plan.NoQuorum == "ignore" }

// successors lists the nodes that would take an address over, the preferred one first.
func (m *Machine) successors(a *address) []string {
	if a.plan.Unmanaged || a.plan.Owner == "" {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(a.plan.Eligible), func(name string) bool {
		return name == a.plan.Owner || name != m.cfg.Self && m.cluster.Peers[name] == NoDaemon || a.peers[name].State == Unable
	})
}

// claimReason says why this node takes an address over now, or is empty.
func (m *Machine) claimReason(a *address) string {
	owner := a.plan.Owner
	if !m.silent(owner) && a.peers[owner].State != Isolated {
		return ""
	}
	if a.added || m.before(a.unableUntil) || !m.mayStart(a) || m.cluster.Leaving ||
		a.findPeer(func(p peerState) bool { return p.claims() || p.State == Owning }) != "" {
		return ""
	}
	successors := m.successors(a)
	rank := slices.IndexFunc(successors, func(name string) bool { return !m.silent(name) })
	switch {
	case rank < 0 || successors[rank] != m.cfg.Self:
		return ""
	case rank > 0 && !a.claimantLost && m.inMinority(m.silentOrOverdue):
		return "" // if the whole network stalls, only the first successor acts
	case m.silent(owner):
		return owner + " is not responding"
	}
	return owner + " has lost contact with the majority"
}

func (m *Machine) reviewClaim(a *address) {
	c, owner := a.claim, a.plan.Owner
	settled := m.isMember(owner) && owner != m.cfg.Self && a.peers[owner].State != Isolated && !slices.ContainsFunc(m.cluster.Members, m.silent)
	if m.lasted(settled, &c.offerAt, offerAfter) || m.inMinority(m.silent) {
		c.offering = true
	}
	if reason := m.releaseReason(a); reason != "" {
		a.claim = nil
		m.report(a, "releases", reason)
	}
}

// lasted reports whether a condition has held for a period without interruption.
func (m *Machine) lasted(holds bool, deadline *time.Duration, period time.Duration) bool {
	if !holds {
		*deadline = 0
		return false
	}
	*deadline = cmp.Or(*deadline, m.now+period)
	return !m.before(*deadline)
}

// releaseReason says why this node's claim ends now, or is empty.
func (m *Machine) releaseReason(a *address) string {
	switch winner := a.findPeer(func(p peerState) bool { return m.outranks(p, a.claim) }); {
	case winner != "":
		return winner + " holds the address"
	case m.cluster.Leaving:
		return "the node is shutting down"
	case a.optedIn() && !slices.Equal(a.plan.Call.Params, a.call.Params):
		return "its parameters have changed"
	case m.before(a.claim.graceUntil):
		return ""
	case !m.mayStart(a) && a.plan.NoQuorum != "freeze":
		return "the partition has no quorum"
	case a.plan.Unmanaged:
		return ""
	case !slices.Contains(a.plan.Eligible, m.cfg.Self):
		return "it is no longer allowed on this node"
	case m.lasted(a.plan.Owner == "", &a.claim.abandonAt, abandonAfter):
		return "the scheduler has not started it"
	}
	return ""
}

// outranks reports whether a peer has the better right to an address. Between two claims only
// what never changes counts; otherwise both might give way at once.
func (m *Machine) outranks(p peerState, c *claim) bool {
	if p.State == Owning {
		return p.Term >= c.term // otherwise it has not seen the claim yet
	}
	return p.claims() && (p.Term > c.term || p.Term == c.term && p.From < m.cfg.Self)
}

func (m *Machine) reviewOwnership(a *address) {
	if m.isolated(a) {
		a.isolatedUntil = m.now + isolationLinger
	}
	claimant := a.findPeer(func(p peerState) bool { return p.State == Claiming && p.Replaces == m.cfg.Self })
	yielding := claimant != "" || m.before(a.isolatedUntil) || a.yielding && !m.mayStart(a)
	switch {
	case yielding == a.yielding:
	case claimant != "":
		m.report(a, "releases", claimant+" has taken it over")
	case yielding:
		m.report(a, "releases", "this node has lost contact with the majority")
	default:
		m.report(a, "takes back", "the cluster still assigns it to this node")
	}
	a.yielding = yielding
}

// isolated reports whether the owner has lost the majority together with its first successor,
// which then takes over whichever side is at fault. One that fell silent earlier is probably dead.
func (m *Machine) isolated(a *address) bool {
	if a.plan.Owner != m.cfg.Self || !m.inMinority(m.silent) {
		return false
	}
	successors := m.successors(a)
	return len(successors) > 0 && m.silent(successors[0]) && !slices.ContainsFunc(m.cluster.Members, func(name string) bool {
		return m.silent(name) && m.silentSince[name] > m.silentSince[successors[0]]+isolationSpread
	})
}

// updateMark asks the scheduler to confirm a claim, unless that might disturb other resources
// after a mere stall. The mark stays while the address does, in case a lost owner returns with it.
func (m *Machine) updateMark(a *address) {
	term := 0
	switch c := a.claim; {
	case a.owned:
		term = a.mark
	case c != nil && (!m.isMember(a.plan.Owner) || a.plan.Owner == m.cfg.Self || !c.offering && !a.plan.Disruptive):
		term = cmp.Or(c.term, a.mark)
	}
	if term != a.mark {
		a.mark = term
		m.emit(Mark{a.id, term})
	}
}
