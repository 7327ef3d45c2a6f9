package engine

import (
	"slices"
	"time"

	"mainstay/engine/internal/message"
	"mainstay/fence"
	"mainstay/member"
)

// SBD_WATCHDOG_TIMEOUT is a setting of one node, and nodes may differ in it. It never changes the
// base timeout, with which a restarted daemon arms the device before it can talk to anybody. It
// only asks for a longer extension (see lifeline). Unlike the stall tolerance, the others cannot
// assume that extension, so the node uses it only after every member has confirmed that the report
// is on its disk, in a membership that overlaps every later quorum.

// confirmation tracks the receipts that this node owes and those that it has received.
type confirmation struct {
	requests  uint64                                  // changes of this node's reported extension
	receipts  map[member.NodeID]message.ArmingReceipt // for this node's reports
	extension time.Duration                           // that all members have confirmed

	owed    []message.ArmingReceipt // for reports that are not being written yet
	writing []message.ArmingReceipt // for those that are; nil: no write is in progress
}

// sbdExtension is the extension with which the device's timeout reaches SBD_WATCHDOG_TIMEOUT.
func (e *Engine) sbdExtension() time.Duration {
	if !e.obeysSBDTimeout() {
		return 0
	}
	return max(e.cfg.SBDTimeout-e.baseTimeout(e.lifeline.patience), 0)
}

// obeysSBDTimeout is false if watchdog_timeout overrides it, or a member could not confirm it.
func (e *Engine) obeysSBDTimeout() bool {
	l := &e.lifeline
	return e.cfg.SBDTimeout > 0 && l.patience > 0 && l.olderSince == 0 && e.cfg.Conf.Watchdog.Timeout == 0
}

// waitFor is how much longer the others must wait for a watchdog with an extension. Corosync
// grants no lease, so the device's timeout counts twice there, as the base timeout does.
func (e *Engine) waitFor(extension time.Duration) time.Duration {
	if !e.replica.Capabilities().Lease {
		return 2 * extension
	}
	return extension
}

// sbdWait is how much longer the others are to wait because of SBD_WATCHDOG_TIMEOUT. With a
// negative stonith-watchdog-timeout, they wait at least twice that timeout in total.
func (e *Engine) sbdWait() time.Duration {
	wait := e.waitFor(e.sbdExtension())
	if e.lifeline.automatic && e.obeysSBDTimeout() {
		wait = max(wait, 2*e.cfg.SBDTimeout-e.lifeline.patience)
	}
	return wait
}

// confirmedExtension is sbdExtension once it is safe to use.
func (e *Engine) confirmedExtension() time.Duration {
	if x := e.sbdExtension(); e.waitFor(x) <= e.arming.confirmation.extension {
		return x
	}
	return 0
}

// requestConfirmation numbers a report whose extension exceeds what the others assume anyway.
func (e *Engine) requestConfirmation(a *fence.Arming) {
	c := &e.arming.confirmation
	if a.Extension != e.arming.own.Extension {
		c.requests++
		c.extension = min(c.extension, a.Extension)
	}
	if a.Confirm = 0; e.cfg.SBDTimeout > 0 && a.Extension > e.StallTolerance() {
		a.Confirm = c.requests + 1
	}
}

// storeOwedReports writes the reports that await a receipt.
func (e *Engine) storeOwedReports() {
	if c := &e.arming.confirmation; c.owed != nil && c.writing == nil {
		c.owed, c.writing = nil, c.owed
		e.writeArming(ofArming)
	}
}

// sendReceipts follows that write. Without a receipt, a node keeps its shorter timeout.
func (e *Engine) sendReceipts(err error) {
	c := &e.arming.confirmation
	stored := c.writing
	c.writing, e.arming.stale = nil, true
	if err != nil {
		e.note(Warning, "cannot store the watchdog reports; nodes keep a watchdog timeout shorter than SBD_WATCHDOG_TIMEOUT", "event", "watchdog", "error", err)
		return
	}
	e.multicast(message.Message{Receipts: stored, Remember: &fence.Remember{}})
}

// countReceipts confirms this node's latest report when the last member has stored it.
func (e *Engine) countReceipts(from member.NodeID, receipts []message.ArmingReceipt) {
	if receipts == nil {
		return
	}
	c, last := &e.arming.confirmation, e.arming.last[e.name]
	latest := message.ArmingReceipt{Node: e.name, Ring: last.Ring, Seq: last.Seq}
	if !slices.Contains(receipts, latest) {
		return
	}
	if c.receipts == nil {
		c.receipts = map[member.NodeID]message.ArmingReceipt{}
	}
	c.receipts[from] = latest
	missing := func(id member.NodeID) bool { return c.receipts[id] != latest }
	if last.Arming == e.arming.own && !slices.ContainsFunc(e.view.Members, missing) && e.overlapsEveryQuorum() {
		c.extension = last.Arming.Extension
	}
}

// overlapsEveryQuorum reports whether any later quorate partition includes a present member.
func (e *Engine) overlapsEveryQuorum() bool {
	q := &e.cfg.Conf.Quorum
	byMajority := q.Device == nil && !q.TwoNode && !q.AutoTieBreaker && !q.LastManStanding && !q.AllowDownscale
	return len(e.view.Members) >= len(e.cfg.Conf.Nodes) || byMajority && e.votes.Quorate
}

// longestConfirmed is the longest extension that the nodes for which counts is true asked to have confirmed.
func (e *Engine) longestConfirmed(counts func(node string) bool) (longest time.Duration) {
	for node, r := range e.arming.last { //order: a maximum
		if r.Arming.Confirm != 0 && counts(node) {
			longest = max(longest, r.Arming.Extension)
		}
	}
	return longest
}
