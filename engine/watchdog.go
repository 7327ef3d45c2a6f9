package engine

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/conf"
	"mainstay/fence"
	"mainstay/replica"
)

// Watchdog is what the node wants of its machine's watchdog.
type Watchdog struct {
	Timeout    time.Duration // without food until the reset; 0: none is wanted
	Pretimeout time.Duration
	Live       bool // it may be fed
	Stakes     bool // others may take over what runs here once it is not
	Overdue    bool // an earlier daemon should not have left it for so long: the machine must be reset now
	Err        error
}

// lifeline decides whether the watchdog is fed.
//
// Let W be stonith-watchdog-timeout, T the stall tolerance, and S = token + consensus. The base
// timeout d satisfies 2d + S ≤ W whatever T is, so no tolerance keeps a node from starting.
// A configured W that leaves no room for d is raised by S (see termsIn).
//
// Without a tolerance, the others wait W after excluding a node. At worst its daemon stood still
// for just under d, needs S to notice the exclusion, and is reset d later.
//
// With one, the device's timeout is d + T, which outlasts a stall, and it is fed for at most S
// after the last renewal of the lease. A device with a shorter timeout is fed that much longer.
// The renewal precedes the exclusion, so the reset follows that within S + d + T. A daemon that
// starts in between arms the device for d once more. The others therefore wait W + T.
//
// A node extends its timeout only after its report of T (fence.Arming.Extension) was delivered,
// and reports less only after it has shortened the timeout.
type lifeline struct {
	watchdogTerms
	stakes    bool          // this node had quorum, so it may run something
	seeking   time.Duration // since when it looks for a view, 0: it has one
	abandoned bool          // an earlier daemon left the watchdog
	since     time.Duration // …at the latest then
	armed     WatchdogArmed
	announced time.Duration // W as of the last rely

	mixedSince time.Duration // when a member that ignores extensions joined, 0: there is none
	olderSince time.Duration // likewise for one that predates confirmFeature
}

// watchdogTerms are what the configuration says about watchdog fencing.
type watchdogTerms struct {
	cluster   time.Duration // W in effect; 0: no watchdog fencing
	patience  time.Duration // W, or 0 if the others do not count on a reset of this node
	raised    time.Duration // by which W exceeds the configured value
	automatic bool          // the configured value is negative
}

// usualWatchdog is the timeout where only the configuration file asks for a watchdog.
const usualWatchdog = 6 * time.Second

func newLifeline(cfg Config) lifeline {
	return lifeline{watchdogTerms: termsIn(fence.FromCIB(cfg.Saved), &cfg), stakes: cfg.Abandoned, abandoned: cfg.Abandoned, since: cfg.AbandonedSince}
}

// termsIn reads the terms. Pacemaker's W need not cover the time to notice the loss of quorum, so
// vendors combine it with long token timeouts. Older releases refuse to run with such a W, and
// therefore cannot disagree with the raised one.
func termsIn(s fence.Setup, cfg *Config) watchdogTerms {
	if !s.Enabled || s.Watchdog == 0 {
		return watchdogTerms{}
	}
	t := watchdogTerms{automatic: s.WatchdogAuto}
	if slack := cfg.Conf.Totem.Token + consensusIn(cfg.Conf); s.Watchdog < slack+2*time.Second && s.Watchdog >= 2*time.Second {
		t.raised = slack
	}
	t.cluster = s.Watchdog + t.raised
	if self, _ := cfg.Conf.Node(cfg.Self); s.NeedsWatchdog(self.Name) {
		t.patience = t.cluster
	}
	return t
}

// checkWatchdogTerms refuses a change of the configuration that this node could not follow.
func (e *Engine) checkWatchdogTerms(s fence.Setup) error {
	t, l := termsIn(s, &e.cfg), &e.lifeline
	if t.cluster != l.cluster && t.raised > 0 && !e.replica.Capabilities().WatchdogReceipts {
		_, err := e.watchdogTimeout(s.Watchdog)
		return fmt.Errorf("%w; raise it, or upgrade all nodes first", err)
	}
	if t.patience == l.patience {
		return nil
	}
	return e.checkPatience(t.patience)
}

// WatchdogAsked tells whether a watchdog is wanted: how long the others wait for it,
// negative if only the configuration file asks, 0 if nobody does.
func (e *Engine) WatchdogAsked() time.Duration {
	if e.lifeline.patience == 0 && e.cfg.Conf.Watchdog.Asked() {
		return -1
	}
	return e.lifeline.patience
}

