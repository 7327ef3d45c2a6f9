package engine

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/ops"
	"mainstay/replica"
)

// DegradedAlarm is the kind of the alarm that a resource's agent reports it as degraded. The
// cluster does not recover such a resource, so only an operator can.
const DegradedAlarm = "degraded"

// degradations derives those alarms from the CIB, so that every member shows them.
type degradations struct {
	alarms     alarms                      // apart from the others, which they could crowd out
	scanned    map[*cib.Elem][]degradation // by node_state, which is immutable
	byResource map[string][]degradation
}

// degradation is a current degraded result of a resource on a node.
type degradation struct{ resource, node, reason string }

// updateDegraded raises and clears the alarms. u is nil if the whole CIB may have changed.
func (e *Engine) updateDegraded(u *replica.Update) {
	d := &e.degraded
	if u != nil && !d.affectedBy(u) {
		return
	}
	scanned, byResource := map[*cib.Elem][]degradation{}, map[string][]degradation{}
	for state := range e.replica.Root().Child("status").Named("node_state") {
		found, known := d.scanned[state]
		if !known {
			found = findDegraded(state)
		}
		scanned[state] = found
		for _, x := range found {
			byResource[x.resource] = append(byResource[x.resource], x)
		}
	}
	d.scanned, d.byResource = scanned, byResource
	d.alarms.over(func(a alarm) bool { return byResource[a.Source] == nil })
	for _, rsc := range slices.Sorted(maps.Keys(byResource)) {
		next := describeDegraded(byResource[rsc])
		if !slices.ContainsFunc(d.alarms.list, func(a alarm) bool { return a.Source == rsc && a.Text == next.Text }) {
			d.alarms.raise(next, e.now)
		}
	}
}

// affectedBy reports whether an update can raise, change or clear an alarm. Most cannot, and they
// must not cost a pass over a node's history.
func (d *degradations) affectedBy(u *replica.Update) bool {
	if len(u.Edits) > 0 || len(d.byResource) > 0 && len(u.Erasures)+len(u.Gone)+len(u.Left) > 0 {
		return true
	}
	return slices.ContainsFunc(u.Records, func(r replica.Record) bool {
		resource, _, _ := strings.Cut(r.Rsc, ":")
		return d.byResource[resource] != nil || r.IsDegraded()
	})
}

// describeDegraded returns one alarm for all instances of a resource.
func describeDegraded(list []degradation) ops.Alarm {
	var nodes []string
	for _, x := range list {
		nodes = append(nodes, x.node)
	}
	slices.Sort(nodes)
	first := list[0]
	text := fmt.Sprintf("%s is degraded on %s", first.resource, strings.Join(slices.Compact(nodes), ", "))
	if first.reason != "" {
		if slices.ContainsFunc(list, func(x degradation) bool { return x.reason != first.reason }) {
			text += "; on " + first.node
		}
		text += ": " + first.reason
	}
	return ops.Alarm{Kind: DegradedAlarm, Source: first.resource, Text: text,
		Remedy: "if this lasts, correct the cause; this state alone causes no restart"}
}

func findDegraded(state *cib.Elem) []degradation {
	if member := state.Get("in_ccm"); member == "false" || member == "0" {
		return nil
	}
	var out []degradation
	for history := range state.Path("lrm", "lrm_resources").Named("lrm_resource") {
		for op := range history.Named("lrm_rsc_op") {
			rc := agent.Code(readNumber(op, "rc-code"))
			if (rc == agent.Degraded || rc == agent.DegradedPromoted) && op.Get("op-status") == "0" && !isSuperseded(op, history) {
				resource, _, _ := strings.Cut(history.ID(), ":")
				out = append(out, degradation{resource, state.Get("uname"), op.Get("exit-reason")})
				break
			}
		}
	}
	return out
}

// isSuperseded reports whether a later operation has replaced a result. Two recurring monitors
// do not replace each other, because they may check different things.
func isSuperseded(op, history *cib.Elem) bool {
	return strings.HasSuffix(op.ID(), "_last_failure_0") || slices.ContainsFunc(history.Kids(), func(other *cib.Elem) bool {
		return readNumber(other, "call-id") > readNumber(op, "call-id") && (readNumber(op, "interval") == 0 || readNumber(other, "interval") == 0) &&
			!strings.HasSuffix(other.ID(), "_last_failure_0")
	})
}

func readNumber(e *cib.Elem, name string) int {
	n, _ := strconv.Atoi(e.Get(name))
	return n
}
