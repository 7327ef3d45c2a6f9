package incident

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"mainstay/member"
	"mainstay/ops"
)

var epoch = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)

// testCluster drives machines as the daemon does, once per second. Updates and writes take a
// second, and a fault in that time loses them.
type testCluster struct {
	now       time.Time
	nodes     []*testNode
	receivers []Receiver
	ring      uint64
	problems  map[string]Problem
	unknown   map[Key]bool
	received  []Message
}

type testNode struct {
	id              member.NodeID
	machine         *Machine // nil while it is off
	old             bool     // it runs a release without notifications
	side            int      // of a partition
	route           string   // to the receiver: "up", "down" or "hanging"
	skew            time.Duration
	view            member.View
	disk, unwritten []Incident
	updates         []Update
	attempts        []attempt
}

type attempt struct {
	Delivery
	ends time.Time
	err  error
}

func newTestCluster(size int) *testCluster {
	c := &testCluster{now: epoch, problems: map[string]Problem{}, unknown: map[Key]bool{}}
	c.addReceiver()
	for i := range size {
		id := member.NodeID(i + 1)
		c.nodes = append(c.nodes, &testNode{id: id, route: "up", machine: New(id, nil)})
	}
	c.regroup()
	return c
}

func (c *testCluster) addReceiver() {
	c.receivers = []Receiver{{Receiver: ops.Receiver{Name: "mail"}, ID: c.now.String(), Added: c.now}}
}

func copyAsJSON[T any](value T) (out T) {
	text, err := json.Marshal(value)
	if err = errors.Join(err, json.Unmarshal(text, &out)); err != nil {
		panic(err)
	}
	return out
}

func (c *testCluster) powerOff(n *testNode) {
	n.machine, n.unwritten, n.attempts = nil, nil, nil
	c.regroup()
}

func (c *testCluster) restart(n *testNode) {
	c.powerOff(n)
	n.machine = New(n.id, copyAsJSON(n.disk))
	c.regroup()
}

func (c *testCluster) regroup() {
	c.ring++
	for _, n := range c.nodes {
		n.updates, n.view = nil, member.View{Ring: member.RingID{Rep: member.NodeID(n.side), Seq: c.ring}}
		for _, peer := range c.nodes {
			if peer.machine != nil && peer.side == n.side {
				n.view.Members = append(n.view.Members, peer.id)
			}
		}
	}
}

func (c *testCluster) fail(subject string) {
	c.problems[subject] = Problem{Key: Key{kindResource, subject}, Severity: ops.SeverityCritical,
		Summary: subject + " is down", Delay: shortDelay}
}

func (c *testCluster) failBriefly(subject string) {
	c.problems["event "+subject] = Problem{Key: Key{kindResource, subject}, Severity: ops.SeverityWarning,
		Summary: subject + " failed over", Delay: shortDelay, Event: true, At: c.now}
}

// isQuorate gives quorum to both halves of a pair, as two_node does.
func (c *testCluster) isQuorate(n *testNode) bool {
	return len(c.nodes) == 2 || 2*len(n.view.Members) > len(c.nodes)
}

func (c *testCluster) observe(n *testNode) Observation {
	if !c.isQuorate(n) {
		return Observation{Unknown: map[Key]bool{{Kind: kindResource}: true}, Problems: []Problem{
			{Key: Key{Kind: kindQuorum}, Severity: ops.SeverityCritical, Summary: "no quorum", Delay: shortDelay}}}
	}
	o := Observation{Unknown: c.unknown}
	for _, name := range slices.Sorted(maps.Keys(c.problems)) {
		if p := c.problems[name]; c.now.Sub(cmp.Or(p.At, c.now)) < EventWindow {
			o.Problems = append(o.Problems, p)
		}
	}
	return o
}

func (c *testCluster) wait(d time.Duration) {
	for range d / time.Second {
		c.now = c.now.Add(time.Second)
		for _, n := range c.nodes {
			if n.machine != nil && !n.old {
				c.completeIO(n)
				c.step(n)
			}
		}
	}
}

func (c *testCluster) completeIO(n *testNode) {
	for _, u := range n.updates {
		for _, id := range n.view.Members {
			c.nodes[id-1].machine.Receive(n.id, u)
		}
	}
	if n.unwritten != nil {
		n.disk = n.unwritten
	}
	n.attempts = slices.DeleteFunc(n.attempts, func(a attempt) bool {
		if c.now.After(a.ends) {
			n.machine.Finish(c.now.Add(n.skew), a.Delivery, a.err)
		}
		return c.now.After(a.ends)
	})
}

func (c *testCluster) step(n *testNode) {
	m, now := n.machine, c.now.Add(n.skew)
	m.SetReceivers(c.receivers)
	m.Join(now, n.view, n.view.Members[0])
	if m.IsSender(now) {
		m.Observe(now, c.observe(n))
	}
	n.updates = m.TakeUpdates(nil)
	n.unwritten, _ = m.TakeUnsaved()
	for _, d := range m.TakeDeliveries(now) {
		a := attempt{Delivery: d, ends: c.now}
		switch n.route {
		case "up":
			c.received = append(c.received, d.Compose("test", "n"+n.id.String(), c.now))
		case "hanging":
			a.ends, a.err = c.now.Add(SendTimeout), errors.New("timeout")
		default:
			a.err = errors.New("connection refused")
		}
		n.attempts = append(n.attempts, a)
	}
}
