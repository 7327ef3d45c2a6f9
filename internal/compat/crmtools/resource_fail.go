package crmtools

import (
	"cmp"
	"context"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/face"
	"mainstay/status"
)

// failResource has the cluster take a resource for failed. Record and fail count are one
// change, so that the plan for the recovery heeds migration-threshold.
func (o *resourceOptions) failResource(ctx context.Context, w *world, p *cib.Place) error {
	node, err := intent.NeedNode(w.root, o.node)
	if err != nil {
		return err
	}
	if p.Elem.Name() != "primitive" {
		return refuse(face.NoSuch, "%s is a %s; specify one of its primitives", o.rsc, p.Elem.Name())
	}
	name := node.Elem.Get("uname")
	if slices.ContainsFunc(w.c.Nodes, func(n status.Node) bool { return n.Name == name && !n.Online }) {
		return refuse(face.NoSuch, "node %s is offline; run \"crm_resource --locate -r %s\" to see where %[2]s is running", name, o.rsc)
	}
	// Only the instances of a unique clone have their number in the history.
	all := cib.NodeState(w.root, name).Path("lrm", "lrm_resources")
	lrm := cmp.Or(all.ChildID("lrm_resource", o.rsc), all.ChildID("lrm_resource", p.Elem.ID()))
	if lrm == nil {
		return refuse(face.NoSuch, "%s has no operation history on node %s", o.rsc, o.node)
	}
	edits, err := countFailure(w.root, node, lrm.ID()+"#asyncmon_0", o.env.Now())
	if err != nil {
		return err
	}
	return o.env.Edit(ctx, w.root, append(edits, failure(node.Elem, lrm, o.env.Now())))
}

// countFailure makes the edits that raise the fail count of an operation on a node that has a state.
func countFailure(root *cib.Elem, node *cib.Place, op string, now time.Time) ([]cib.Edit, error) {
	at, _ := intent.OfTransient(root, node)
	had, _ := at.Get("fail-count-" + op)
	n, _ := cib.ParseScore(had.Value) // none is 0
	edits := at.Set("fail-count-"+op, itoa(cib.AddScores(n, 1))).Edits
	root, err := cib.Apply(root, edits) // which may make the set of attributes
	if err != nil {
		return nil, err
	}
	at, _ = intent.OfTransient(root, node)
	return append(edits, at.Set("last-failure-"+op, itoa(int(now.Unix()))).Edits...), nil
}

// failure is the edit that adds a failed monitor to the history of a resource.
func failure(node, lrm *cib.Elem, now time.Time) cib.Edit {
	call := 0
	for _, op := range sortedOps(lrm, false) {
		call = max(call, atoi(op.Get("call-id")))
	}
	const uuid = "00000000-0000-0000-0000-000000000000"
	key := "-1:-1:0:" + uuid
	op := element("lrm_rsc_op", "id", lrm.ID()+"_last_failure_0", "operation_key", lrm.ID()+"_asyncmon_0", "operation", "asyncmon",
		"crm-debug-origin", "crm_resource", "crm_feature_set", cib.FeatureSet, "transition-key", key, "transition-magic", "0:1;"+key,
		"exit-reason", "Simulated failure", "on_node", node.Get("uname"), "call-id", itoa(call+1), "rc-code", "1", "op-status", "0", "interval", "0",
		"last-rc-change", itoa(int(now.Unix())), "exec-time", "0", "queue-time", "0")
	return cib.Edit{Op: cib.OpModify, XPath: "/cib/status/node_state[@id='" + node.ID() + "']/lrm/lrm_resources/lrm_resource[@id='" + lrm.ID() + "']",
		Elem: lrm.WithKids([]*cib.Elem{op})}
}
