package fence

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"mainstay/member"
)

// Fencing by watchdog or SBD only waits: nothing confirms that the target went down. The wait
// proves something only if the target had armed the mechanism, so every node reports that.

// Arming is a node's report on its ability to fence itself. The zero value raises no objection.
// It stands for older releases, which do not report, and for nodes that never joined.
type Arming struct {
	NoWatchdog bool `json:",omitempty"`
	// WatchdogTimeout is the stonith-watchdog-timeout for which a member armed its watchdog.
	WatchdogTimeout time.Duration `json:",omitempty"`
	NoSBD           bool          `json:",omitempty"` // no process watches its slot
	LostDisks       string        `json:",omitempty"` // SBD disks that it cannot read
	Disks           DiskIDs       `json:",omitzero"`
	// Extension is how much later than stonith-watchdog-timeout its watchdog may reset it,
	// because it waits out stalls.
	Extension time.Duration `json:",omitempty"`
	// Confirm, if not 0, asks the members for a receipt. It changes with Extension.
	Confirm uint64 `json:",omitempty"`
	// Disarm, if not 0, identifies a remote node's request to disarm its watchdog although it runs
	// resources. NoWatchdog is set with it.
	Disarm uint64 `json:",omitempty"`
}

// NeedsWatchdog reports whether watchdog fencing, if enabled, may be used for a member. The host
// list of a fence_watchdog device exempts the nodes that it leaves out.
func (s Setup) NeedsWatchdog(node string) bool {
	limited := false
	for _, d := range s.Devices {
		if d.isWatchdog() && (d.ruled || d.mayFence(node)) {
			return true
		}
		limited = limited || d.isWatchdog()
	}
	p := planner{setup: &s, req: &Request{Target: node}, target: s.node(node)}
	return !limited || slices.ContainsFunc(p.topology(), func(l Level) bool { return slices.Contains(l.Devices, watchdogDevice) })
}

// PrefersDevice reports whether a member would try a device that can fence the running target, before
// it waits for the target's watchdog.
func (s Setup) PrefersDevice(by member.NodeID, target string) bool {
	s.source = nil
	unusable := func(x step) bool { return len(x.run) == 0 || x.device.isOneOf("kdump") }
	for _, level := range (&Machine{setup: s}).plan(&Request{Target: target, Action: "off"}, []member.NodeID{by}) {
		if !slices.ContainsFunc(level, unusable) {
			return !slices.ContainsFunc(level, func(x step) bool { return x.watchdog })
		}
	}
	return false
}

// extension is how much longer than its limit a step has to wait for the target's watchdog.
func (m *Machine) extension(s step, target string) time.Duration {
	if !s.watchdog || m.cfg.Arming == nil {
		return 0
	}
	return m.cfg.Arming(target).Extension
}

// unarmed says why a step would not fence a node, or "".
func (m *Machine) unarmed(s step, target string) string {
	if s.watchdog && cutsOff(s.action) && m.cfg.CheckWatchdogWait != nil {
		if err := m.cfg.CheckWatchdogWait(target); err != nil {
			return err.Error()
		}
	}
	if m.cfg.Arming == nil || !cutsOff(s.action) {
		return ""
	}
	switch a := m.cfg.Arming(target); {
	case s.watchdog && a.NoWatchdog:
		return target + " has not armed a watchdog"
	case s.watchdog && a.WatchdogTimeout > s.limit:
		return fmt.Sprintf("%s armed its watchdog for a stonith-watchdog-timeout that was %v longer than the current one", target, a.WatchdogTimeout-s.limit)
	case s.device.writesDisks() && a.NoSBD:
		return target + " is not monitoring its SBD slot"
	}
	return ""
}

// unguarded says why a step would not fence a node whose daemon is stopped, or "".
func unguarded(s step, r *Request) string {
	if r.Unguarded && cutsOff(s.action) && (s.watchdog || s.device.writesDisks()) {
		return r.Target + " cannot reset itself while its daemon is stopped: power it off, and confirm the fencing"
	}
	return ""
}

// UsesSelfFencing reports whether the cluster fences by watchdog or SBD.
func (m *Machine) UsesSelfFencing() bool { return m.setup.UsesSelfFencing() }

// UsesSelfFencing reports whether the setup fences by watchdog or SBD.
func (s Setup) UsesSelfFencing() bool {
	return s.Watchdog > 0 || slices.ContainsFunc(s.Devices, func(d Device) bool { return d.writesDisks() })
}

// Unarmed says why one of the configured ways to fence a node would be refused, or "".
func (m *Machine) Unarmed(target string, wall int64) string {
	if !m.setup.Enabled || !m.UsesSelfFencing() {
		return ""
	}
	for _, level := range m.plan(&Request{Target: target, Action: cmp.Or(m.setup.Action, "reboot"), Wall: wall}, m.members) {
		for _, s := range level {
			// A device without a host list is not necessarily meant for remote nodes.
			if why := cmp.Or(m.unarmed(s, target), m.wrongDisks(s, target, s.run...)); why != "" && (m.nodeID(target) != 0 || asks(s.device) == 0) {
				return why
			}
		}
	}
	return ""
}
