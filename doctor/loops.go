package doctor

import (
	"mainstay/internal/pure/fenceloop"
	"mainstay/internal/pure/restartloop"
)

// The checks of loops that the cluster has detected.
const (
	fenceLoop   Check = "fence-loop"
	crashLoop   Check = "crash-loop"
	restartLoop Check = "restart-loop"
)

func (d *diagnosis) checkLoops() {
	for _, l := range restartloop.List(d.cluster, d.config, d.in.Now) {
		d.report(restartLoop, l.Resource+":"+l.Node, l.Text, l.Consequence, l.Remedy)
	}
	for _, p := range fenceloop.ListProblems(d.state.CIB) {
		if p.Resource == "" {
			d.report(crashLoop, p.Node, p.Text, "The node cannot take over resources.", p.Remedy)
		} else {
			d.report(fenceLoop, p.Resource+":"+p.Node, p.Text, "The node cannot take over this resource.", p.Remedy)
		}
	}
}
