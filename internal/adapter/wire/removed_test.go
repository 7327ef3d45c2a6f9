package wire

import (
	"slices"
	"testing"
	"time"

	"mainstay/member"
)

func TestRemovedNodeIsTold(t *testing.T) {
	for name, c := range map[string]struct {
		unlisting                 []member.NodeID
		unknown, noQuorum, reused bool
		retires                   int
	}{
		"removed":                      {unlisting: []member.NodeID{1, 2}, retires: 1},
		"its ID has a new address":     {unlisting: []member.NodeID{1, 2}, reused: true, retires: 1},
		"a new node":                   {unlisting: []member.NodeID{1, 2}, unknown: true},
		"members without quorum":       {unlisting: []member.NodeID{1, 2}, noQuorum: true},
		"one member missed its return": {unlisting: []member.NodeID{1}},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, 1, 3, 1, func(cfg *Config) {
				if !slices.Contains(c.unlisting, cfg.Self) {
					return
				}
				if cfg.HasQuorum = func() bool { return !c.noQuorum }; !c.unknown {
					cfg.Removed = []Peer{cfg.Peers[2]}
				}
				if cfg.Peers = cfg.Peers[:2]; c.reused {
					cfg.Peers = append(cfg.Peers, Peer{3, []string{labAddr(9, 0)}})
				}
			})
			l.run(10 * time.Second)
			l.want(3, "removed", c.retires)
			if !c.unknown {
				l.want(1, "alarm", 0)
			}
			if l.run(time.Minute); l.nodes[1].count("alarm") == 0 {
				t.Error("no alarm about a node that stays")
			}
		})
	}
}

func TestRemovedNodesDoNotVouchForEachOther(t *testing.T) {
	l := newLab(t, 1, 3, 1, func(cfg *Config) {
		if cfg.Self == 1 {
			cfg.Peers, cfg.Removed, cfg.HasQuorum = cfg.Peers[:1], cfg.Peers[1:], func() bool { return true }
		}
	})
	l.run(5 * time.Second)
	l.want(2, "removed", 1)
	l.want(3, "removed", 1)
}
