package runner

import (
	"mainstay/agent"
	"mainstay/internal/pure/workload"
)

// chooseWatch returns host.Cmd.Watch for a call. Each recurring monitor renews the watch, so that it
// needs no state across daemon restarts. Operations that may stop the server end it, as they end the
// monitors. A notification does neither, and a monitor that it causes is queued behind it.
func chooseWatch(c agent.Call) *workload.Watch {
	if c.Name.Class != "ocf" {
		return nil
	}
	switch w := workload.FindWatch(c.Name.String(), c.Param); {
	case len(w.Programs) == 0:
	case c.Op == "monitor" && c.Interval > 0:
		return &w
	case c.Op == "start", c.Op == "stop", c.Op == "promote", c.Op == "demote":
		return &workload.Watch{}
	}
	return nil
}
