package migratecmd

import (
	"context"
	"strings"

	"mainstay/internal/workflow/migrator"
	"mainstay/migration/cutover"
)

// checkNodes runs the checks of "migrate run" on all nodes.
func (a *app) checkNodes(ctx context.Context, o checkOptions, r *checkReport) {
	const refusal = `, and "mainstay migrate run" would refuse to start: %s`
	c, options, err := a.newCoordinator(ctx,
		runOptions{target: cutover.Mainstay, keepCorosync: o.keepCorosync, trusted: o.trusted, timeout: stepTimeout})
	if err != nil {
		r.addGap("the nodes were not checked"+refusal, inOneLine(err))
		return
	}
	a.Errorf("Checking %d nodes\n", len(options.Nodes))
	p, err := c.Prepare(ctx, options)
	switch {
	case err != nil:
		r.addGap("not all nodes could be checked"+refusal, inOneLine(err))
		if p == nil {
			p = &migrator.Plan{Journal: &cutover.Journal{Target: options.Target, Nodes: options.Nodes, KeepCorosync: options.KeepCorosync}}
			if r.root != nil {
				_ = c.CheckAgents(ctx, p, r.root, options) // those that fail again have just been reported
			}
		}
		p.AddFindings(r.Findings)
	case p.Journal.Next == cutover.Done:
		r.addGap("the nodes were not checked, because they already run Mainstay")
		return
	case p.Journal.Next != cutover.Hold:
		r.addGap(`the nodes were not checked, because a migration is unfinished; continue it with "mainstay migrate run"`)
		return
	}
	r.Findings = append(r.Findings[:0:0], p.Findings...) // the nodes have repeated the checks of the files
	r.Gaps = append(r.Gaps, p.Unchecked...)
}

func inOneLine(err error) string {
	return strings.NewReplacer("\n  ", "; ", "\n", "; ").Replace(err.Error())
}
