// Package bustest connects the buses of several members for tests of the daemon's services.
package bustest

import (
	"log/slog"
	"sync"
	"testing"

	"mainstay/control"
	"mainstay/engine"
	"mainstay/internal/node/bus"
	"mainstay/internal/node/platform"
	"mainstay/internal/node/workqueue"
	"mainstay/member"
	"mainstay/protocol"
)

// NewBus returns a bus whose messages the test delivers itself.
func NewBus(self member.NodeID, multicast func([]byte)) *bus.Bus {
	log := slog.New(slog.DiscardHandler)
	return bus.New(bus.Config{Platform: platform.Real{}, Self: self, Log: log, Multicast: multicast})
}

// Network delivers messages in one order.
type Network struct {
	Buses map[member.NodeID]*bus.Bus
	State engine.State // which Install publishes
	Deaf  sync.Map     // the IDs of nodes that receive nothing
	queue workqueue.Queue
	loop  sync.Mutex // stands for the event loops
}

// NewNetwork returns a membership that speaks a message version.
func NewNetwork(version int, members ...member.NodeID) *Network {
	n := &Network{Buses: map[member.NodeID]*bus.Bus{}, State: engine.State{Synced: true, Features: version,
		Capabilities: protocol.For(version, protocol.Ring), Control: control.NotCoordinator}}
	for _, id := range members {
		n.Buses[id] = NewBus(id, func(payload []byte) { n.queue.Add(func() { n.deliver(id, payload) }) })
	}
	n.Install(members...)
	return n
}

func (n *Network) deliver(from member.NodeID, payload []byte) {
	n.loop.Lock()
	defer n.loop.Unlock()
	for _, id := range n.State.View.Members {
		if _, deaf := n.Deaf.Load(id); !deaf && n.Buses[id] != nil && n.State.View.Has(from) {
			n.Buses[id].Deliver(from, payload)
		}
	}
}

// Install publishes a new membership.
func (n *Network) Install(members ...member.NodeID) {
	n.loop.Lock()
	defer n.loop.Unlock()
	n.State.View.Members = members
	n.State.View.Ring.Seq++
	state := n.State
	for _, id := range members {
		if b := n.Buses[id]; b != nil {
			b.Publish(&state)
		}
	}
}

// CheckWire requires that messages of a topic are decoded, and encoded again as the same bytes.
// Those of an addressed topic must be for node 2.
func CheckWire[T any](t *testing.T, topic string, payloads ...string) {
	t.Helper()
	for _, want := range payloads {
		var got string
		var all, one *bus.Topic[T]
		b := NewBus(2, func(payload []byte) { got = string(payload) })
		all = bus.Open(b, topic, func(_ member.NodeID, m T) { all.Send(m) })
		one = bus.OpenAddressed(b, topic, func(_ member.NodeID, m T) { one.SendTo(2, m) })
		b.Deliver(1, []byte(want))
		if got != want {
			t.Errorf("a message has changed:\ngot  %q\nwant %q", got, want)
		}
	}
}
