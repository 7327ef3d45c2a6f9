package lint

import (
	"go/ast"
	"slices"
	"strings"
)

// schedulerCallers lists the path prefixes that may run the scheduler, or keep a sched.Planner.
func schedulerCallers() []string {
	return []string{
		"internal/pure/forecast/",
		"control/", // the DC
		// These explain one decision, with its scores and reasons.
		"sched/whatif/", "insight/explain.go", "insight/answer.go", "insight/fix.go", "insight/overview.go",
		"doctor/down.go", "internal/workflow/settle/settle.go",
		// These replay a recorded input.
		"insight/away.go", "internal/node/daemon/replay.go", "migration/replay.go",
		// These must agree with Pacemaker, which does not prepare its input as our DC does.
		"internal/compat/crmsimulate/", "internal/compat/crmtools/verify.go", "internal/workflow/migrator/",
		"internal/workflow/change/validate.go", // reads only the warnings
		"ticket/outlook/release.go",            // needs every record of what may be active
		// These keep a Planner to display the present state.
		"internal/console/view.go", "internal/console/answers.go", "internal/pure/incident/survey.go",
		"internal/node/daemon/cluster.go", "internal/node/outages/worker.go",
		// Checkers must not depend on the code that they test.
		"internal/lab/", "internal/check/", "test/", "bench/",
	}
}

// checkSchedulerCallers finds code that could make a forecast of its own.
func checkSchedulerCallers(m *Module) []Finding {
	var out []Finding
	for _, p := range m.Packages {
		for _, f := range p.Code() {
			if slices.ContainsFunc(schedulerCallers(), func(prefix string) bool { return strings.HasPrefix(f.Name, prefix) }) {
				continue
			}
			ast.Inspect(f.AST, func(n ast.Node) bool {
				if namesScheduler(n) {
					out = append(out, m.at("forecasts", n.Pos(), "the scheduler alone predicts only one transition; "+
						"use internal/pure/forecast, or give a reason in internal/check/lint/forecasts.go"))
				}
				return true
			})
		}
	}
	return out
}

func namesScheduler(n ast.Node) bool {
	s, ok := n.(*ast.SelectorExpr)
	if !ok {
		return false
	}
	pkg, ok := s.X.(*ast.Ident)
	return ok && pkg.Name == "sched" && (s.Sel.Name == "Schedule" || s.Sel.Name == "Planner")
}
