package plan

import (
	"context"
	"slices"

	"mainstay/insight"
	"mainstay/internal/api/client"
	"mainstay/ops"
)

// askSites completes a plan that changes a ticket. A copy of this cluster cannot tell what the
// other sites would do, so the real node asks them.
func (p *Plan) askSites(ctx context.Context, node *client.Client) error {
	for _, r := range p.asked {
		q, is := r.(ops.ChangeTicket)
		if !is {
			continue
		}
		if node == nil {
			return &ops.Problem{Kind: ops.Invalid, Msg: "planning a ticket change requires a connection to the live sites", Remedy: "run the command on a cluster node, without CIB_file"}
		}
		told, err := client.Do[ops.TicketPlan](ctx, node, ops.ForeseeTicket(q))
		if err != nil {
			return err
		}
		p.Requests = []string{told.Request}
		p.Actions, p.Outages = append(p.Actions, told.Actions...), append(p.Outages, told.Outages...)
		// A service that stops at one site and starts at the other is away once, not twice.
		p.Sentence = insight.PlanSentence(moves(p.Actions), p.Outages)
		for _, text := range told.Warnings {
			p.Problems = append(p.Problems, ops.TextProblem{Severity: "warning", Text: text})
		}
		if len(told.Warnings) > 0 { // "nothing else is touched" is not known then
			p.Sentence = told.Request
		}
	}
	return nil
}

// moves joins the stop of a resource and its later start.
func moves(actions []ops.PlannedAction) []ops.PlannedAction {
	var out []ops.PlannedAction
	for _, a := range actions {
		at := slices.IndexFunc(out, func(o ops.PlannedAction) bool { return o.Verb == "stop" && o.Resource == a.Resource })
		if at < 0 || a.Verb != "start" {
			out = append(out, a)
			continue
		}
		out[at].Verb, out[at].To = "move", a.To
	}
	return out
}
