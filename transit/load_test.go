package transit

import (
	"testing"

	"mainstay/agent"
	"mainstay/graph"
)

// TestConnectionsTakeNoPlace: those of a lost member do not queue behind the monitors that they carry.
func TestConnectionsTakeNoPlace(t *testing.T) {
	l := newLoad(Config{NodeLimit: 1}, &graph.Graph{})
	connect := &graph.Action{Kind: graph.Resource, Task: "start", Node: "n1", Rsc: &graph.Rsc{Type: agent.Connection().Type}}
	monitor := &graph.Action{Kind: graph.Resource, Task: "monitor", Node: "far", Router: "n1", Rsc: &graph.Rsc{Type: "Dummy"}}
	if l.add(connect, 1); !l.allows(monitor) {
		t.Error("a connection has taken the node's only place")
	}
	if l.add(monitor, 1); l.allows(monitor) || !l.allows(connect) {
		t.Errorf("a full node allows a monitor: %t, a connection: %t", l.allows(monitor), l.allows(connect))
	}
}
