package journal

import (
	"slices"
	"strconv"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/lrm"
	"mainstay/replica"
)

// Merge completes the <lrm> of a node that asks its peers with their record of it.
//
// All members compute this when a membership forms, so its result must not change within a message
// version.
func Merge(own, recorded *cib.Elem) *cib.Elem {
	resources := own.Child("lrm_resources")
	if resources == nil {
		return own
	}
	for _, history := range missing(own, recorded.Child("lrm_resources")) {
		resources = resources.Drop(func(r *cib.Elem) bool { return r.ID() == history.ID() }).Append(history)
	}
	return own.Put(resources)
}

// Recall returns the input that has a node's executor take over what Merge adds. recorded is
// an <lrm_resources>.
func Recall(own, recorded *cib.Elem, state State) lrm.Recall {
	in := lrm.Recall{ParametersLost: state == Lost}
	for _, history := range missing(own, recorded) {
		in.Resources = append(in.Resources, string(history.AppendXML(nil, false)))
	}
	return in
}

// missing returns the recorded histories that know more than the node's own. A resource that was
// last seen inactive is left to a probe, because its start may not have been reported.
func missing(own, recorded *cib.Elem) []*cib.Elem {
	var out []*cib.Elem
	for history := range recorded.Named("lrm_resource") {
		mine := own.Child("lrm_resources").ChildID("lrm_resource", history.ID())
		switch {
		case lrm.EndsWithDaemon(agentOf(history)), !replica.Holds(history) && !hasFailure(history):
		case slices.ContainsFunc(mine.Kids(), changesState): // this daemon has acted since
		case replica.Holds(mine) && (!replica.Holds(history) || !hasFailure(history) && !slices.ContainsFunc(history.Kids(), changesState)):
		default:
			out = append(out, closed(history))
		}
	}
	return out
}

// closed returns a history without what ended with the daemon: pending operations have failed, and
// the DC has to order the monitors again.
func closed(history *cib.Elem) *cib.Elem {
	var ops []*cib.Elem
	last := 0
	for _, op := range history.Kids() {
		call, _ := strconv.Atoi(op.Get("call-id")) // a record without one is the oldest
		last = max(last, call)
	}
	for _, op := range history.Kids() {
		switch recurring := op.Get("interval") != "0"; {
		case pending(op) && changesState(op):
			ops = append(ops, lrm.Interrupted(op, last+1))
		case pending(op), recurring && !failed(op):
		default:
			ops = append(ops, op)
		}
	}
	return history.WithKids(ops)
}

func pending(op *cib.Elem) bool { return op.Get("op-status") == strconv.Itoa(int(agent.Pending)) }

func changesState(op *cib.Elem) bool {
	return op.Get("interval") == "0" && op.Get("operation") != "monitor"
}

func failed(op *cib.Elem) bool {
	rc := op.Get("rc-code")
	return !pending(op) && (op.Get("op-status") != "0" || rc != "0" && rc != "8" && (rc != "7" || op.Get("interval") != "0" || changesState(op)))
}

// hasFailure reports whether a history has a failure or a shutdown lock, which a probe would erase.
func hasFailure(history *cib.Elem) bool {
	return history.Get("shutdown-lock") != "" || slices.ContainsFunc(history.Kids(), failed)
}

func agentOf(history *cib.Elem) agent.Name {
	return agent.Name{Class: history.Get("class"), Provider: history.Get("provider"), Type: history.Get("type")}
}
