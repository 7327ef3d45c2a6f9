package control

import (
	"slices"

	"mainstay/cib"
	"mainstay/internal/pure/evidence"
	"mainstay/replica"
)

// listInterruptedDrains turns the shutdown of a remote node into a standby while it has resources, and has lost
// the member that was connected to it. The scheduler does not reconnect a node that is shutting down, and
// would fence it. Once it is connected, the node repeats its request to leave.
func listInterruptedDrains(root *cib.Elem) (changes []replica.Attribute) {
	states := root.Child("status").Kids()
	for _, state := range states {
		node := state.Get("uname")
		isLostHolder := func(member *cib.Elem) bool {
			history := member.Path("lrm", "lrm_resources").ChildID("lrm_resource", node)
			return member.Get("in_ccm") != "true" && !evidence.IsDown(member) && reached(history)
		}
		if isDraining(state) && evidence.IsAbsent(root, state) && slices.ContainsFunc(states, isLostHolder) {
			changes = append(changes,
				replica.Attribute{Node: node, Name: "shutdown", Value: "0"},
				replica.Attribute{Node: node, Name: cib.LeftAt, Delete: true},
				replica.Attribute{Node: node, Name: "standby", Value: "true"})
		}
	}
	return changes
}

func isDraining(state *cib.Elem) bool {
	if state.Get("remote_node") != "true" || state.Get("in_ccm") != "true" || evidence.IsDown(state) ||
		state.Get(cib.ConnectionLost) != "" || state.Get(cib.InMaintenance) == "1" {
		return false
	}
	_, isLeaving := cib.Transient(state, "", cib.LeftAt)
	return isLeaving && len(evidence.Active(state)) > 0
}
