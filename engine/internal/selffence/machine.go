// Package selffence decides whether this node feeds its watchdog, and how long the other nodes wait
// for that watchdog before they recover its resources.
//
// # Invariant
//
// A node that may run resources is reset before the others' wait for it ends.
//
// # States
//
//	idle ──(first quorum)──► feeding ◄──► starving ──► reset
//
// An idle node runs nothing, so it feeds the watchdog regardless of quorum. From its first quorum on,
// it feeds only while no other partition can be about to take over. Otherwise it starves the watchdog,
// which resets it unless it resumes in time. A daemon that follows one which was feeding begins so.
//
// # Timeouts
//
// Let W be stonith-watchdog-timeout, T the stall tolerance, and S the token timeout plus the
// consensus timeout. The base timeout d is the largest with 2d + S ≤ W. It does not depend on T, so
// a node can start with any tolerance. A W that leaves no room for d is raised by S; one below 2 s is refused.
//
// Without a tolerance, the device's timeout is d, and the others wait W after they exclude the node.
// At worst its daemon stalls for just under d, needs S to notice the exclusion, and is reset d later.
//
// With a tolerance, the device's timeout is d + T, so that it outlasts a stall. It is fed for at most S
// after the last renewal of a lease, and the renewal precedes the exclusion. A device that cannot be
// set so high is fed longer by the difference. The reset thus follows the exclusion within S + d + T.
// A daemon that starts in between arms the device for d once more, so the others wait W + T.
// It may find no membership within d, because the ring waits for a stalled node. Until it meets another
// node, it therefore feeds the device as long as that postpones the reset no further than its predecessor did.
//
// # Extensions
//
// Each node reports by how much the others must extend their wait (fence.Arming.Extension). It
// lengthens its timeout only after that report was delivered, and reports less only after it has
// shortened the timeout. The others assume T even without a report. A longer extension, which
// SBD_WATCHDOG_TIMEOUT or the fencing race of a pair can require, is used only after every member has
// confirmed that the report is on its disk, in a membership that overlaps every later quorum.
package selffence

import (
	"cmp"
	"fmt"
	"maps"
	"time"

	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/engine/internal/message"
	"mainstay/fence"
)

// Config describes this host, and what earlier daemons left.
type Config struct {
	HasWatchdog bool
	SBDTimeout  time.Duration // SBD_WATCHDOG_TIMEOUT; 0 if it is not set
	UsesDisks   bool          // the node is fenced through SBD disks, whose watcher owns the watchdog
	NoSBD       bool          // no process watches its SBD slot
	SameBoot    bool          // another daemon ran in this boot
	// Abandoned says that such a daemon ended while the others relied on the watchdog, at
	// AbandonedSince at the latest.
	Abandoned      bool
	AbandonedSince time.Duration
	Expiry         time.Duration                   // until when it had put off the reset; 0: unknown
	Reports        map[string]message.ArmingRecord // as last stored; nil: none
}

// Armed is how the host has armed the watchdog.
type Armed struct {
	For       time.Duration // the stonith-watchdog-timeout that it satisfies; 0: none
	Extension time.Duration
	Timeout   time.Duration // that the device accepted
}

// Machine is the self-fencing state of one node.
type Machine struct {
	cfg   Config
	terms terms
	armed Armed

	mayRunResources bool          // the node has had quorum in this boot
	abandoned       bool          // as in Config, until this daemon may feed the watchdog
	inheritedExpiry time.Duration // until when an abandoned watchdog may be kept from expiring
	formingSince    time.Duration // 0 while the provider is operational
	lease           lease
	lastSafe        time.Duration // when mayFeed last held in this daemon; 0: never
	change          waitChange

	// When a member joined that lacks a capability; 0 while all have it.
	noExtensionSince, noReceiptsSince time.Duration
	loggedWait                        time.Duration // terms.clusterWait as of the last Configure

	reports      reports
	confirmation confirmation
}

