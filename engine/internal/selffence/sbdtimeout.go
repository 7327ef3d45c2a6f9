package selffence

import (
	"slices"
	"time"

	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/engine/internal/message"
	"mainstay/fence"
	"mainstay/member"
)

// SBD_WATCHDOG_TIMEOUT is a setting of one node, and nodes may differ in it. It never changes the
// base timeout, with which a restarted daemon arms the device before it can reach any peer. It only
// asks for a longer extension, which the members must confirm.

// confirmation tracks the receipts that this node owes and those that it has received.
type confirmation struct {
	changes   uint64                                  // of this node's reported extension
	receipts  map[member.NodeID]message.ArmingReceipt // for this node's reports
	extension time.Duration                           // that all members have confirmed

	owed    []message.ArmingReceipt // for reports that are not being stored yet
	storing []message.ArmingReceipt // for those that are; nil: no write is in progress
}

// supersede records that this node reports another extension.
func (c *confirmation) supersede(extension time.Duration) {
	c.changes++
	c.extension = min(c.extension, extension)
}

// needsReceipts reports whether this node asks for an extension beyond the stall tolerance.
func (m *Machine) needsReceipts() bool { return m.cfg.SBDTimeout > 0 || m.terms.raceTime > 0 }

// mayExtend is false if watchdog_timeout overrides such an extension, or a member could not confirm it.
func (m *Machine) mayExtend(f cluster.Facts) bool {
	return m.terms.fenceWait > 0 && m.noReceiptsSince == 0 && f.Conf.Watchdog.Timeout == 0
}

func (m *Machine) obeysSBDTimeout(f cluster.Facts) bool {
	return m.cfg.SBDTimeout > 0 && m.mayExtend(f)
}

// sbdExtension is the extension with which the device's timeout reaches SBD_WATCHDOG_TIMEOUT.
func (m *Machine) sbdExtension(f cluster.Facts) time.Duration {
	if !m.obeysSBDTimeout(f) {
		return 0
	}
	return max(m.cfg.SBDTimeout-baseTimeout(f, m.terms.fenceWait), 0)
}

// sbdWait is how much longer the others are to wait because of SBD_WATCHDOG_TIMEOUT. With a
// negative stonith-watchdog-timeout, they wait at least twice that timeout in total.
func (m *Machine) sbdWait(f cluster.Facts) time.Duration {
	wait := waitFor(f, m.sbdExtension(f))
	if m.terms.automatic && m.obeysSBDTimeout(f) {
		wait = max(wait, 2*m.cfg.SBDTimeout-m.terms.fenceWait)
	}
	return wait
}

// confirmedExtension is the longer of sbdExtension and raceExtension, as far as each is safe to use.
func (m *Machine) confirmedExtension(f cluster.Facts) (longest time.Duration) {
	for _, x := range [...]time.Duration{m.sbdExtension(f), m.raceExtension(f)} {
		if waitFor(f, x) <= m.confirmation.extension {
			longest = max(longest, x)
		}
	}
	return longest
}

// Stored takes the result of an awaited effect.StoreReports, and sends the receipts.
func (m *Machine) Stored(err error) effect.List {
	receipts := m.confirmation.storing
	m.confirmation.storing, m.reports.changed = nil, true
	if err != nil {
		return effect.List{effect.NewLog(effect.Warning,
			"cannot store the watchdog reports; nodes cannot lengthen their watchdog timeouts",
			"event", "watchdog", "error", err)}
	}
	return effect.List{effect.Multicast{Message: message.Message{Receipts: receipts, Remember: &fence.Remember{}}}}
}

// countReceipts confirms this node's latest report when the last member has stored it.
func (m *Machine) countReceipts(f cluster.Facts, from member.NodeID, receipts []message.ArmingReceipt) {
	if receipts == nil {
		return
	}
	c, record := &m.confirmation, m.reports.latest[f.Name]
	wanted := message.ArmingReceipt{Node: f.Name, Ring: record.Ring, Seq: record.Seq}
	if !slices.Contains(receipts, wanted) {
		return
	}
	if c.receipts == nil {
		c.receipts = map[member.NodeID]message.ArmingReceipt{}
	}
	c.receipts[from] = wanted
	missing := func(id member.NodeID) bool { return c.receipts[id] != wanted }
	if record.Arming == m.reports.own && !slices.ContainsFunc(f.View.Members, missing) && overlapsEveryQuorum(f) {
		c.extension = record.Arming.Extension
	}
}

// overlapsEveryQuorum reports whether any later quorate partition includes a present member.
func overlapsEveryQuorum(f cluster.Facts) bool {
	q := &f.Conf.Quorum
	byMajority := q.Device == nil && !q.TwoNode && !q.AutoTieBreaker && !q.LastManStanding && !q.AllowDownscale
	return len(f.View.Members) >= len(f.Conf.Nodes) || byMajority && f.Votes.Quorate
}
