package quorum

import (
	"testing"

	"mainstay/member"
)

func TestExclusive(t *testing.T) {
	for _, c := range []struct {
		name         string
		cfg          Config
		nodes, least int // the fewest nodes that every quorum intersects
	}{
		{"three nodes", Config{}, 3, 2},
		{"four nodes", Config{}, 4, 2},
		{"two_node", Config{TwoNode: true}, 2, 2},
		{"two nodes and ffsplit", Config{Device: true}, 2, 2},
		{"four nodes and ffsplit", Config{Device: true}, 4, 3},
		{"three nodes and lms", Config{Device: true, DeviceVotes: 2}, 3, 3},
		{"last_man_standing", Config{LastManStanding: true}, 5, 3},
	} {
		var ids []member.NodeID
		for i := range c.nodes {
			ids = append(ids, member.NodeID(i+1))
			c.cfg.Nodes = append(c.cfg.Nodes, Node{ID: ids[i], Votes: 1})
		}
		c.cfg.Self = 1
		for n := 1; n <= c.nodes; n++ {
			if got := New(c.cfg).Exclusive(ids[:n]); got != (n >= c.least) {
				t.Errorf("%s: %d nodes are exclusive: %v", c.name, n, got)
			}
		}
	}
}
