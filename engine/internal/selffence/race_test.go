package selffence

import (
	"errors"
	"math"
	"testing"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/cluster/clustertest"
	"mainstay/fence"
	"mainstay/protocol"
)

const pairDelay = 10 * time.Second

// pairWithDevice has watchdogs, and a power device for the hosts.
func pairWithDevice(wait time.Duration, hosts string) (cluster.Facts, fence.Setup) {
	f, setup := clustertest.Facts(2), watchdogSetup(wait)
	f.Conf.Quorum.TwoNode, f.Conf.Quorum.PairFenceDelay = true, pairDelay
	f.Votes.Flags.TwoNode, f.Votes.Quorum = true, 1
	setup.Nodes = []fence.Node{{ID: 1, Name: "n1"}, {ID: 2, Name: "n2"}}
	setup.Devices = []fence.Device{{ID: "power", Agent: agent.Name{Class: "stonith", Type: "fence_ipmilan"},
		Params: []cib.Attr{{Name: "pcmk_host_list", Value: hosts}}}}
	return f, setup
}

// feedsAlone removes a node's peer, and returns for how many whole seconds it goes on feeding.
func (n *node) feedsAlone() (fed time.Duration) {
	clustertest.Remove(&n.f, 3-n.f.Self)
	for n.Watchdog(n.f, n.f.Now+fed).Live && fed < time.Hour {
		fed += time.Second
	}
	return fed
}

func TestWatchdogOutlastsTheRaceOfAPair(t *testing.T) {
	type pair struct {
		f         cluster.Facts
		setup     fence.Setup
		deviceMax time.Duration
		diskFails bool
	}
	levels := func(devices ...string) func(*pair) {
		return func(p *pair) {
			for i, id := range devices {
				p.setup.Levels = append(p.setup.Levels, fence.Level{Target: "n2", Index: i + 1, Devices: []string{id}})
			}
		}
	}
	addTicket := func(p *pair) {
		constraints := cib.New("constraints").Append(cib.New("rsc_ticket").With("id", "site"))
		p.f.CIB = p.f.CIB.Put(p.f.CIB.Child("configuration").Put(constraints))
	}
	for _, x := range []struct {
		name               string
		change             func(*pair)
		fed, lower, higher time.Duration // in seconds: the feeding without the peer, and the nodes' delays
	}{
		{"default", func(*pair) {}, 80, 10, 10},
		{"a member of 0.1.0", func(p *pair) { p.f.Caps = protocol.For(12, protocol.Ring) }, 80, 10, 10},
		{"Corosync", func(p *pair) {
			p.f.Caps, p.f.Tolerance = protocol.For(protocol.Latest, protocol.Corosync), 0
		}, 80, 10, 10},
		{"watchdog_timeout", func(p *pair) { p.f.Conf.Watchdog.Timeout = 3 * time.Second }, 80, 10, 10},
		{"the watchdog has a maximum", func(p *pair) { p.deviceMax = 5 * time.Second }, 80, 10, 10},
		{"watchdog as the second level", levels("power", "watchdog"), 80, 10, 10},
		{"watchdog as the first level", levels("watchdog", "power"), 0, 1, 1},
		{"one node has no device", func(p *pair) { p.setup.Devices[0].Params[0].Value = "n2" }, 0, 1, 1},
		{"the device is stopped", func(p *pair) { p.setup.Devices[0].Disabled = true }, 0, 1, 1},
		{"only kdump", func(p *pair) { p.setup.Devices[0].Agent.Type = "fence_kdump" }, 0, 1, 1},
		{"a ticket", addTicket, 0, 1, 1},
		{"a member sends no receipts", func(p *pair) { p.f.Caps = protocol.For(9, protocol.Ring) }, 0, 1, 1},
		{"a member cannot store the reports", func(p *pair) { p.diskFails = true }, 0, 10, 1},
	} {
		var p pair
		p.f, p.setup = pairWithDevice(10*time.Second, "n1 n2")
		p.f.Tolerance = 8 * time.Second
		x.change(&p)
		r := newRig(t, Config{HasWatchdog: true}, p.f, p.setup)
		n1, n2 := r.nodes[0], r.nodes[1]
		n1.deviceMax, n2.diskFails = p.deviceMax, p.diskFails
		r.join()
		lower, higher := n1.LimitRaceDelay(n1.f, pairDelay), n2.LimitRaceDelay(n2.f, pairDelay)
		got := [...]time.Duration{n1.feedsAlone(), lower, higher}
		if want := [...]time.Duration{x.fed * time.Second, x.lower * time.Second, x.higher * time.Second}; got != want {
			t.Errorf("%s: got %v, want %v", x.name, got, want)
		}
		if n1.device.Timeout > 11*time.Second {
			t.Errorf("%s: a hung daemon is reset only after %v", x.name, n1.device.Timeout)
		}
	}
}

func joinedPair(t *testing.T, diskFails bool) *rig {
	f, setup := pairWithDevice(10*time.Second, "n1 n2")
	f.Tolerance = 8 * time.Second
	r := newRig(t, Config{HasWatchdog: true}, f, setup)
	r.nodes[1].diskFails = diskFails
	r.join()
	return r
}

func TestRaceTimeEndsWithTheDevice(t *testing.T) {
	r := joinedPair(t, false)
	for _, n := range r.nodes {
		_, out := n.Configure(n.f, watchdogSetup(10*time.Second))
		r.apply(n, out)
	}
	r.run(math.MaxInt, true)
	n2 := r.nodes[1]
	fed, extension := r.nodes[0].feedsAlone(), n2.ArmingOf(n2.f, "n1").Extension
	if fed != 0 || extension != 8*time.Second {
		t.Errorf("n1 feeds for %v, and its peer extends the wait by %v", fed, extension)
	}
}

func TestFailedStoreOfReportsIsRepeated(t *testing.T) {
	r := joinedPair(t, true)
	for _, n := range r.nodes {
		n.diskFails, n.f.Now = false, n.f.Now+storeRetryInterval
		r.apply(n, n.Review(n.f, fencer{}))
	}
	r.run(math.MaxInt, true)
	if fed := r.nodes[0].feedsAlone(); fed != 80*time.Second {
		t.Errorf("n1 feeds for %v", fed)
	}
}

// A change that was accepted before the split can be delivered after it.
func TestAwaitedWatchdogKeepsItsTerms(t *testing.T) {
	for _, wait := range []time.Duration{0, time.Minute} {
		n := joinedPair(t, false).nodes[0]
		next := n.setup
		next.Watchdog = wait
		clustertest.Remove(&n.f, 2)
		if err := n.CheckChange(n.f, next); !errors.Is(err, errAwaited) {
			t.Errorf("a change to %v during the race: %v", wait, err)
		}
		n.Configure(n.f, next)
		if n.observe(n.f.Now); n.Requested(n.f.Conf) != 10*time.Second || n.Watchdog(n.f, n.f.Now+time.Hour).Live {
			t.Errorf("the change to %v took effect during the race", wait)
		}
		clustertest.SetState(&n.f, "2", "expected", "down")
		n.f.Now += time.Second
		if n.observe(n.f.Now); n.Requested(n.f.Conf) != wait {
			t.Errorf("the change to %v did not take effect after the race", wait)
		}
	}
}
