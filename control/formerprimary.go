package control

import (
	"slices"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/internal/pure/evidence"
)

// BanFormerPrimaries returns the CIB to schedule, in which a failed former primary cannot be promoted
// while its successor is healthy.
//
// A permanent promotion score survives fencing, so a crashed primary can return with the highest one.
// Like Pacemaker, the scheduler would demote the successor and recover the outdated instance in its place.
// Even the announcement of that plan is harmful: PAF starts the crashed server as a second primary.
//
// The ban follows from the CIB alone, so it outlasts a cleanup and a change of DC.
func BanFormerPrimaries(root *cib.Elem) *cib.Elem {
	for _, clone := range root.Path("configuration", "resources").Kids() {
		if clone.Name() != "clone" && clone.Name() != "master" {
			continue
		}
		for _, node := range listFormerPrimaries(root, clone) {
			ban := cib.New("rsc_location").With("id", "failed-former-primary-"+clone.ID()+"-on-"+node).
				With("rsc", clone.ID()).With("role", "Promoted").With("node", node).With("score", "-INFINITY")
			config := root.Child("configuration")
			constraints := cib.New("constraints").WithKids(config.Child("constraints").Kids())
			root = root.Put(config.Put(constraints.Append(ban)))
		}
	}
	return root
}

// listFormerPrimaries returns the nodes on which a clone must not be promoted.
func listFormerPrimaries(root, clone *cib.Elem) (nodes []string) {
	for _, member := range slices.Concat(clone.Kids(), clone.Child("group").Kids()) {
		if member.Name() != "primitive" {
			continue
		}
		primaries, failed := classifyInstances(root, member.ID())
		if primaries > 0 && len(failed) > 0 &&
			primaries >= option.PromotedMax.Get(resolve.AsWritten(root).Resource(clone.ID()).Meta()) {
			nodes = append(nodes, failed...)
		}
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// classifyInstances counts the healthy primaries, including promotions in progress, and lists the nodes
// whose instance is in an unknown state and may have been a primary.
func classifyInstances(root *cib.Elem, id string) (primaries int, failed []string) {
	for state := range root.Child("status").Named("node_state") {
		node, history := state.Get("uname"), state.Path("lrm", "lrm_resources").ChildID("lrm_resource", id)
		// A cleanup or failure-timeout can erase the role from the history, but not the score.
		if !slices.ContainsFunc(history.Kids(), showsPromotedRole) && !hasPermanentScore(root, state, id) {
			continue
		}
		last := history.ChildID("lrm_rsc_op", id+"_last_0")
		switch known := evidence.StateOf(evidence.Reduce(history)); {
		case evidence.IsAbsent(root, state):
		case known == evidence.Promoted, pending(last) && last.Get("operation") == "promote":
			primaries++
		case known == evidence.Possible:
			failed = append(failed, node)
		}
	}
	return primaries, failed
}

func showsPromotedRole(op *cib.Elem) bool {
	task, rc := op.Get("operation"), agent.Code(atoi(op.Get("rc-code")))
	return task == "promote" || task == "demote" ||
		rc == agent.RunningPromoted || rc == agent.DegradedPromoted || rc == agent.FailedPromoted
}

func hasPermanentScore(root, state *cib.Elem, id string) bool {
	isScore := func(pair *cib.Elem) bool { return pair.Get("name") == "master-"+id }
	for set := range root.Path("configuration", "nodes").ChildID("node", state.ID()).Named("instance_attributes") {
		if slices.ContainsFunc(set.Kids(), isScore) {
			return true
		}
	}
	return false
}
