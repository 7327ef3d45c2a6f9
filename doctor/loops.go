package doctor

import "mainstay/internal/pure/fenceloop"

// The checks of loops that the cluster has detected.
const (
	fenceLoop Check = "fence-loop"
	crashLoop Check = "crash-loop"
)

func (d *diagnosis) checkLoops() {
	for _, p := range fenceloop.ListProblems(d.state.CIB) {
		if p.Resource == "" {
			d.report(crashLoop, p.Node, p.Text, "The node cannot take over resources.", p.Remedy)
		} else {
			d.report(fenceLoop, p.Resource+":"+p.Node, p.Text, "The node cannot take over this resource.", p.Remedy)
		}
	}
}
