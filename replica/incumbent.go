package replica

import (
	"slices"
	"time"

	"mainstay/member"
)

const (
	// probation is how long a restarted daemon yields the role of DC to older ones.
	probation = time.Minute
	// seniority is by how much another daemon must be older for that.
	seniority = 5 * time.Second
)

// mayRemainDC reports whether a member that was the DC keeps that role. A restarted daemon is its own
// DC until it finds its peers. If it kept the role, no healthy daemon could end its crash loop.
func (r *Replica) mayRemainDC(id member.NodeID) bool {
	h := r.heads[id]
	isSenior := func(m member.NodeID) bool { return r.heads[m].Uptime > h.Uptime+seniority.Milliseconds() }
	onProbation := r.caps.LoopLimits && h.SameBoot && h.Uptime < probation.Milliseconds()
	return !h.Fresh && !(onProbation && slices.ContainsFunc(r.view.Members, isSenior))
}
