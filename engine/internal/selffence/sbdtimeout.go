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
	retryAt time.Duration           // after a failed write; 0: at once
}

const storeRetryInterval = 30 * time.Second

// isDue reports whether reports must be stored now for the receipts that are owed.
func (c *confirmation) isDue(now time.Duration) bool {
	return c.owed != nil && c.storing == nil && now >= c.retryAt
}

// supersede records that this node reports another extension.
func (c *confirmation) supersede(extension time.Duration) {
	c.changes++
	c.extension = min(c.extension, extension)
}

// needsReceipts reports whether this node asks for an extension beyond the stall tolerance.
func (m *Machine) needsReceipts() bool { return m.cfg.SBDTimeout > 0 || m.terms.raceTime > 0 }

// obeysSBDTimeout is false if watchdog_timeout overrides it, or a member could not confirm it.
func (m *Machine) obeysSBDTimeout(f cluster.Facts) bool {
	return m.cfg.SBDTimeout > 0 && m.terms.fenceWait > 0 && m.noReceiptsSince == 0 && f.Conf.Watchdog.Timeout == 0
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

// confirmedExtension is sbdExtension once it is safe to use, and 0 before.
func (m *Machine) confirmedExtension(f cluster.Facts) time.Duration {
	if x := m.sbdExtension(f); waitFor(f, x) <= m.confirmation.extension {
		return x
	}
	return 0
}

// Stored takes the result of an awaited effect.StoreReports, and sends the receipts.
func (m *Machine) Stored(f cluster.Facts, err error) effect.List {
	c := &m.confirmation
	receipts := c.storing
	c.storing, m.reports.changed = nil, true
	if err != nil {
		c.owed, c.retryAt = append(receipts, c.owed...), f.Now+storeRetryInterval
		return effect.List{effect.NewLog(effect.Warning,
			"cannot store the watchdog reports; nodes cannot use SBD_WATCHDOG_TIMEOUT or outlast a slow fencing race",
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
