package primary

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/internal/pure/evidence"
)

type state int

const (
	unpromoted state = iota // or inactive
	failed                  // its state is unknown, and it may have been a primary
	probed                  // it was only found in the promoted role
	promoted                // the cluster has promoted it, but does not monitor it
	confirmed               // it is being promoted, or is monitored in that role
)

type instance struct {
	node    string
	state   state
	score   string // the permanent promotion score
	changed int64  // when its last operation ended, in Unix seconds
}

// listInstances returns, for each of the primitives, at least one instance on each node that is present.
// It reads the status section only once, because it runs in the event loop before every transition.
func listInstances(root *cib.Elem, primitives ...*resolve.Resource) map[*resolve.Resource]instances {
	if len(primitives) == 0 {
		return nil
	}
	all := make(map[*resolve.Resource]instances, len(primitives))
	histories := make(map[string][]*cib.Elem, len(primitives))
	for node := range root.Child("status").Named("node_state") {
		if evidence.IsAbsent(root, node) {
			continue
		}
		for _, r := range primitives {
			histories[r.ID] = nil
		}
		for _, history := range node.Path("lrm", "lrm_resources").Kids() {
			id, _, _ := strings.Cut(history.ID(), ":")
			if found, wanted := histories[id]; wanted {
				histories[id] = append(found, history)
			}
		}
		for _, r := range primitives {
			all[r] = append(all[r], readInstances(root, node, r, histories[r.ID])...)
		}
	}
	return all
}

func readInstances(root, node *cib.Elem, r *resolve.Resource, histories []*cib.Elem) (found instances) {
	if len(histories) == 0 {
		return instances{{node: node.Get("uname"), score: readScore(root, node, r.ID)}}
	}
	for _, history := range histories {
		found = append(found, readInstance(r, node.Get("uname"), history, readScore(root, node, history.ID())))
	}
	return found
}

func readInstance(r *resolve.Resource, node string, history *cib.Elem, score string) instance {
	last := history.ChildID("lrm_rsc_op", history.ID()+"_last_0")
	x := instance{node: node, score: score,
		changed: readNumber(last, "last-rc-change") + readNumber(last, "exec-time")/1000}
	task := last.Get("operation")
	isHarmless := func(op *cib.Elem) bool {
		return isIgnored(r, op) || isPending(op) && strings.HasPrefix(op.Get("operation"), "reload")
	}
	known := evidence.StateOf(evidence.Reduce(history.Drop(isHarmless)))
	confirms := func(op *cib.Elem) bool {
		// A monitor's record can outlast a demotion or a stop, and the copy of a failure outlasts the monitor.
		isCurrent := readNumber(op, "call-id") > readNumber(last, "call-id") &&
			op.ID() != history.ID()+"_last_failure_0"
		return monitorsPrimary(op) && (isPending(op) || isCurrent && (known == evidence.Promoted || isIgnored(r, op)))
	}
	switch {
	case isPending(last) && task == "promote":
		x.state = confirmed
	case known == evidence.Possible:
		// A cleanup or failure-timeout can erase the role from the history, but not the score.
		if score != "" || slices.ContainsFunc(history.Kids(), showsPromotedRole) {
			x.state = failed
		}
	case slices.ContainsFunc(history.Kids(), confirms):
		x.state = confirmed
	case known == evidence.Promoted && task == "promote":
		x.state = promoted
	case known == evidence.Promoted:
		x.state = probed
	}
	return x
}

// monitorsPrimary reports whether the transition key of a recurring operation expects the promoted role.
func monitorsPrimary(op *cib.Elem) bool {
	key := strings.Split(op.Get("transition-key"), ":")
	return readNumber(op, "interval") > 0 && len(key) > 2 && key[2] == strconv.Itoa(int(agent.RunningPromoted))
}

// isIgnored reports whether the scheduler keeps a primary in its role whatever this monitor returns.
func isIgnored(r *resolve.Resource, op *cib.Elem) bool {
	interval := time.Duration(readNumber(op, "interval")) * time.Millisecond
	return monitorsPrimary(op) && r.Operation(op.Get("operation"), interval).OnFail == "ignore"
}

func showsPromotedRole(op *cib.Elem) bool {
	task, rc := op.Get("operation"), agent.Code(readNumber(op, "rc-code"))
	return task == "promote" || task == "demote" ||
		rc == agent.RunningPromoted || rc == agent.DegradedPromoted || rc == agent.FailedPromoted
}

func readScore(root, node *cib.Elem, id string) string {
	for set := range root.Path("configuration", "nodes").ChildID("node", node.ID()).Named("instance_attributes") {
		for _, pair := range set.Kids() {
			if pair.Get("name") == "master-"+id {
				return pair.Get("value")
			}
		}
	}
	return ""
}

func isPending(op *cib.Elem) bool { return agent.Status(readNumber(op, "op-status")) == agent.Pending }

func readNumber(op *cib.Elem, name string) int64 {
	n, _ := strconv.ParseInt(op.Get(name), 10, 64) // a missing attribute counts as 0
	return n
}
