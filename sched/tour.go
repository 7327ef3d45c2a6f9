package sched

import (
	"mainstay/cib"
	"mainstay/graph"
	"mainstay/sched/model"
	"mainstay/sched/report"
	"mainstay/status"
)

// tour leads the phases through what there is to plan: through all of it (whole)
// or, if a plan follows another, through what may have changed since (islands).
// The phases themselves know nothing of that.
type tour interface {
	// status adds to a status what the top-level resources are.
	status(c *status.Cluster)
	// constraints has the constraints read one by one.
	constraints(read func(*cib.Elem))
	// bans lists what they forbid.
	bans() []status.Ban
	// place has them given nodes.
	place(put func(*model.Resource))
	// summary adds the lines about resources.
	summary(lines []report.SummaryLine) []report.SummaryLine
	// graph writes the actions down.
	graph() *graph.Graph
}
