package resourcecmd

import (
	"context"
	"slices"

	"mainstay/cib"
	"mainstay/errand"
	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/internal/face/session"
	"mainstay/internal/pure/disruption"
	"mainstay/internal/pure/forecast"
	"mainstay/ops"
	"mainstay/status"
)

// admitMove warns about the edits of a move or ban, and adds those that keep two primaries from overlapping.
func (a *app) admitMove(ctx context.Context, root *cib.Elem, edits []cib.Edit, target string) ([]cib.Edit, error) {
	if a.CIBFile() != "" {
		return edits, nil
	}
	steps := []disruption.Step{{Kind: disruption.Manual}}
	if errand.HasPromotable(root, a.Now()) {
		outcome, err := forecast.After(root, a.Now(), forecast.Edits(edits))
		if err != nil {
			return nil, err
		}
		risks := disruption.AdmitUnban(outcome.CIB, disruption.Facts{CIB: root, Now: a.Now()})
		if len(risks) > 0 && !a.Force {
			return nil, face.Failf(face.Unsafe, "%s\n  remedy: %s, or accept the loss with --force",
				risks[0].Problem, risks[0].Remedy)
		}
		for _, r := range disruption.AdmitBan(outcome.CIB, disruption.Facts{CIB: root, Now: a.Now()}) {
			if err := a.Warn(ctx, r.Problem+"\n  remedy: "+r.Remedy); err != nil {
				return nil, err
			}
		}
		steps = append(steps, listSwitches(outcome.Plans[0].Status, outcome.Status, target)...)
	}
	if err := a.WarnOfSteps(ctx, root, steps...); err != nil {
		return nil, err
	}
	stops, err := errand.HandoverEdits(root, edits, a.Now(), max(a.Timeout, session.DefaultTimeout))
	return slices.Concat(edits, stops), err
}

// listSwitches includes the primaries that merely follow the moved resource.
func listSwitches(before, after *status.Cluster, target string) (steps []disruption.Step) {
	for _, r := range before.Resources {
		if !r.Promotable {
			continue
		}
		promoted := after.Active(r.ID, status.Promoted)
		for _, node := range before.Active(r.ID, status.Promoted) {
			step := disruption.Step{Kind: disruption.Manual, Node: node, Resources: []string{r.ID}}
			if slices.Contains(promoted, target) {
				step.Target = target
			}
			if !slices.Contains(promoted, node) {
				steps = append(steps, step)
			}
		}
	}
	return steps
}

// planRoll refuses early what the DC would halt. The nodes' results can be minutes old, so a fault
// counts only if it outlasts another check.
func (a *app) planRoll(ctx context.Context, root *cib.Elem, resources []string) (*errand.RollPlan, error) {
	isFaulty := func(r ops.Replica) bool {
		return r.State != ops.ReplicaCurrent && r.State != ops.ReplicaUnsupported || r.Indispensable != ""
	}
	matters := func(r ops.Replica) bool { return isFaulty(r) && !r.Settling && slices.Contains(resources, r.Resource) }
	replicas := a.Client().ListReplicas(ctx)
	if slices.ContainsFunc(replicas, matters) && a.Client().Tell(ctx, ops.RepeatChecks{}) == nil {
		replicas = slices.DeleteFunc(a.Client().ListReplicas(ctx), func(r ops.Replica) bool { return r.Settling })
	} else {
		replicas = slices.DeleteFunc(replicas, isFaulty)
	}
	return errand.PlanRollWithReplicas(root, resources, a.Now(), a.Timeout, replicas)
}

// warnOfFindings does not refuse, because a restart is a common repair.
func (a *app) warnOfFindings(ctx context.Context, root *cib.Elem, resources []string) {
	findings, err := client.Do[ops.Findings](ctx, a.Client(), ops.ReadFindings{Recent: true})
	if err != nil { // an older daemon, or a user who may not read them
		return
	}
	facts := disruption.Facts{CIB: root, Now: a.Now(), Findings: findings.Findings}
	for _, o := range disruption.Admit(disruption.Step{Kind: disruption.Roll, Resources: resources}, facts) {
		if o.Cause == disruption.Finding {
			a.Errorf("warning: %s\n", o.Problem)
		}
	}
}
