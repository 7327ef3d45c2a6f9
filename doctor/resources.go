package doctor

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/insight"
	"mainstay/intent"
	"mainstay/internal/pure/ownership"
	"mainstay/internal/pure/workload"
	"mainstay/status"
)

// checkBans reports nodes that an earlier command or failure still excludes.
func (d *diagnosis) checkBans() {
	for _, c := range intent.Temporary(d.state.CIB) {
		if rsc, node := c.Get("rsc"), c.Get("node"); strings.HasPrefix(c.ID(), "cli-ban-") && node != "" { // one that expires has a rule instead
			d.report(ForgottenBan, rsc+":"+node, fmt.Sprintf("%s is banned from %s with no end date (%s)", rsc, node, c.ID()),
				rsc+" cannot fail over to "+node+".", formatBanRemedy(c))
		}
	}
	for c := range d.state.CIB.Path("configuration", "constraints").Named("rsc_location") {
		if rsc, node := c.Get("rsc"), c.Get("node"); strings.HasPrefix(c.ID(), ownership.RestoreBanPrefix) {
			d.report(ForgottenBan, rsc+":"+node, fmt.Sprintf("a restore has banned %s from %s (%s)", rsc, node, c.ID()),
				rsc+" cannot fail over to "+node+".", formatBanRemedy(c))
		}
	}
	for _, f := range d.cluster.FailCounts {
		rsc := baseID(f.Resource)
		if !isBan(f) || d.config.Resource(rsc) == nil {
			continue
		}
		summary := fmt.Sprintf("the fail count of %s on %s (%d) has reached its migration-threshold",
			rsc, f.Node, f.Count)
		if f.Count >= cib.Infinity {
			summary = fmt.Sprintf("a failure has banned %s from %s (fail count INFINITY)", rsc, f.Node)
		}
		fix := fmt.Sprintf(`Fix the cause, then run "mainstay resource cleanup %s --node %s".`, rsc, f.Node)
		if slices.ContainsFunc(d.cluster.Failures, func(x status.Failure) bool {
			return x.Node == f.Node && baseID(x.Resource) == rsc && workload.IsFormerPrimary(x.ExitReason)
		}) {
			fix = fmt.Sprintf("It was a primary. Run %q.", workload.RejoinCommand(rsc, f.Node))
		}
		d.report(FailCount, rsc+":"+f.Node, summary, rsc+" cannot fail over to "+f.Node+" until that is cleared.", fix)
	}
}

// formatBanRemedy names the node, because the resource's other bans may keep a stale replica from
// being promoted. Procedures and restores leave such bans.
func formatBanRemedy(ban *cib.Elem) string {
	command := "mainstay resource clear " + ban.Get("rsc") + " " + ban.Get("node")
	if option.ParseRole(ban.Get("role")) == option.Promoted || strings.HasPrefix(ban.ID(), ownership.RestoreBanPrefix) {
		return fmt.Sprintf("When that replica has caught up, run %q.", command)
	}
	return fmt.Sprintf("Run %q.", command)
}

func (d *diagnosis) checkOperations() {
	for _, r := range d.config.Resources() {
		if r.Elem().Name() == "primitive" && !r.IsFenceDevice() && !r.Disabled() {
			d.checkMonitors(r)
		}
	}
	durations := insight.Durations(d.state.CIB)
	slices.SortStableFunc(durations, func(a, b insight.Duration) int { return int((b.Took - a.Took).Milliseconds()) })
	for _, x := range durations {
		r := d.config.Resource(x.Resource)
		isProbe := x.Task == "monitor" && x.Interval == 0
		if r == nil || isProbe || x.Took < time.Second/2 {
			continue
		}
		timeout := r.Operation(x.Task, x.Interval).Timeout
		if limit, err := cib.ParseDuration(r.Params(nil)["pcmk_monitor_timeout"]); r.IsFenceDevice() && err == nil && limit > 0 {
			timeout = limit
		}
		if x.Took <= timeout*4/5 {
			continue
		}
		consequence := "If the operation takes slightly longer, it times out and counts as failed."
		if x.Task == "stop" {
			consequence = "If the operation takes slightly longer, it times out and the node is fenced."
		}
		d.report(TightTimeout, r.ID+":"+x.Task, fmt.Sprintf("%s of %s took %v on %s; its timeout is %v", x.Task, r.ID, x.Took, x.Node, timeout),
			consequence, fmt.Sprintf("Raise the timeout to at least %v.", (2*x.Took).Round(time.Second)))
	}
}

func isPromotable(r *resolve.Resource) bool {
	for r = r.Parent; r != nil; r = r.Parent {
		if kind := r.Elem().Name(); kind == "master" || kind == "clone" && option.Promotable.Get(r.Meta()) {
			return true
		}
	}
	return false
}

func monitoredRoles(r *resolve.Resource) map[string]bool {
	monitored := map[string]bool{}
	for _, op := range r.Operations() {
		switch {
		case op.Name != "monitor" || op.Interval == 0 || op.Role == option.Stopped:
		case op.Role == option.Promoted:
			monitored[option.Promoted] = true
		default:
			monitored[option.Unpromoted] = true
		}
	}
	return monitored
}

func (d *diagnosis) checkMonitors(r *resolve.Resource) {
	monitored := monitoredRoles(r)
	if !isPromotable(r) {
		if !monitored[option.Unpromoted] {
			d.report(MonitorMissing, r.ID, r.ID+" has no recurring monitor",
				"The cluster does not detect when it fails.",
				fmt.Sprintf(`Run "mainstay crm configure monitor %s 30s", or enable its monitor.`, r.ID))
		}
		return
	}
	for _, role := range []string{option.Promoted, option.Unpromoted} {
		if !monitored[role] {
			d.report(MonitorMissing, r.ID+":"+role, fmt.Sprintf("%s has no recurring monitor for the %s role", r.ID, role),
				"The cluster does not detect the failure of an instance in that role.", fmt.Sprintf("Add a monitor operation with role=%s and an interval that differs from those of the resource's other monitors.", role))
		}
	}
}
