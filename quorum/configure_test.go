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

// Extra votes raise the expected votes. A reload that took back only the former would leave a
// complete cluster without quorum.
func TestReloadTakesBackExtraVotes(t *testing.T) {
	for _, c := range []struct {
		members []member.NodeID
		quorate bool
	}{{[]member.NodeID{1, 2, 3}, true}, {[]member.NodeID{1}, false}} {
		nodes := []Node{{1, 1}, {2, 1}, {3, 1}}
		own, peer := New(Config{Self: 1, Nodes: nodes}), New(Config{Self: 2, Nodes: nodes})
		for _, m := range []*Machine{own, peer} {
			m.Step(1, View{Members: []member.NodeID{1, 2, 3}})
			m.Step(2, SetVotes{Node: 1, Votes: 5})
		}
		own.Step(3, View{Members: c.members})
		for _, effect := range own.Step(4, Configure{Config{Self: 1, Nodes: nodes}}) {
			if tell, ok := effect.(Tell); ok && c.quorate {
				peer.Step(5, Heard(tell))
			}
		}
		if s := own.State(); s.Expected != 3 || s.Quorate != c.quorate {
			t.Errorf("members %v: %+v", c.members, s)
		}
		if s := peer.State(); c.quorate && (s.Expected != 3 || !s.Quorate) {
			t.Errorf("the peer has %+v", s)
		}
	}
}
