package journal

import (
	"slices"
	"strconv"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/internal/pure/evidence"
	"mainstay/lrm"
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
func Recall(own, recorded *cib.Elem, state State, config Config) lrm.Recall {
	in := lrm.Recall{ParametersLost: state == Lost, Configured: map[string][]cib.Attr{}}
	parameters := config.parameters()
	for _, history := range missing(own, recorded) {
		in.Resources = append(in.Resources, string(history.AppendXML(nil, false)))
		if params, ok := parameters(history.ID()); ok {
			in.Configured[history.ID()] = params
		}
	}
	return in
}

// missing returns the recorded histories that know more than the node's own. A resource that was
// last seen inactive is left to a probe, because its start may not have been reported.
func missing(own, recorded *cib.Elem) []*cib.Elem {
	var out []*cib.Elem
	holds := evidence.MayBeActiveLegacy // see Merge
	for history := range recorded.Named("lrm_resource") {
		mine := own.Child("lrm_resources").ChildID("lrm_resource", history.ID())
		switch {
		case lrm.EndsWithDaemon(agentOf(history)), !holds(history) && !hasFailure(history):
		case slices.ContainsFunc(mine.Kids(), changesState): // this daemon has acted since
		case holds(mine) && (!holds(history) || !hasFailure(history) && !slices.ContainsFunc(history.Kids(), changesState)):
		default:
			out = append(out, lrm.Close(history))
		}
	}
	return out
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
