package authorize

import (
	"cmp"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/internal/pure/evidence"
	"mainstay/ops"
	"mainstay/replica"
)

func (g Grant) checkEdit(q ops.Edit) error {
	if now := cib.VersionOf(g.root); q.Base != nil && !q.Base.SameConfiguration(now) {
		return ops.StaleProblem(*q.Base, now)
	}
	_, blind := g.Readable()
	after, err := cib.Apply(g.root, q.Edits)
	if err != nil {
		return cmp.Or(blind, err) // the error would show whether an element exists
	}
	edits := q.Edits
	if changesRoot(g.root, after) {
		edits = []cib.Edit{{Op: cib.OpBump}} // which needs write access to <cib>
	}
	if err := cib.CheckWrite(g.root, after, g.Account, edits...); err != nil {
		return deny(err.Error(), "")
	}
	if after.Equal(g.root) {
		return blind // success would confirm a hidden value
	}
	return nil
}

// changesRoot reports whether an edit sets the quorum, the DC or the version. cib.CheckWrite ignores
// them, because the patch for any change of the configuration carries the next epoch.
func changesRoot(before, after *cib.Elem) bool {
	allowed, got := cib.VersionOf(before), cib.VersionOf(after)
	if !after.Child("configuration").Equal(before.Child("configuration")) {
		allowed.Epoch++
	}
	return got.AdminEpoch > allowed.AdminEpoch || got.Epoch > allowed.Epoch ||
		after.Get("have-quorum") != before.Get("have-quorum") || after.Get("dc-uuid") != before.Get("dc-uuid")
}

// checkAttribute requires write access to a transient attribute, as it is and as it would be.
func (g Grant) checkAttribute(q ops.SetAttribute) error {
	nodes := []string{q.Node}
	if q.Private || q.Delay != nil { // these apply to the attribute on all nodes
		for state := range g.root.Child("status").Named("node_state") {
			nodes = append(nodes, state.Get("uname"))
		}
	}
	var u replica.Update
	for _, node := range nodes {
		// The default set is always checked, or a caller could name a set after any object that it may write.
		for _, set := range []string{"", q.Set} {
			u.Attributes = append(u.Attributes, replica.Attribute{Node: node, Set: set, Name: q.Name, Value: q.Value})
		}
	}
	after, err := replica.Applied(g.root, u)
	if _, set := cib.Transient(cib.NodeState(after, q.Node), "", q.Name); err != nil || !set {
		return g.needStatus() // an unknown node
	}
	isAttribute := func(at *cib.Place) bool {
		return at.Elem.Name() == "nvpair" && at.Elem.Get("name") == q.Name && slices.Contains(nodes, nodeOf(at))
	}
	what := "the transient attribute " + q.Name + " in /cib/status"
	return cmp.Or(g.needWrite(g.root, isAttribute, what), g.needWrite(after, isAttribute, what))
}

// checkCleanup requires write access to the history that would be deleted, as Pacemaker does.
func (g Grant) checkCleanup(q ops.Cleanup) error {
	ids := evidence.HistoryIDs(resolve.AsWritten(g.root), q.Resource)
	var nodes []string
	states := slices.Clone(g.root.Child("status").Kids())
	for i, state := range states {
		if name := state.Get("uname"); state.Name() == "node_state" && (q.Node == "" || q.Node == name) {
			nodes, states[i] = append(nodes, name), withHistoryOf(state, ids)
		}
	}
	if len(nodes) == 0 {
		return g.needStatus()
	}
	isAffected := func(at *cib.Place) bool {
		id := at.Elem.ID()
		return at.Elem.Name() == "lrm_resource" && slices.Contains(nodes, nodeOf(at)) &&
			(q.Resource == "" || slices.Contains(ids, id) || slices.Contains(ids, baseID(id)))
	}
	what := "the history of " + cmp.Or(q.Resource, "all resources") + " in /cib/status"
	return g.needWrite(g.root.Put(g.root.Child("status").WithKids(states)), isAffected, what)
}

// withHistoryOf adds the entries that a <node_state> lacks. A cleanup clears fail counts even there.
func withHistoryOf(state *cib.Elem, ids []string) *cib.Elem {
	history := cmp.Or(state.Path("lrm", "lrm_resources"), cib.New("lrm_resources"))
	for _, id := range ids {
		if history.ChildID("lrm_resource", id) == nil {
			history = history.Append(cib.New("lrm_resource", cib.Attr{Name: "id", Value: id}))
		}
	}
	return state.Put(cmp.Or(state.Child("lrm"), cib.New("lrm", cib.Attr{Name: "id", Value: state.ID()})).Put(history))
}

func (g Grant) needStatus() error {
	tree := g.root.Put(cmp.Or(g.root.Child("status"), cib.New("status")))
	return g.needWrite(tree, func(at *cib.Place) bool { return at.Elem.Name() == "status" }, "/cib/status")
}

// needWrite requires write access to the selected elements of a tree, and to everything in them.
func (g Grant) needWrite(tree *cib.Elem, selects func(*cib.Place) bool, what string) error {
	rights := cib.Rights(tree, g.Account)
	var allows func(at *cib.Place, selected bool) bool
	allows = func(at *cib.Place, selected bool) bool {
		if selected = selected || selects(at); selected {
			if _, write := rights(at); !write {
				return false
			}
		}
		for i := range at.Elem.Kids() {
			if !allows(at.Kid(i), selected) {
				return false
			}
		}
		return true
	}
	if !allows(&cib.Place{Elem: tree}, false) {
		return g.refuseWithoutRole("with write access to " + what)
	}
	return nil
}

func isAny(*cib.Place) bool { return true }

// nodeOf returns the name of the node in whose status an element is, or "".
func nodeOf(at *cib.Place) string {
	for ; at != nil; at = at.Up {
		if at.Elem.Name() == "node_state" {
			return at.Elem.Get("uname")
		}
	}
	return ""
}

// baseID removes the number of a clone instance.
func baseID(id string) string {
	base, _, _ := strings.Cut(id, ":")
	return base
}
