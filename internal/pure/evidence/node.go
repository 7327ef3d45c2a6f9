package evidence

import (
	"slices"

	"mainstay/cib"
)

// IsAbsent reports whether no operation can reach the node of a <node_state>: it is outside the
// membership or, for a remote or guest node, no member has its connection.
func IsAbsent(root, state *cib.Elem) bool {
	if state.Get("in_ccm") != "true" {
		return true
	}
	return isRemote(state) && !slices.ContainsFunc(root.Child("status").Kids(), func(host *cib.Elem) bool {
		return !isRemote(host) && host.Get("in_ccm") == "true" &&
			MayBeActive(histories(host).ChildID("lrm_resource", state.ID()))
	})
}

// IsDown reports whether the node of a <node_state> has shut down cleanly, was fenced, or was
// confirmed to be off. Only the resources that Active lists can run there.
func IsDown(state *cib.Elem) bool { return state.Get("expected") == "down" }

// Active lists the resources that a <node_state> has on record as possibly active.
func Active(state *cib.Elem) (ids []string) {
	for _, history := range histories(state).Kids() {
		if MayBeActive(history) {
			ids = append(ids, history.ID())
		}
	}
	return ids
}

func isRemote(state *cib.Elem) bool { return state.Get("remote_node") == "true" }

func histories(state *cib.Elem) *cib.Elem { return state.Path("lrm", "lrm_resources") }
