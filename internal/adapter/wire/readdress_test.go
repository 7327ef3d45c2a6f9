package wire

import (
	"fmt"
	"testing"
	"time"

	"mainstay/member"
)

// A node must not conclude that its peers have never heard it, just because it has new addresses.
func TestChangedAddressesLoseNoNode(t *testing.T) {
	moved := func(link int) string { return labAddr(22, link) }
	for _, c := range []struct {
		name       string
		link1IsCut bool
		change     func(*Peer)
	}{
		{"all addresses of a node", false, func(p *Peer) {
			if p.ID == 2 {
				p.Addrs = []string{moved(0), moved(1)}
			}
		}},
		{"its only working link", true, func(p *Peer) {
			if p.ID == 2 {
				p.Addrs[0] = moved(0)
			}
		}},
		{"all links are replaced", false, func(p *Peer) { p.Addrs = []string{"", "", labAddr(p.ID, 2)} }},
	} {
		for _, tolerance := range []time.Duration{0, 8 * time.Second} {
			t.Run(fmt.Sprint(c.name, " ", tolerance), func(t *testing.T) {
				l := tolerantLab(t, 1, tolerance)
				l.cutBoth(1, 2, 1, c.link1IsCut)
				l.run(time.Minute)
				for _, id := range []member.NodeID{2, 1, 3} {
					n := l.nodes[id]
					n.cfg.Peers = labConfig(id, 3, 2).Peers
					for i := range n.cfg.Peers {
						c.change(&n.cfg.Peers[i])
					}
					n.step(Reconfigure{n.cfg})
					l.run(time.Millisecond)
				}
				l.run(time.Minute)
				l.noLoss()
				l.want(1, "suspect", 0)
			})
		}
	}
}
