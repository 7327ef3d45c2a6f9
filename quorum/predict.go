package quorum

import (
	"slices"

	"mainstay/member"
)

// QuorateWith predicts whether quorum remains if all other members shut down cleanly. It assumes
// that a quorum device which votes for this partition keeps doing so. It is false if there is no
// quorum now.
func (m *Machine) QuorateWith(staying []member.NodeID) bool {
	s := m.state
	if !s.Quorate || len(staying) == 0 {
		return false
	}
	votes := 0
	for _, v := range s.Members {
		if slices.Contains(staying, v.Node) {
			votes += v.Votes
		}
	}
	needed := s.Quorum
	if m.cfg.AllowDownscale && !s.Flags.TwoNode {
		needed = min(needed, max(m.cfg.configuredExpected(), s.Expected-(m.votes()-votes))/2+1)
	}
	if s.Device.Cast {
		votes += s.Device.Votes
	}
	return votes >= needed || m.masterWins(s) ||
		m.cfg.AutoTieBreaker && votes*2 == s.Expected && slices.Contains(staying, m.tieBreaker())
}