// Watchdog tells what the node wants of its watchdog at a monotonic time.
func (e *Engine) Watchdog(now time.Duration) Watchdog {
	l, c := &e.lifeline, e.cfg.Conf.Watchdog
	w := Watchdog{Pretimeout: c.Pretimeout, Stakes: l.stakes}
	switch {
	case l.patience > 0:
		w.Timeout, w.Err = e.watchdogTimeout(l.patience)
	case c.Asked():
		if w.Timeout = c.Timeout; w.Timeout == 0 {
			w.Timeout = usualWatchdog
		}
	default:
		return Watchdog{}
	}
	if c.Timeout == 0 {
		w.Timeout += e.WatchdogExtension().Truncate(time.Second)
		if l.patience > 0 && !l.stakes && !e.cfg.SameBoot { // it is fed regardless of quorum, so nobody can rely on it yet
			w.Timeout = max(w.Timeout, e.cfg.SBDTimeout)
		}
	}
	w.Live = l.patience == 0 || !l.stakes || e.entitled(now) // without patience it guards against a stuck daemon only
	w.Overdue = l.abandoned && !w.Live && now-l.since > w.Timeout
	return w
}

// WatchdogExtension is the stall that the watchdog is to outlast.
func (e *Engine) WatchdogExtension() time.Duration {
	switch l := &e.lifeline; {
	case e.WatchdogAsked() == 0:
		return 0
	case l.patience == 0:
		return e.StallTolerance()
	case !e.replica.Synced() || !e.entitled(e.now.Mono): // to set the timeout is to feed the device
		return l.armed.Extension
	}
	return max(min(e.StallTolerance(), e.armingOf(e.name).Extension), e.confirmedExtension())
}

// extensionToReport covers both the extension in use and the one that is wanted.
func (e *Engine) extensionToReport() time.Duration {
	if e.lifeline.patience == 0 {
		return 0
	}
	return max(e.StallTolerance(), e.waitFor(e.lifeline.armed.Extension), e.sbdWait())
}

// extensionLeft is how long the DC defers planning after an older release has joined. That member
// would not wait for the extension of a node that is out of reach and cannot give it up.
func (e *Engine) extensionLeft() time.Duration {
	l := &e.lifeline
	if l.cluster == 0 || l.olderSince == 0 {
		return 0
	}
	absent := func(name string) bool {
		n, isMember := e.cfg.Conf.ByName(name)
		return !isMember || e.facts().IsLost(n.ID)
	}
	var left, longest time.Duration
	if !e.replica.Capabilities().Lease {
		left = max(l.olderSince+e.longestConfirmed(absent)-e.now.Mono, 0)
	}
	if l.mixedSince == 0 {
		return left
	}
	for name, r := range e.arming.last { //order: a maximum
		if absent(name) {
			longest = max(longest, r.Arming.Extension)
		}
	}
	return max(l.mixedSince+longest-e.now.Mono, left) + l.raised
}

// entitled tells whether the watchdog, if fed now, still resets this node before others take over.
func (e *Engine) entitled(now time.Duration) bool {
	l := &e.lifeline
	if e.hasRival() {
		return false
	}
	if !e.replica.Capabilities().Lease || e.StallTolerance() == 0 && l.armed.Extension == 0 {
		return e.votes.Quorate && !e.votes.Pending && (l.seeking == 0 || now-l.seeking <= consensusIn(e.cfg.Conf))
	}
	window := e.cfg.Conf.Totem.Token + consensusIn(e.cfg.Conf)
	if l.armed.Timeout > 0 {
		window += max(e.baseTimeout(l.patience)+l.armed.Extension-l.armed.Timeout, 0)
	}
	return (e.votes.Quorate || e.votes.Pending) && e.leaseHolds(now, window)
}

// hasRival tells whether the other of two nodes, which has quorum too, is not known to be off.
func (e *Engine) hasRival() bool {
	return e.cfg.Conf.Quorum.TwoNode && slices.ContainsFunc(e.cfg.Conf.Nodes, func(n conf.Node) bool { return e.facts().IsLost(n.ID) })
}

// baseTimeout is the longest device timeout that stonith-watchdog-timeout allows without an extension.
func (e *Engine) baseTimeout(patience time.Duration) time.Duration {
	return ((patience - e.cfg.Conf.Totem.Token - consensusIn(e.cfg.Conf)) / 2).Truncate(time.Second)
}

func consensusIn(c *conf.Config) time.Duration {
	if c.Totem.Consensus > 0 {
		return c.Totem.Consensus
	}
	return c.Totem.Token * 6 / 5 // ring.Config.Consensus
}

