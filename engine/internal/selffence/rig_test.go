package selffence

import (
	"cmp"
	"errors"
	"math"
	"testing"
	"time"

	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/engine/internal/message"
	"mainstay/fence"
	"mainstay/member"
	"mainstay/replica"
)

// node is a Machine with a watchdog device, armed the way the event loop arms it.
type node struct {
	*Machine
	f         cluster.Facts
	setup     fence.Setup   // as the fencer has it
	deviceMax time.Duration // the longest timeout that the device accepts; 0: any
	device    Armed
	wanted    time.Duration
	diskFails bool
}

// rig is three nodes that deliver each other's messages at once.
type rig struct {
	t     *testing.T
	nodes []*node
	queue []func()
}

// lastRound is a Contact whose token came by at a time, and that has heard nothing since.
type lastRound time.Duration

func (r lastRound) LastRound(time.Duration) time.Duration        { return time.Duration(r) }
func (lastRound) GathersSince(member.NodeID, time.Duration) bool { return false }

// fencer fences by watchdog, and finds fault with the nodes that it maps to a reason.
type fencer map[string]string

func (fencer) UsesSelfFencing() bool                   { return true }
func (f fencer) Unarmed(target string, _ int64) string { return f[target] }

func watchdogSetup(wait time.Duration) fence.Setup { return fence.Setup{Enabled: true, Watchdog: wait} }

// newRig makes nodes that have not formed a membership yet. Only the first has cfg's SBD settings.
func newRig(t *testing.T, cfg Config, f cluster.Facts, setup fence.Setup) *rig {
	r := &rig{t: t}
	for _, id := range f.View.Members {
		f.Self, f.Name = id, f.NameOf(id)
		r.nodes = append(r.nodes, &node{Machine: New(cfg, f, setup), f: f, setup: setup})
		cfg = Config{HasWatchdog: true}
	}
	return r
}

// join forms the membership, and runs until the reports and the devices no longer change.
func (r *rig) join() {
	for _, n := range r.nodes {
		r.apply(n, effect.List{effect.Multicast{Message: message.Message{Head: &replica.Head{}, Arming: n.HeadReport(n.f)}}})
	}
	for _, n := range r.nodes {
		var out effect.List
		n.setup, out = n.Configure(n.f, n.setup)
		r.apply(n, out)
	}
	r.run(math.MaxInt, true)
}

// run delivers up to a number of messages and write results. Without arm, no node gets to its device.
func (r *rig) run(steps int, arm bool) {
	for ; steps > 0 && len(r.queue) > 0; steps-- {
		next := r.queue[0]
		r.queue = r.queue[1:]
		next()
		for _, n := range r.nodes {
			n.observe(n.f.Now)
			r.apply(n, n.Review(n.f, fencer{}))
			if arm {
				out, _ := n.arm()
				r.apply(n, out)
			}
		}
	}
}

func (r *rig) apply(from *node, effects effect.List) {
	for _, x := range effects {
		switch x := x.(type) {
		case effect.Multicast:
			r.queue = append(r.queue, func() {
				for _, n := range r.nodes {
					n.Receive(n.f, from.f.Self, &x.Message)
				}
			})
		case effect.StoreReports:
			if !x.Await {
				continue
			}
			var err error
			if from.diskFails {
				err = errors.New("no space left on device")
			}
			r.queue = append(r.queue, func() { r.apply(from, from.Stored(from.f, err)) })
		}
	}
}

func (n *node) observe(round time.Duration) {
	var contact Contact
	if n.f.Caps.Lease {
		contact = lastRound(round)
	}
	n.Observe(n.f, contact)
}

// arm sets the device's timeout if the machine wants another one, and reports whether it did.
func (n *node) arm() (effect.List, bool) {
	w := n.Watchdog(n.f, n.f.Now)
	if n.device.Timeout != 0 && n.Extension(n.f) == n.device.Extension && (w.Timeout == n.wanted || !w.Live) {
		return nil, false
	}
	n.wanted = w.Timeout
	n.device = Armed{For: n.Requested(n.f.Conf), Extension: n.Extension(n.f), Timeout: min(w.Timeout, cmp.Or(n.deviceMax, w.Timeout))}
	return n.SetArmed(n.f, n.device), true
}
