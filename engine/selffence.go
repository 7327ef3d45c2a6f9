package engine

import (
	"encoding/json"
	"fmt"
	"time"

	"mainstay/cib"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/engine/internal/message"
	"mainstay/engine/internal/selffence"
	"mainstay/fence"
	"mainstay/protocol"
)

// ArmingFile holds each node's latest report of its watchdog and SBD watcher.
const ArmingFile = "arming.json"

// Kinds of alarms that follow from the reports.
const (
	UnarmedAlarm = selffence.UnarmedAlarm
	SBDDiskAlarm = selffence.SBDDiskAlarm
)

type (
	// WatchdogArmed is an input: the stonith-watchdog-timeout that this node's watchdog now
	// satisfies, 0 if none.
	// Extension is the one that it was armed with, Timeout the one that the device accepted.
	WatchdogArmed struct{ For, Extension, Timeout time.Duration }
	// SBDDisks is an input: the identities of the SBD disks that this node uses.
	SBDDisks fence.DiskIDs
	// SBDState is an input: the state of this node's SBD watcher.
	SBDState struct {
		Unwatched bool
		LostDisks string
	}
)

func (WatchdogArmed) input() {}
func (SBDDisks) input()      {}
func (SBDState) input()      {}

// ArmingRecord is a report, with the ring in which it was delivered and its place among the node's reports.
type ArmingRecord struct {
	Arming    fence.Arming
	Ring, Seq uint64
}

// DecodeArming reads ArmingFile.
func DecodeArming(file []byte) (map[string]ArmingRecord, error) {
	var out map[string]ArmingRecord
	if len(file) == 0 {
		return nil, nil
	}
	if err := json.Unmarshal(file, &out); err != nil {
		return nil, fmt.Errorf("watchdog and SBD reports: %w", err)
	}
	return out, nil
}

// Watchdog is what the host must do with its watchdog device.
type Watchdog struct {
	Timeout    time.Duration // from the last feeding to the reset; 0: no watchdog is wanted
	Pretimeout time.Duration
	Live       bool // it may be fed
	Stakes     bool // other nodes may recover this node's resources once it is not
	Overdue    bool // an earlier daemon stopped feeding it too long ago: the host must be reset now
	Inherited  bool // though not Live, it may be fed, because that daemon had put off the reset further
	Err        error
}

func newSelfFence(cfg Config, f cluster.Facts) *selffence.Machine {
	return selffence.New(selffence.Config{HasWatchdog: cfg.Watchdog, SBDTimeout: cfg.SBDTimeout, UsesDisks: cfg.DiskTime > 0, NoSBD: cfg.NoSBD,
		SameBoot: cfg.SameBoot, Abandoned: cfg.Abandoned, AbandonedSince: cfg.AbandonedSince, Expiry: cfg.WatchdogExpiry,
		Reports: convertReports[message.ArmingRecord](cfg.Arming)}, f, fence.FromCIB(cfg.Saved))
}

type armingRecord interface {
	ArmingRecord | message.ArmingRecord
}

// convertReports copies reports between the exported type and that of the messages. nil stays nil.
func convertReports[To, From armingRecord](from map[string]From) map[string]To {
	if from == nil {
		return nil
	}
	to := make(map[string]To, len(from))
	for node, r := range from {
		to[node] = To(r)
	}
	return to
}

func storeReports(x effect.StoreReports) Write {
	text, err := json.Marshal(x.Reports)
	if err != nil {
		panic("engine: cannot encode the watchdog and SBD reports: " + err.Error())
	}
	w := Write{Name: ArmingFile, Data: text}
	if x.Await {
		w.Tag = ofArming
	}
	return w
}

// WatchdogAsked returns how long the other nodes wait for this node's watchdog. It is negative if only
// the configuration file asks for one, and 0 if nothing does.
func (e *Engine) WatchdogAsked() time.Duration { return e.selfFence.Requested(e.cfg.Conf) }

// Watchdog returns what the host must do with its watchdog at a monotonic time.
func (e *Engine) Watchdog(now time.Duration) Watchdog {
	return Watchdog(e.selfFence.Watchdog(e.facts(), now))
}

// WatchdogExtension is the stall that the watchdog is to outlast.
func (e *Engine) WatchdogExtension() time.Duration { return e.selfFence.Extension(e.facts()) }

// CheckWatchdog returns the reason why this host cannot provide the required watchdog, or nil.
func (e *Engine) CheckWatchdog() error { return e.selfFence.Check(e.facts()) }

// QuorumInDoubt reports whether others may have formed a quorate membership while this node waits
// out the stall tolerance.
func (e *Engine) QuorumInDoubt(now time.Duration) bool {
	return e.selfFence.QuorumInDoubt(e.facts(), now, e.peers.Suspects(e.view))
}

// RemoteTolerance is the stall tolerance of the connections to remote nodes.
func (e *Engine) RemoteTolerance() time.Duration { return e.selfFence.RemoteTolerance(e.facts()) }

// configureFencing passes the fencing setup of a CIB to both machines that depend on it.
func (e *Engine) configureFencing(root *cib.Elem) {
	f := e.facts()
	setup, effects := e.selfFence.Configure(f, readFencingSetup(root, f.Caps))
	e.apply(effects)
	e.fenceIn(setup)
}

// readFencingSetup reads the fencing configuration in the way that all members can.
func readFencingSetup(root *cib.Elem, caps protocol.Capabilities) fence.Setup {
	switch {
	case !caps.ResolvedOptions:
		return fence.FromCIBLegacy(root)
	case !caps.AllDevices:
		return fence.FromCIB(root).ForOlderMembers()
	}
	return fence.FromCIB(root)
}

// Without this, no lease would be renewed.
var _ selffence.Contact = builtInRing{}

// reviewSelfFencing ends every step.
func (e *Engine) reviewSelfFencing() {
	f := e.facts()
	contact, _ := e.ring.(selffence.Contact)
	e.selfFence.Observe(f, contact)
	e.apply(e.selfFence.Review(f, e.fence))
}
