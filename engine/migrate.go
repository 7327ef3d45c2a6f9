package engine

import (
	"slices"

	"mainstay/control"
	"mainstay/graph"
	"mainstay/lrm"
	"mainstay/ring"
)

// A live migration that is not carried to its end is known to its source alone: there
// it says that the resource went elsewhere, while the target last found that it is not
// there. When the source's history goes, because it leaves, is fenced or starts anew,
// the resource would be taken to run nowhere, and be started a second time.

// void begins a view for this node's executor.
func (e *Engine) void(x ring.Install) {
	var lost []string
	for _, id := range slices.Concat(x.Left, x.Joined) {
		lost = append(lost, e.nameOf(id))
	}
	e.lrmIn(lrm.Void{Lost: lost})
	e.emit(Remote{In: lrm.Void{Lost: lost}})
}

// expect tells the target of a migration what is on its way there.
func (e *Engine) expect(a *graph.Action) {
	to := a.Attr("CRM_meta_migrate_target")
	if to == e.name || e.connected[to] {
		e.execute(to, lrm.Coming{Rsc: a.Rsc.ID, From: a.Node})
	}
	e.controlIn(control.Migrating{Rsc: a.Rsc.ID, From: a.Node, To: to})
}

// disown has nodes looked at again to which this one, which leaves, sent something
// that it still has on record. A connection is made by its target, which knows of it.
func (e *Engine) disown() {
	for r := range e.lrm.History().Child("lrm_resources").Named("lrm_resource") {
		for op := range r.Named("lrm_rsc_op") {
			if to := op.Get("migrate_target"); op.Get("operation") == "migrate_to" && to != "" && to != e.name && e.remoteState(r.ID()) == nil {
				e.multicast(message{Clean: &clean{Node: to, Rsc: r.ID()}})
			}
		}
	}
}
