package daemon

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/conf"
	"mainstay/engine"
	"mainstay/internal/node"
	"mainstay/ops"
)

// reportTolerance adds the stall tolerance in force to a node's state, with a warning if it is short.
func reportTolerance(out *ops.State, file *conf.Config, links node.Links) {
	out.StallTolerance = links.SurvivedStall
	if out.StallTolerance == 0 { // the links are Corosync's, or the loop did not answer
		out.StallTolerance = file.SurvivedStall()
	}
	consequence, remedy := conf.ShortToleranceWarning(out.StallTolerance)
	switch {
	case consequence == "" || engine.OnCorosync(file):
		return
	case file.SurvivedStall() >= conf.ShortStallTolerance:
		remedy = links.Why + `: upgrade that node, or run "mainstay cluster reload" on this node`
	}
	out.StallWarning = consequence + "; " + remedy
}

// reportShortTimeouts adds warnings about the operator's timeouts that end before the tolerance.
func (c *Cluster) reportShortTimeouts(out *ops.State, links node.Links) {
	file := c.file.Load().conf
	warnings := []string{out.StallWarning, watchdogWarning(file, links), file.DeviceWarning(), c.sbdTimeouts.StallWarning(links.Tolerance)}
	if c.config.TicketWarning != nil {
		warnings = append(warnings, c.config.TicketWarning())
	}
	out.StallWarning = strings.Join(slices.DeleteFunc(warnings, func(w string) bool { return w == "" }), "; also, ")
}

// watchdogWarning is "" if the watchdog outlasts a pause of the daemon and the token's next round.
func watchdogWarning(file *conf.Config, links node.Links) string {
	if links.Watchdog == 0 || links.Tolerance == 0 || node.SurvivedPause(links.Watchdog, file) >= links.Tolerance {
		return ""
	}
	remedy := "raise stonith-watchdog-timeout, or use a device that accepts a longer timeout"
	if file.Watchdog.Timeout > 0 {
		remedy = "remove watchdog_timeout from the resources section and restart the daemon"
	}
	return fmt.Sprintf("the watchdog timeout of %v can reset this node during a stall shorter than the stall tolerance of %v; %s", links.Watchdog, links.Tolerance, remedy)
}
