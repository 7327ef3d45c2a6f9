package crmtools

import (
	"cmp"
	"context"
	"slices"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/face"
	"mainstay/internal/pure/failreport"
	"mainstay/status"
)

// failResource has the cluster take a resource for failed.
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
	edits, err := failreport.Edits(w.root, node, lrm, "Simulated failure", o.env.Now())
	if err != nil {
		return err
	}
	return o.env.Edit(ctx, w.root, edits)
}
