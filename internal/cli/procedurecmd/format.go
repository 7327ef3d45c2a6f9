package procedurecmd

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/insight"
	"mainstay/ops"
	"mainstay/procedure"
)

func formatSeconds(m ops.Millis) string { return insight.Seconds(m.Duration().Seconds()) }

func formatPlan(p ops.Procedure) string {
	var b strings.Builder
	var total ops.Millis
	b.WriteString("Plan:\n")
	for i, s := range p.Steps {
		fmt.Fprintf(&b, "%3d. %s", i+1, procedure.Describe(s))
		if s.Kind == ops.StepPatch && p.Reboot {
			b.WriteString(" and reboot it")
		}
		switch {
		case s.State == ops.ProgressSkipped:
			b.WriteString(": skipped; " + s.Detail)
		case s.Kind == ops.StepSwitch:
			b.WriteString(": down for about " + formatSeconds(s.Expected))
		case len(s.Services) > 0:
			b.WriteString(": moves " + strings.Join(s.Services, ", ") + ", down for about " + formatSeconds(s.Expected))
		}
		if total += s.Expected; len(s.Stops) > 0 {
			b.WriteString("; stops " + strings.Join(s.Stops, ", ") + " until the node is back")
		}
		b.WriteString("\n")
		if len(s.Preparations) > 0 {
			b.WriteString("     first " + strings.Join(s.Preparations, ", then ") + "\n")
		}
	}
	fmt.Fprintf(&b, "Estimated downtime from moves: %s in total.\n", formatSeconds(total))
	if slices.ContainsFunc(p.Steps, func(s ops.ProcedureStep) bool { return s.Kind != ops.StepSwitch && len(s.Services) > 0 }) {
		b.WriteString("In addition, resources with too little resource-stickiness move again at the end.\n")
	}
	if slices.ContainsFunc(p.Steps, func(s ops.ProcedureStep) bool { return s.Kind == ops.StepFence }) {
		b.WriteString("A fence device that controls the wrong machine will restart that machine.\n")
	}
	return b.String() + formatObstacles(p)
}

// formatRebootNote warns if the procedure will reboot the node on which the command runs.
func formatRebootNote(p ops.Procedure, self string) string {
	if !slices.ContainsFunc(p.Steps, func(s ops.ProcedureStep) bool {
		return s.Node == self && s.State != ops.ProgressSkipped && (s.Kind == ops.StepFence || s.Kind == ops.StepPatch && p.Reboot)
	}) {
		return ""
	}
	return fmt.Sprintf("This session will end when %s reboots, but the %s will continue.\nFollow it on any node with \"mainstay %s status --wait\".\n",
		self, procedure.Title(p.Kind), p.Kind)
}

// formatStandbyRemedy says how to return a node that the procedure has left in standby. It says
// nothing if the summary gives a reason: a stale replica must wait for the lost node.
func formatStandbyRemedy(p ops.Procedure) string {
	for _, s := range p.Steps {
		if slices.Contains(strings.Split(p.Summary, "; "), s.Node+" remains in standby") {
			return fmt.Sprintf("  remedy: when %[1]s is ready for resources, run \"mainstay node online %[1]s\"\n", s.Node)
		}
	}
	return ""
}

func formatObstacles(p ops.Procedure) string {
	text := ""
	for _, o := range p.Obstacles {
		level := "warning"
		if o.Final {
			level = "error"
		}
		text += fmt.Sprintf("%s: %s\n  remedy: %s\n", level, o.Problem, o.Remedy)
	}
	return text
}

func formatReport(p ops.Procedure, zone *time.Location) string {
	var b strings.Builder
	fmt.Fprintf(&b, "Latest %s, started by %s on %s:\n", procedure.Title(p.Kind), p.User, p.Started.In(zone).Format(time.DateTime))
	for i, s := range p.Steps {
		state := string(s.State)
		if s.State == ops.ProgressPlanned && p.State != ops.ProgressRunning {
			state = "not run"
		}
		fmt.Fprintf(&b, "%3d. %-8s %s\n", i+1, state, procedure.Describe(s))
		for _, line := range listDetails(s) {
			fmt.Fprintf(&b, "%14s%s\n", "", line)
		}
	}
	fmt.Fprintf(&b, "%s: %s\n", strings.ToUpper(string(p.State)), p.Summary)
	return b.String() + formatStandbyRemedy(p)
}

func listDetails(s ops.ProcedureStep) []string {
	var out []string
	switch {
	case s.Outage == nil:
	case s.VerifiedFrom != "" && len(s.Verified) > 0:
		out = append(out, fmt.Sprintf("down for %s; %s tested %s", formatSeconds(*s.Outage), s.VerifiedFrom, strings.Join(s.Verified, ", ")))
	case s.VerifiedFrom != "":
		out = append(out, fmt.Sprintf("down for %s, measured from %s", formatSeconds(*s.Outage), s.VerifiedFrom))
	case s.Kind == ops.StepSwitch:
		out = append(out, fmt.Sprintf("down for at most %s; not tested from another node, which needs an address that answers, or --probe", formatSeconds(*s.Outage)))
	default:
		out = append(out, fmt.Sprintf("moved %s, down for at most %s", strings.Join(s.Services, ", "), formatSeconds(*s.Outage)))
	}
	if s.Detail != "" && s.State != ops.ProgressFailed { // the summary has that of a failure
		out = append(out, s.Detail)
	}
	if s.LogFile != "" && s.State != ops.ProgressPassed {
		out = append(out, "output: "+s.Node+":"+s.LogFile)
	}
	for line := range strings.Lines(s.Output) {
		out = append(out, "| "+strings.TrimRight(line, "\r\n"))
	}
	return out
}
