package nodecmd

import (
	"context"
	"fmt"

	"mainstay/cib"
	"mainstay/internal/face"
	"mainstay/internal/pure/disruption"
)

// admitStandby checks a change of the nodes' standby mode.
func (a *app) admitStandby(ctx context.Context, root *cib.Elem, nodes []string, on bool) error {
	if a.CIBFile() != "" {
		return nil
	}
	if !on {
		return a.admitReturn(ctx, root, nodes)
	}
	var steps []disruption.Step
	for _, node := range nodes {
		if o, held := disruption.FindStandbyHolder(root, node); held {
			a.Errorf("warning: this standby will not be kept: %s has drained %s, and brings it online afterwards\n"+
				"  remedy: %s; then repeat this command\n", o.Kind.Title(), node, o.Remedy)
			continue
		}
		steps = append(steps, disruption.Step{Kind: disruption.Manual, Node: node})
	}
	return a.WarnOfSteps(ctx, root, steps...)
}

func (a *app) admitReturn(ctx context.Context, root *cib.Elem, nodes []string) error {
	state, _ := a.Client().Node(ctx) // without the fencing history, the check is only stricter
	if state != nil && state.Hidden != nil {
		return nil // ACLs make healthy nodes appear to be down
	}
	var warnings []string
	for _, r := range disruption.AdmitReturn(nodes, disruption.Facts{CIB: root, Now: a.Now(), State: state}) {
		if r.NeedsForce && !a.Force {
			return face.Failf(face.Unsafe, "%s\n  remedy: %s, or accept the loss with --force", r.Problem, r.Remedy)
		}
		warnings = append(warnings, r.Problem+"\n  remedy: "+r.Remedy)
	}
	for _, node := range nodes {
		if o, held := disruption.FindStandbyHolder(root, node); held {
			warnings = append(warnings, fmt.Sprintf("%s has drained %s, and fails if it returns now\n  remedy: %s",
				o.Kind.Title(), node, o.Remedy))
		}
	}
	return a.Warn(ctx, warnings...)
}
