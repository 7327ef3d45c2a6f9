package control

import (
	"slices"
	"strconv"
	"strings"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/graph"
	"mainstay/replica"
	"mainstay/transit"
)

// begun tells by its record whether a node is carrying out the action of a resource.
func (c *Control) begun(a *graph.Action) bool {
	key := Key{a.ID, c.number, target(a), c.cfg.UUID}.String()
	return slices.ContainsFunc(historyOf(c.root, a.Node, a.Rsc.ID).Kids(), func(op *cib.Elem) bool {
		return pending(op) && op.Get("transition-key") == key
	})
}

func pending(op *cib.Elem) bool { return op.Get("op-status") == strconv.Itoa(int(agent.Pending)) }

// spareQueued keeps orders from counting as unanswered that wait on a node behind others: it
// runs a few at a time, and one for each resource. Those others end by their own timeouts.
func (c *Control) spareQueued() {
	if due := c.transit.Wake(); due == 0 || due > c.now.Mono {
		return
	}
	for _, a := range c.transit.InFlight() {
		if a.Kind == graph.Resource && a.Rsc != nil && !c.begun(a) && working(cib.NodeState(c.root, a.Node)) {
			c.run(transit.Prolonged{Action: a.ID})
		}
	}
}

// working tells whether a <node_state> has operations under way, and none that is stuck.
func working(state *cib.Elem) (works bool) {
	for history := range state.Path("lrm", "lrm_resources").Named("lrm_resource") {
		if slices.ContainsFunc(history.Kids(), pending) {
			if works = !slices.ContainsFunc(history.Kids(), lost); !works {
				break
			}
		}
	}
	return works
}

// recovered leaves the failures of resources that are being started again out of a plan's
// input. The record of the start hides the stop before it, and they would be stopped once more.
func recovered(root *cib.Elem) []replica.Erasure {
	var out []replica.Erasure
	for ns := range root.Child("status").Named("node_state") {
		for _, rsc := range counted(ns) {
			history := ns.Path("lrm", "lrm_resources").ChildID("lrm_resource", rsc)
			last := history.ChildID("lrm_rsc_op", rsc+"_last_0")
			if !pending(last) || last.Get("operation") != "start" {
				continue
			}
			for _, op := range history.Kids() {
				if op != last && !lost(op) {
					out = append(out, replica.Erasure{Node: ns.Get("uname"), Rsc: rsc, Ops: []string{op.ID()}})
				}
			}
		}
	}
	return out
}

// counted names the resources that have a fail count in a <node_state>.
func counted(state *cib.Elem) []string {
	var out []string
	for set := range state.Child("transient_attributes").Named("instance_attributes") {
		for _, nv := range set.Kids() {
			if name, ok := strings.CutPrefix(nv.Get("name"), "fail-count-"); ok {
				rsc, _, _ := strings.Cut(name, "#")
				out = append(out, rsc)
			}
		}
	}
	return out
}
