package cib

// HistoryLost is an attribute of <node_state>. A positive value says that the node has lost its
// operation journal in this boot, so that it is probed even where probes are turned off.
const HistoryLost = "history-lost"

// HistoryUnknown is set beside HistoryLost if the CIB had no complete record of the node. Anything
// may be half-stopped there, so the node is fenced.
const HistoryUnknown = "history-unknown"

// InMaintenance is "1" in the <node_state> of a remote or guest node that was in maintenance mode, or
// had an unmanaged connection, in the DC's last transition.
const InMaintenance = "node_in_maintenance"

// ConnectionLost is an attribute of a remote or guest node's <node_state>: the ID of the member that
// has lost its connection. Only the next connection empties it.
const ConnectionLost = "connection-lost"

// LeftAt is the transient attribute of a remote node that has asked to leave or was lost in
// maintenance, until it is back: its address.
const LeftAt = "#left-at"

// Transient looks an attribute up in a <node_state>, in the set with an id or, for "", in all.
func Transient(state *Elem, set, name string) (string, bool) {
	for ia := range state.Child("transient_attributes").Named("instance_attributes") {
		if set != "" && ia.ID() != set {
			continue
		}
		for nv := range ia.Named("nvpair") {
			if nv.Get("name") == name {
				return nv.Get("value"), true
			}
		}
	}
	return "", false
}

// NodeState is the <node_state> of the node with a name, nil if there is none.
func NodeState(root *Elem, name string) *Elem {
	status := root.Child("status")
	if ns := status.ChildID("node_state", name); ns != nil && ns.Get("uname") == name { // a remote node, of which there may be a thousand
		return ns
	}
	for ns := range status.Named("node_state") {
		if ns.Get("uname") == name {
			return ns
		}
	}
	return nil
}

// RemoteState is a <node_state> of a remote or guest node that says nothing else.
func RemoteState(name string) *Elem {
	return New("node_state", Attr{"id", name}, Attr{"uname", name}, Attr{"remote_node", "true"})
}

// WithoutHistory is a CIB without the results of operations.
func WithoutHistory(root *Elem) *Elem {
	status := root.Child("status")
	if status == nil { // an access list may hide it
		return root
	}
	var states []*Elem
	for _, state := range status.Kids() {
		states = append(states, state.Drop(func(k *Elem) bool { return k.Name() == "lrm" }))
	}
	return root.Put(status.WithKids(states))
}
