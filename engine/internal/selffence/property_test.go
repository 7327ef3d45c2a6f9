package selffence

import (
	"math/rand/v2"
	"testing"
	"time"

	"mainstay/engine/internal/cluster/clustertest"
	"mainstay/fence"
	"mainstay/protocol"
)

// situation is a cluster whose first node is then excluded, at the worst moment.
type situation struct {
	Version                     int // of the oldest member
	Provider                    protocol.Provider
	Token, Consensus, Tolerance time.Duration
	Wait                        time.Duration // stonith-watchdog-timeout
	Automatic                   bool
	Configured                  time.Duration // watchdog_timeout
	SBDTimeout, DeviceMax       time.Duration
	NoReceipt                   bool    // a member cannot store the reports
	Stall                       float64 // of the excluded daemon, as a part of its device's timeout
	Restart                     bool    // it is replaced just before the reset
}

const tick = 50 * time.Millisecond

func generate(seed uint64, version int) situation {
	rng := rand.New(rand.NewPCG(seed, 0))
	between := func(lo, hi, unit time.Duration) time.Duration {
		return (lo + time.Duration(rng.Int64N(int64(hi-lo)))).Truncate(unit)
	}
	sometimes := func(d time.Duration) time.Duration { return d * time.Duration(rng.IntN(2)) }
	s := situation{Version: version, Provider: protocol.Provider(rng.IntN(2)),
		Token: between(200*time.Millisecond, 6*time.Second, time.Millisecond), Wait: between(time.Second, time.Minute, 100*time.Millisecond),
		Automatic: rng.IntN(4) == 0, Configured: sometimes(sometimes(between(time.Second, 20*time.Second, time.Second))),
		SBDTimeout: sometimes(between(time.Second, 90*time.Second, time.Second)), DeviceMax: sometimes(between(time.Second, 30*time.Second, time.Second)),
		NoReceipt: rng.IntN(4) == 0, Stall: []float64{0, rng.Float64(), 1}[rng.IntN(3)], Restart: rng.IntN(2) == 0}
	s.Consensus = sometimes(between(s.Token, 3*s.Token, time.Millisecond))
	// The links agree on no tolerance while a peer predates it.
	if caps := protocol.For(version, s.Provider); caps.Suspicion && caps.WatchdogExtension {
		s.Tolerance = sometimes(between(time.Second, time.Minute, time.Millisecond))
	}
	return s
}

// start returns the running cluster, or nil if it would refuse the settings.
func (s situation) start(t *testing.T) *rig {
	f := clustertest.Facts(3)
	f.Caps, f.Tolerance = protocol.For(s.Version, s.Provider), s.Tolerance
	f.Conf.Totem.Token, f.Conf.Totem.Consensus, f.Conf.Watchdog.Timeout = s.Token, s.Consensus, s.Configured
	cfg, setup := Config{HasWatchdog: true, SBDTimeout: s.SBDTimeout}, watchdogSetup(s.Wait)
	if setup.WatchdogAuto = s.Automatic; New(cfg, f, fence.Setup{}).CheckChange(f, setup) != nil {
		return nil
	}
	r := newRig(t, cfg, f, setup)
	r.nodes[0].deviceMax, r.nodes[2].diskFails = s.DeviceMax, s.NoReceipt
	r.join()
	return r
}

// othersWait is how long the oldest member waits for the first node.
func (s situation) othersWait(r *rig) time.Duration {
	other := r.nodes[1]
	switch caps := other.f.Caps; {
	case caps.WatchdogReceipts:
		return other.setup.Watchdog + other.ArmingOf(other.f, "n1").Extension
	case caps.WatchdogExtension && caps.Lease:
		return s.Wait + other.ArmingOf(other.f, "n1").Extension
	}
	return s.Wait
}

// timeToReset excludes the node, and returns how much later it is reset at the latest.
func (s situation) timeToReset(n *node, limit time.Duration) time.Duration {
	round, fed := n.f.Now, n.f.Now
	excluded := round
	if s.Tolerance > 0 || n.f.Caps.Lease && n.device.Extension > 0 { // while the token was on its last round
		excluded -= s.Token / 3
	}
	resumed := round + time.Duration(s.Stall*float64(n.device.Timeout-1))
	for n.f.Now = resumed; n.f.Now < fed+n.device.Timeout && n.f.Now <= excluded+limit; n.f.Now += tick {
		if s.Tolerance == 0 { // with one, the node may believe in its quorum for any length of time
			n.f.Operational = n.f.Now < resumed+s.Token
			n.f.Votes.Quorate = n.f.Now < resumed+n.f.FormationTime()
		}
		n.observe(round)
		if _, armed := n.arm(); armed || n.Watchdog(n.f, n.f.Now).Live {
			fed = n.f.Now
		}
	}
	reset := fed + n.device.Timeout
	if s.Restart {
		n.f.Now, n.f.Votes.Quorate, n.f.Synced = reset-1, false, false
		next := New(Config{HasWatchdog: true, SBDTimeout: s.SBDTimeout, SameBoot: true, Abandoned: true, AbandonedSince: fed}, n.f, watchdogSetup(s.Wait))
		// The device is armed once more. Without a lease, only the daemon's own reset bounds that.
		for reset = n.f.Now + next.Watchdog(n.f, n.f.Now).Timeout; s.Tolerance == 0 && n.f.Now < reset; n.f.Now += time.Millisecond {
			if next.Watchdog(n.f, n.f.Now).Overdue {
				reset = n.f.Now - time.Millisecond // it became so within the last step
			}
		}
	}
	return reset - excluded
}

// The invariant of the package, for all message versions and both providers.
func TestResetPrecedesTheEndOfTheWait(t *testing.T) {
	const perVersion = 1500
	for version := protocol.Oldest; version <= protocol.Latest; version++ {
		accepted, extended, tight := 0, 0, 0
		for seed := range uint64(perVersion) {
			s := generate(seed, version)
			r := s.start(t)
			if r == nil {
				continue
			}
			victim, wait := r.nodes[0], s.othersWait(r)
			if w := victim.Watchdog(victim.f, victim.f.Now); !w.Live || !w.Stakes || w.Err != nil {
				t.Fatalf("%+v: a healthy node has %+v", s, w)
			}
			if accepted++; victim.device.Extension > 0 {
				extended++
			}
			reset := s.timeToReset(victim, wait)
			if reset > wait {
				t.Fatalf("%+v: the node is reset after %v with %+v, but the others wait %v", s, reset, victim.device, wait)
			}
			if wait-reset < time.Second {
				tight++
			}
		}
		if accepted < perVersion/2 || tight == 0 || (extended > 0) != protocol.For(version, protocol.Ring).WatchdogExtension {
			t.Errorf("version %d: %d situations were accepted, %d had an extension, %d came within a second of the limit", version, accepted, extended, tight)
		}
	}
}
