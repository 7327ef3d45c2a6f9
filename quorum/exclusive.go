package quorum

import "mainstay/member"

// Exclusive reports whether every quorum includes one of the given nodes. That is not so if the
// other nodes have enough votes with the quorum device, or with the configured expected votes,
// which apply again after a restart.
func (m *Machine) Exclusive(nodes []member.NodeID) bool {
	expected := m.cfg.configuredExpected()
	others := expected
	for _, id := range nodes {
		others -= m.cfg.configuredVotes(id)
	}
	if m.cfg.TwoNode {
		return others <= 0
	}
	return others <= expected/2
}
