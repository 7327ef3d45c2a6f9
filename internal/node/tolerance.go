package node

import (
	"mainstay/conf"
	"mainstay/engine"
	"mainstay/ops"
)

// reportTolerance adds the stall tolerance in force to a node's state, with a warning if it is short.
func reportTolerance(out *ops.State, file *conf.Config, links Links) {
	out.StallTolerance = links.SurvivedStall
	if out.StallTolerance == 0 { // the links are Corosync's, or the loop did not answer
		out.StallTolerance = file.SurvivedStall()
	}
	consequence, remedy := conf.ShortToleranceWarning(out.StallTolerance)
	switch {
	case consequence == "" || engine.OnCorosync(file):
		return
	case file.SurvivedStall() >= conf.ShortStallTolerance:
		remedy = links.Why + `: upgrade it, or run "mainstay cluster reload" here`
	}
	out.StallWarning = consequence + "; " + remedy
}
