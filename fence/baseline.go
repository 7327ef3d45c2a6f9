package fence

import (
	"slices"
	"time"

	"mainstay/member"
)

// A device's "off" says something about a node only if the same device has reported that node as
// on since it booted. Otherwise it may be another hypervisor, or a wrong plug. So whenever a node
// has joined, its power devices are asked about it (verify.go), and all members keep the answers.
// These are no agreed state: a member that misses one merely waits for the stall tolerance.

// PowerState is what a device said about a running member.
type PowerState struct {
	Device, Target string
	Digest         string // of the device's configuration
	On             bool   `json:",omitempty"`
	Off            bool   `json:",omitempty"` // revokes an earlier On, which an error does not
	Problem        string `json:",omitempty"` // completes a sentence that begins with the device
}

// PowerReport is a member's message about its verifications. Older releases ignore it.
type PowerReport struct {
	Ring member.RingID // in another membership, the targets may have rebooted
	By   member.NodeID
	// Using lists the devices that the sender needs for itself, until its next report.
	Using  []string     `json:",omitempty"`
	States []PowerState `json:",omitempty"`
	// Recalled says that the states are repeated for members that have joined, and replace none.
	Recalled bool `json:",omitempty"`
}

func (PowerReport) input()   {}
func (PowerReport) message() {}

// baseline holds the states that were reported since their targets last joined.
type baseline struct {
	ring    member.RingID // zero until the membership is synced
	joined  bool          // some members lack the states
	states  []PowerState  // replaced, never changed
	history map[plugKey]plugHistory
	using   map[member.NodeID][]string
}

type plugKey struct{ device, target string }

type plugHistory struct {
	reported time.Duration
	failures int
}

// PowerStates lists what power devices said about the members. The caller must not change it.
func (m *Machine) PowerStates() []PowerState { return m.baseline.states }

// IsVerifying reports whether a member is asking a device about running nodes. Readiness checks
// must leave it alone meanwhile.
func (m *Machine) IsVerifying(device string) bool {
	return slices.ContainsFunc(m.members, func(n member.NodeID) bool { return slices.Contains(m.baseline.using[n], device) })
}

func (b *baseline) index(device, target string) int {
	return slices.IndexFunc(b.states, func(p PowerState) bool { return p.Device == device && p.Target == target })
}

// startView keeps only the states of members that have been present without interruption.
func (b *baseline) startView(joined bool, stayed func(target string) bool) {
	b.ring, b.joined, b.using = member.RingID{}, b.joined || joined, nil
	b.keep(func(p PowerState) bool { return stayed(p.Target) })
}

func (b *baseline) keep(valid func(PowerState) bool) {
	b.states = slices.DeleteFunc(slices.Clone(b.states), func(p PowerState) bool {
		if valid(p) {
			return false
		}
		delete(b.history, plugKey{p.Device, p.Target})
		return true
	})
}

// receive records a report of the current membership.
func (b *baseline) receive(now time.Duration, in PowerReport, valid func(PowerState) bool) {
	if b.using == nil {
		b.using = map[member.NodeID][]string{}
	}
	if b.history == nil {
		b.history = map[plugKey]plugHistory{}
	}
	b.using[in.By] = in.Using
	for _, p := range in.States {
		i, key := b.index(p.Device, p.Target), plugKey{p.Device, p.Target}
		if !valid(p) || i >= 0 && in.Recalled {
			continue
		}
		h := plugHistory{reported: now}
		if p.Problem != "" {
			h.failures = b.history[key].failures + 1
		}
		b.history[key] = h
		if b.states = slices.Clone(b.states); i < 0 {
			b.states = append(b.states, p)
		} else if p.On || p.Off || !b.states[i].On {
			b.states[i] = p
		}
	}
}

// due is when a device has to be asked about a target again; 0 if it never was.
func (b *baseline) due(device, target string, interval time.Duration) time.Duration {
	switch h, known := b.history[plugKey{device, target}]; {
	case !known:
		return 0
	case h.failures > 0:
		return h.reported + min(pauseAfter(h.failures), interval)
	default:
		return h.reported + interval
	}
}

// pauseAfter is the wait after consecutive failures. The first may be a busy device; after that,
// repeated logins could lock the account.
func pauseAfter(failures int) time.Duration {
	if failures == 1 {
		return 5 * time.Second
	}
	return time.Minute << min(failures-2, 10)
}

// isCurrent reports whether a state is about a member, and a device as it is configured now.
func (m *Machine) isCurrent(p PowerState) bool {
	i := m.setup.deviceIndex(p.Device)
	return i >= 0 && m.present(p.Target) && m.setup.Devices[i].powerDigest() == p.Digest
}
