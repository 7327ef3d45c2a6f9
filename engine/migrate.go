package engine

import (
	"slices"

	"mainstay/agent"
	"mainstay/control"
	"mainstay/engine/internal/message"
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
func (e *Engine) expect(m control.Migrating) {
	if m.To == e.name || e.remotes.IsConnected(m.To) {
		e.execute(m.To, lrm.Coming{Rsc: m.Rsc, From: m.From})
	}
	e.controlIn(m)
}

// expectAgain does so for the migrations that are under way when a view begins. A daemon
// that has just started did not hear their orders, and its probe may come before they end.
func (e *Engine) expectAgain() {
	for node := range e.replica.Root().Child("status").Named("node_state") {
		for r := range node.Path("lrm", "lrm_resources").Named("lrm_resource") {
			for op := range r.Named("lrm_rsc_op") {
				if op.Get("operation") == "migrate_to" && op.Get("op-status") == "-1" && r.Get("type") != agent.Connection().Type {
					e.expect(control.Migrating{Rsc: r.ID(), From: node.Get("uname"), To: op.Get("migrate_target")})
				}
			}
		}
	}
}

// disown has nodes looked at again to which this one, which leaves, sent something
// that it still has on record. A connection is made by its target, which knows of it.
func (e *Engine) disown() {
	for r := range e.lrm.History().Child("lrm_resources").Named("lrm_resource") {
		for op := range r.Named("lrm_rsc_op") {
			if to := op.Get("migrate_target"); op.Get("operation") == "migrate_to" && to != "" && to != e.name && e.facts().RemoteState(r.ID()) == nil {
				e.multicast(message.Message{Cleanup: &message.Cleanup{Node: to, Rsc: r.ID()}})
			}
		}
	}
}