// watchdogTimeout is the timeout that stonith-watchdog-timeout allows.
func (e *Engine) watchdogTimeout(patience time.Duration) (time.Duration, error) {
	slack := e.cfg.Conf.Totem.Token + consensusIn(e.cfg.Conf)
	t := e.baseTimeout(patience)
	set := e.cfg.Conf.Watchdog.Timeout
	switch {
	case t < time.Second:
		return 0, fmt.Errorf("stonith-watchdog-timeout of %v is too short: with a token timeout of %v, a node needs at least %v to be reliably reset",
			patience, e.cfg.Conf.Totem.Token, slack+2*time.Second)
	case set > t:
		return 0, fmt.Errorf("watchdog_timeout of %v is too long for a stonith-watchdog-timeout of %v: reduce it to %v or less, or set stonith-watchdog-timeout to %v",
			set, patience, t, 2*set+slack)
	case set > 0:
		t = set
	}
	return t, nil
}

// errNoWatchdog is why a node cannot be part of a cluster that counts on watchdogs.
var errNoWatchdog = errors.New("stonith-watchdog-timeout is set, but this node has no watchdog device, so other nodes would wrongly assume that it was reset when they lose contact; load the watchdog driver (modprobe softdog if there is no hardware watchdog), or set watchdog_device in the resources section")

// errDisks is why a node that is fenced by disk has no watchdog of its own to offer.
var errDisks = errors.New("stonith-watchdog-timeout cannot be used with disk-based SBD (SBD_DEVICE), where disk access controls the watchdog; unset stonith-watchdog-timeout or set it to 0, and configure a stonith:fence_sbd or stonith:external/sbd fence device")

// CheckWatchdog tells why this machine cannot do what is asked of its watchdog.
func (e *Engine) CheckWatchdog() error { return e.checkPatience(e.lifeline.patience) }

func (e *Engine) checkPatience(patience time.Duration) error {
	if patience == 0 {
		return nil
	}
	if e.cfg.DiskTime > 0 {
		return errDisks
	}
	if !e.cfg.Watchdog {
		return errNoWatchdog
	}
	_, err := e.watchdogTimeout(patience)
	return err
}

// watchSelf keeps up what the watchdog is fed by; it follows every step.
func (e *Engine) watchSelf() {
	l := &e.lifeline
	switch {
	case e.ring.Operational():
		l.seeking = 0
	case l.seeking == 0:
		l.seeking = e.now.Mono
	}
	if l.patience > 0 || e.cfg.DiskTime > 0 {
		e.renewLease()
	}
	if l.patience > 0 && e.votes.Quorate && !e.hasRival() {
		l.stakes, l.abandoned = true, l.abandoned && !e.entitled(e.now.Mono)
	}
}

// rely takes over what the cluster's configuration says of watchdogs, and returns the setup with
// the wait that the fencer must use.
func (e *Engine) rely(s fence.Setup) fence.Setup {
	l := &e.lifeline
	l.watchdogTerms = termsIn(s, &e.cfg)
	if l.raised > 0 && l.cluster != l.announced {
		e.note(Warning, fmt.Sprintf("stonith-watchdog-timeout of %v does not cover the token and consensus timeouts; waiting %v instead", s.Watchdog, l.cluster), "event", "watchdog")
	}
	l.announced = l.cluster
	e.trackOlderMembers(&l.mixedSince, e.replica.Capabilities().WatchdogExtension)
	e.trackOlderMembers(&l.olderSince, e.replica.Capabilities().WatchdogReceipts)
	if e.cfg.SBDTimeout > 0 {
		e.armingChanged(nil)
	}
	s.Watchdog += l.raised
	return s
}

// trackOlderMembers records since when the view has had a member that predates a message version.
func (e *Engine) trackOlderMembers(since *time.Duration, capable bool) {
	if capable {
		*since = 0
	} else if *since == 0 {
		*since = e.now.Mono
	}
}

// declareWatchdog has the coordinator keep the property have-watchdog.
func (e *Engine) declareWatchdog() {
	if e.replica.Coordinator() != e.cfg.Self || !e.replica.Synced() {
		return
	}
	root := e.replica.Root()
	have := cib.StoredProperty(root, "have-watchdog", "")
	want := e.lifeline.cluster > 0
	if want == (have == "true") || !want && have == "" {
		return
	}
	value := "false"
	if want {
		value = "true"
	}
	set, id := cib.BootstrapSet, cib.BootstrapSet+"-have-watchdog"
	for s := range root.Path("configuration", "crm_config").Named("cluster_property_set") {
		for nv := range s.Named("nvpair") {
			if nv.Get("name") == "have-watchdog" {
				set, id = s.ID(), nv.ID()
			}
		}
	}
	pair := cib.New("nvpair", cib.Attr{Name: "id", Value: id}, cib.Attr{Name: "name", Value: "have-watchdog"}, cib.Attr{Name: "value", Value: value})
	elem := cib.New("crm_config").Append(cib.New("cluster_property_set", cib.Attr{Name: "id", Value: set}).Append(pair))
	e.submit(replica.Update{Edits: replica.WireEdits([]cib.Edit{{Op: cib.OpModify, Scope: "crm_config", Elem: elem}}), Client: "coordinator"})
}
