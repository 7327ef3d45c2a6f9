package plan

import (
	"fmt"

	"mainstay/cib"
	"mainstay/drbd"
	"mainstay/internal/api/apiserver"
	"mainstay/ops"
)

// request tells what a plan asks for besides edits. Of data that are given up it tells the
// generation and the amount: a plan is carried out only while its requests read the same, so
// no more is lost than was shown.
func (p *Plan) request(root *cib.Elem, r ops.Request) {
	text := apiserver.Describe(r)
	q, _ := r.(ops.SetAttribute)
	if name, is := drbd.Discards(q.Name); is && !q.Delete {
		for _, s := range drbd.Find(root, name).Sides {
			if s.Node == q.Node {
				text += ", up to " + s.Amount()
				p.Problems = append(p.Problems, ops.TextProblem{Severity: "warning",
					Text:   fmt.Sprintf("The changes that %s made to %s since the split brain will be lost permanently", s.Node, name),
					Remedy: "DRBD cannot merge files or rows: copy any data that you need from " + s.Node + " first"})
			}
		}
	}
	p.Requests = append(p.Requests, text)
}