// New returns the machine of a starting daemon. setup is read from the saved CIB. The first report
// assumes that the daemon does not start unless it can arm the watchdog that the setup requires.
func New(cfg Config, f cluster.Facts, setup fence.Setup) *Machine {
	m := &Machine{cfg: cfg, terms: readTerms(f, setup), mayRunResources: cfg.Abandoned, abandoned: cfg.Abandoned}
	m.inheritWait(f)
	// An expiry within d may come from merely arming the device, which each daemon of a crash loop does.
	if cfg.Expiry > f.Now+baseTimeout(f, m.terms.fenceWait) {
		m.inheritedExpiry = cfg.Expiry
	}
	own := fence.Arming{NoWatchdog: m.terms.fenceWait == 0, WatchdogTimeout: m.terms.fenceWait, NoSBD: cfg.NoSBD}
	if m.terms.fenceWait > 0 {
		own.Extension = f.Tolerance
	}
	m.reports = reports{own: own, latest: map[string]message.ArmingRecord{}, stored: cfg.Reports, passedOn: map[string]fence.Arming{}}
	maps.Copy(m.reports.latest, cfg.Reports)
	return m
}

// Configure takes a new fencing setup or membership. It returns the setup with the wait that the
// fencer must use.
func (m *Machine) Configure(f cluster.Facts, setup fence.Setup) (fence.Setup, effect.List) {
	var out effect.List
	neededReceipts, next := m.needsReceipts(), readTerms(f, setup)
	next.fenceWait = m.admitWait(f, setup, next.fenceWait)
	m.terms, m.reports.changed = next, true
	if m.terms.raisedBy > 0 && m.terms.clusterWait != m.loggedWait {
		out.Add(effect.NewLog(effect.Warning, fmt.Sprintf("stonith-watchdog-timeout of %v does not cover the token and consensus timeouts; waiting %v instead",
			setup.Watchdog, m.terms.clusterWait), "event", "watchdog"))
	}
	m.loggedWait = m.terms.clusterWait
	m.noExtensionSince = trackAbsence(m.noExtensionSince, f.Caps.WatchdogExtension, f.Now)
	m.noReceiptsSince = trackAbsence(m.noReceiptsSince, f.Caps.WatchdogReceipts, f.Now)
	if neededReceipts || m.needsReceipts() {
		out.Add(m.UpdateReport(f)...)
	}
	setup.Watchdog += m.terms.raisedBy
	return setup, out
}

// trackAbsence returns since when a condition has been false, or 0 if it holds.
func trackAbsence(since time.Duration, holds bool, now time.Duration) time.Duration {
	if holds {
		return 0
	}
	return cmp.Or(since, now)
}

// Observe must follow every step of the engine. contact is nil unless the provider grants leases.
func (m *Machine) Observe(f cluster.Facts, contact Contact) {
	m.formingSince = trackAbsence(m.formingSince, f.Operational, f.Now)
	if m.abandoned && len(f.View.Members) > 1 { // this daemon's report may shorten the others' wait
		m.inheritedExpiry = min(m.inheritedExpiry, f.Now+baseTimeout(f, m.terms.fenceWait))
	}
	if contact != nil && m.ResetsWithoutQuorum() && f.Votes.Quorate && !m.hasRival(f) {
		m.lease.observe(f, contact)
	}
	if m.terms.fenceWait > 0 && f.Votes.Quorate && !m.hasRival(f) {
		m.mayRunResources = true
		if m.mayFeed(f, f.Now) {
			m.abandoned, m.lastSafe = false, f.Now
			m.adoptWait(f)
		}
	}
}

// InUse reports whether the cluster fences by watchdog.
func (m *Machine) InUse() bool { return m.terms.clusterWait > 0 }

// ResetsWithoutQuorum reports whether the loss of quorum can reset this node.
func (m *Machine) ResetsWithoutQuorum() bool { return m.terms.fenceWait > 0 || m.cfg.UsesDisks }
