package quorum

import (
	"testing"

	"mainstay/member"
)

// The prediction agrees with the count after the other nodes have left.
func TestQuorateWith(t *testing.T) {
	for name, cfg := range map[string]Config{
		"three":       {Nodes: make([]Node, 3)},
		"four":        {Nodes: make([]Node, 4)},
		"two_node":    {Nodes: make([]Node, 2), TwoNode: true},
		"tie-breaker": {Nodes: make([]Node, 4), AutoTieBreaker: true, TieBreaker: Highest},
	} {
		var all []member.NodeID
		for i := range cfg.Nodes {
			cfg.Nodes[i].ID, cfg.Nodes[i].Votes = member.NodeID(i+1), 1
			all = append(all, member.NodeID(i+1))
		}
		for set := 1; set < 1<<len(all); set++ {
			var staying []member.NodeID
			for i, id := range all {
				if set&(1<<i) != 0 {
					staying = append(staying, id)
				}
			}
			cfg.Self = staying[0]
			m := New(cfg)
			install := func(seq uint64, members []member.NodeID) {
				ring := member.RingID{Rep: members[0], Seq: seq}
				m.Step(1, View{Ring: ring, Members: members})
				for _, id := range members {
					if id != cfg.Self {
						m.Step(1, Heard{Peer: Peer{Node: id, Votes: 1, Expected: len(all), Ring: ring}})
					}
				}
			}
			install(1, all)
			predicted := m.QuorateWith(staying)
			if install(2, staying); predicted != m.state.Quorate {
				t.Errorf("%s, with %v: predicted %t", name, staying, predicted)
			}
		}
	}
}
