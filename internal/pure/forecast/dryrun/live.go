package dryrun

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/graph"
	"mainstay/internal/pure/evidence"
	"mainstay/sched"
)

// LiveOutcome is Outcome with the records that daemons write and crm_simulate does not: of unfencing,
// remote connections, deleted histories and superseded operations. The next transition depends on them.
func LiveOutcome(in sched.Input, g *graph.Graph) *cib.Elem {
	l := NewLedger(in.CIB, in.Now)
	l.Execute(g, Options{live: true})
	return l.Close().Sealed()
}

// recordSideEffects follows the usual record of a successful action.
func (l *Ledger) recordSideEffects(a *graph.Action) {
	switch {
	case a.Task == "stonith":
		l.recordFencing(a)
	case a.Rsc == nil:
	case a.Task == "delete" || a.Task == "lrm_delete":
		l.node(a.Node, "").deleteHistory(a.Rsc)
	case a.Kind == graph.Resource && a.Task != "notify":
		l.node(a.Node, "").dropSuperseded(a)
		if a.Task == "start" && a.Rsc.Class+":"+a.Rsc.Provider+":"+a.Rsc.Type == agent.Connection().String() {
			l.recordConnection(a.Rsc.ID)
		}
	}
}

func (l *Ledger) recordFencing(a *graph.Action) {
	b := l.node(a.Node, "")
	set := func(name, value string) { b.setAttribute(name, func(string) string { return value }) }
	switch {
	case isUnfencing(a):
		set("#node-unfenced", l.stamp)
		set("#digests-all", a.Attr("CRM_meta_digests_all"))
		set("#digests-secure", a.Attr("CRM_meta_digests_secure"))
	case b.state.Get("remote_node") == "true":
		b.state = b.state.With("node_fenced", l.stamp)
	}
}

// recordGuestStop keeps the guest's attributes, because its agents set their promotion scores again.
func (l *Ledger) recordGuestStop(node string) {
	b := l.setUp(node, false)
	b.list = nil
	clear(b.at)
}

func isUnfencing(a *graph.Action) bool {
	return cmp.Or(a.Attr("CRM_meta_fencing_action"), a.Attr("CRM_meta_stonith_action")) == "on"
}

// recordConnection leaves node_fenced, so that no forecast relies on the return of a fenced node.
func (l *Ledger) recordConnection(node string) {
	b := l.setUp(node, true)
	b.state = b.state.Without(cib.ConnectionLost)
}

// findHistoryID returns the ID of an instance's history. Old versions of Pacemaker numbered those of
// anonymous clones, and the scheduler may have given the instance another number.
func (b *nodeBook) findHistoryID(r *graph.Rsc) string {
	if _, ok := b.at[r.ID]; r.LongID == "" || ok && !strings.Contains(r.ID, ":") {
		return r.ID
	}
	base, _, _ := strings.Cut(r.ID, ":")
	prefix := base + ":"
	for _, h := range b.list {
		if strings.HasPrefix(h.rsc.ID(), prefix) && evidence.MayBeActive(h.elem()) {
			return h.rsc.ID()
		}
	}
	if _, ok := b.at[r.LongID]; ok {
		return r.LongID
	}
	return r.ID
}

func (b *nodeBook) deleteHistory(r *graph.Rsc) {
	id := b.findHistoryID(r)
	b.list = slices.DeleteFunc(b.list, func(h history) bool { return h.rsc.ID() == id })
	clear(b.at)
	for i, h := range b.list {
		b.at[h.rsc.ID()] = i
	}
}

// dropSuperseded removes the records that an executor would overwrite or cancel, whatever their IDs.
func (b *nodeBook) dropSuperseded(a *graph.Action) {
	at, ok := b.at[b.findHistoryID(a.Rsc)]
	if !ok {
		return
	}
	h := b.opened(at)
	latest, interval := strconv.Itoa(h.lastCall()), cmp.Or(a.Attr("CRM_meta_interval"), "0")
	h.entries = slices.DeleteFunc(h.entries, func(op *cib.Elem) bool {
		task, isSameInterval := op.Get("operation"), cmp.Or(op.Get("interval"), "0") == interval
		switch {
		case strings.HasSuffix(op.ID(), "_last_failure_0"):
			return false
		case a.Task == "cancel":
			return isSameInterval && task == a.Attr("CRM_meta_operation")
		}
		return isSameInterval && task == a.Task && op.Get("call-id") != latest
	})
}
