package selffence

import (
	"math/rand/v2"
	"sort"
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
	Ending                      ending
	Pair                        bool // two nodes with a power device, instead of three nodes

	// The tolerance may change just before. The exclusion then follows after some steps.
	NewTolerance time.Duration
	OthersFollow bool // the other nodes have the new tolerance too
	Steps        int
	StallsAtOnce bool // the daemon does not get to its device any more
}

// ending is what becomes of the excluded node's search for a membership.
type ending int

const (
	losesQuorum ending = iota
	keepsSearching
	awaitsQuorumDevice
)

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
		s.NewTolerance = []time.Duration{s.Tolerance, 0, between(time.Second, time.Minute, time.Millisecond)}[rng.IntN(3)]
	}
	s.Ending, s.OthersFollow, s.Steps, s.StallsAtOnce = ending(rng.IntN(3)), rng.IntN(2) == 0, rng.IntN(4), rng.IntN(2) == 0
	s.Pair = rng.IntN(3) == 0
	return s
}

// start returns the running cluster, or nil if it would refuse the settings.
func (s situation) start(t *testing.T) *rig {
	f, setup := clustertest.Facts(3), watchdogSetup(s.Wait)
	if s.Pair {
		f, setup = pairWithDevice(s.Wait, "n1 n2")
	}
	f.Caps, f.Tolerance = protocol.For(s.Version, s.Provider), s.Tolerance
	f.Conf.Totem.Token, f.Conf.Totem.Consensus, f.Conf.Watchdog.Timeout = s.Token, s.Consensus, s.Configured
	cfg := Config{HasWatchdog: true, SBDTimeout: s.SBDTimeout}
	if setup.WatchdogAuto = s.Automatic; New(cfg, f, fence.Setup{}).CheckChange(f, setup) != nil {
		return nil
	}
	r := newRig(t, cfg, f, setup)
	r.nodes[0].deviceMax, r.nodes[len(r.nodes)-1].diskFails = s.DeviceMax, s.NoReceipt
	r.join()
	return r
}

// changeTolerance leaves the cluster in the middle of that change.
func (s situation) changeTolerance(r *rig) {
	for i, n := range r.nodes {
		if i == 0 || s.OthersFollow {
			n.f.Tolerance = s.NewTolerance
			r.apply(n, n.UpdateReport(n.f))
		}
	}
	r.run(s.Steps, !s.StallsAtOnce)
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
	round, fed, tolerant := n.f.Now, n.f.Now, n.f.Tolerance > 0
	excluded := round
	if tolerant { // the others may act early, while the token is on its last round
		excluded -= s.Token / 3
	}
	resumed := round + time.Duration(s.Stall*float64(n.device.Timeout-1))
	n.Resumed(resumed)
	for n.f.Now = resumed; n.f.Now < fed+n.device.Timeout && n.f.Now <= excluded+limit; n.f.Now += tick {
		// With a tolerance, the node may believe in its membership for any length of time. Without
		// one, the provider reports the loss of the token in time, but may never reach a verdict.
		if !tolerant && n.f.Now+tick > resumed+s.Token {
			verdict := s.Ending != keepsSearching && n.f.Now >= resumed+n.f.FormationTime()
			n.f.Operational, n.f.Votes.Quorate, n.f.Votes.Pending = verdict, !verdict || s.Ending == awaitsQuorumDevice, verdict && s.Ending == awaitsQuorumDevice
		}
		// The node of a pair keeps its quorum, and goes on feeding for a while.
		if s.Pair && s.Ending == losesQuorum && n.f.Now >= resumed+n.f.Tolerance+n.f.FormationTime() {
			clustertest.Remove(&n.f, 2)
			n.f.Operational, n.f.Votes.Quorate = true, true
		}
		n.observe(round)
		if _, armed := n.arm(); armed || n.Watchdog(n.f, n.f.Now).Live {
			fed = n.f.Now
		}
	}
	reset := fed + n.device.Timeout
	if s.Restart {
		f := n.f
		f.Now, f.Votes.Quorate, f.Synced = reset-1, false, false
		next := New(Config{HasWatchdog: true, SBDTimeout: s.SBDTimeout, SameBoot: true, Abandoned: true, AbandonedSince: fed}, f, watchdogSetup(s.Wait))
		// The new daemon arms the device once more. Without a tolerance, the wait has no room for
		// that, and the daemon must reset the host itself.
		more := int(next.Watchdog(f, f.Now).Timeout)
		if !tolerant {
			more = sort.Search(more, func(d int) bool { return next.Watchdog(f, f.Now+time.Duration(d)+1).Overdue })
		}
		reset = f.Now + time.Duration(more)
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
			victim := r.nodes[0]
			if w := victim.Watchdog(victim.f, victim.f.Now); !w.Live || !w.Stakes || w.Err != nil {
				t.Fatalf("%+v: a healthy node has %+v", s, w)
			}
			if accepted++; victim.device.Extension > 0 {
				extended++
			}
			s.changeTolerance(r)
			wait := s.othersWait(r)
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
