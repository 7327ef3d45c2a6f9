package place

import (
	"mainstay/sched/model"
	"mainstay/sched/report"
)

// showScores records the score tables of a resource and of what is inside of it for Result.Scores.
func (p *Placer) showScores(r *model.Resource, method string) {
	if !p.Asked.Scores {
		return
	}
	r.Each(func(x *model.Resource) {
		if x.Removed {
			return
		}
		for i, n := range p.Nodes {
			if c := x.Allowed.At(i); c.OK {
				p.Scores = append(p.Scores, report.Score{Method: method, Resource: x.ID, Node: n.Name, Amount: c.Score})
			}
		}
	})
}
