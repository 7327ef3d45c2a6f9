package evidence

import (
	"slices"

	"mainstay/cib"
)

// IsAbsent reports whether no operation can reach the node of a <node_state>: it is outside the
// membership or, for a remote or guest node, no member has its connection.
func IsAbsent(root, state *cib.Elem) bool { return isAbsent(listHosts(root), state) }

func isAbsent(hosts []*cib.Elem, state *cib.Elem) bool {
	isConnected := func(host *cib.Elem) bool { return isEstablished(host.ChildID("lrm_resource", state.ID())) }
	return state.Get("in_ccm") != "true" ||
		isRemote(state) && (state.Get(cib.ConnectionLost) != "" || !slices.ContainsFunc(hosts, isConnected))
}

// isEstablished reports whether the latest operation in the history of a connection has left it up.
func isEstablished(history *cib.Elem) bool {
	return MayBeActive(history) && stateAfter(findLatest(history)) == Started
}

// listHosts returns the <lrm_resources> of the members.
func listHosts(root *cib.Elem) (hosts []*cib.Elem) {
	for state := range root.Child("status").Named("node_state") {
		if !isRemote(state) && state.Get("in_ccm") == "true" {
			hosts = append(hosts, histories(state))
		}
	}
	return hosts
}

// IsDown reports whether the node of a <node_state> has shut down cleanly, was fenced, or was
// confirmed to be off. Only the resources that Active lists can run there.
func IsDown(state *cib.Elem) bool { return state.Get("expected") == "down" }

// HasDeparted reports whether a node is down, or is a remote node that has left or was lost. Unlike
// IsAbsent, it is false while a connection merely moves.
func HasDeparted(root, state *cib.Elem) bool {
	if !isRemote(state) {
		return IsDown(state)
	}
	_, isLeaving := cib.Transient(state, "", cib.LeftAt)
	return IsDown(state) || state.Get(cib.ConnectionLost) != "" || isLeaving && IsAbsent(root, state)
}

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
