package selffence

import (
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
	for _, x := range []struct {
		name           string
		change         func(*pair)
		timeout, delay time.Duration // in seconds
	}{
		{"default", func(*pair) {}, 91, 10},
		{"a member of 0.1.0", func(p *pair) { p.f.Caps = protocol.For(12, protocol.Ring) }, 91, 10},
		{"watchdog as the second level", levels("power", "watchdog"), 91, 10},
		{"watchdog as the first level", levels("watchdog", "power"), 11, 1},
		{"one node has no device", func(p *pair) { p.setup.Devices[0].Params[0].Value = "n2" }, 11, 1},
		{"the device is stopped", func(p *pair) { p.setup.Devices[0].Disabled = true }, 11, 1},
		{"only kdump", func(p *pair) { p.setup.Devices[0].Agent.Type = "fence_kdump" }, 11, 1},
		{"the peer cannot store the report", func(p *pair) { p.diskFails = true }, 11, 1},
		{"the peer sends no receipts", func(p *pair) { p.f.Caps = protocol.For(9, protocol.Ring) }, 11, 1},
		{"watchdog_timeout", func(p *pair) { p.f.Conf.Watchdog.Timeout = 3 * time.Second }, 3, 1},
		{"the watchdog has a maximum", func(p *pair) { p.deviceMax = 23 * time.Second }, 23, 5},
	} {
		var p pair
		p.f, p.setup = pairWithDevice(10*time.Second, "n1 n2")
		p.f.Tolerance = 8 * time.Second
		x.change(&p)
		r := newRig(t, Config{HasWatchdog: true}, p.f, p.setup)
		n := r.nodes[0]
		n.deviceMax, r.nodes[1].diskFails = p.deviceMax, p.diskFails
		r.join()
		timeout, delay := n.device.Timeout, n.LimitRaceDelay(n.f, pairDelay)
		if timeout != x.timeout*time.Second || delay != x.delay*time.Second {
			t.Errorf("%s: the timeout is %v and the delay %v, want %ds and %ds", x.name, timeout, delay, x.timeout, x.delay)
		}
	}
}

func TestRaceExtensionEndsWithTheDevice(t *testing.T) {
	f, setup := pairWithDevice(10*time.Second, "n1 n2")
	f.Tolerance = 8 * time.Second
	r := newRig(t, Config{HasWatchdog: true}, f, setup)
	r.join()
	for _, n := range r.nodes {
		_, out := n.Configure(n.f, watchdogSetup(10*time.Second))
		r.apply(n, out)
		out, _ = n.arm()
		r.apply(n, out)
	}
	r.run(math.MaxInt, true)
	timeout, extension := r.nodes[0].device.Timeout, r.nodes[1].ArmingOf(f, "n1").Extension
	if timeout != 11*time.Second || extension != f.Tolerance {
		t.Errorf("the timeout is %v, and the peer extends its wait by %v", timeout, extension)
	}
}
