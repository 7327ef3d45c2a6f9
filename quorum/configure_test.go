package quorum

import (
	"testing"

	"mainstay/member"
)

// A node is taken out of the list. The number that a member told before it had the new list must not
// bring the old expected votes back: all would follow, for ever.
func TestLateMemberDoesNotUndoANewList(t *testing.T) {
	four := Config{Self: 1, Nodes: []Node{{1, 1}, {2, 1}, {3, 1}, {4, 1}}}
	three := Config{Self: 1, Nodes: four.Nodes[:3]}
	m := New(four)
	m.Step(1, View{Members: []member.NodeID{1, 2, 3}})
	m.Step(2, Configure{three})
	m.Step(3, Heard{Peer{Node: 2, Votes: 1, Expected: 4, Configured: 4, Quorate: true, Epoch: m.known}})
	if m.Step(4, View{Members: []member.NodeID{1, 2}}); !m.State().Quorate {
		t.Errorf("two of three nodes have no quorum: %+v", m.State())
	}
}
