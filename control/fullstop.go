package control

import (
	"slices"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/graph"
	"mainstay/replica"
	"mainstay/transit"
)

// In a full stop, all members have the attribute "shutdown", so no resource can move. The
// scheduler would let each node leave after its own last stop. The rest would then lose quorum
// while they still run resources, and be reset by their watchdogs or by no-quorum-policy=fence.
// The DC therefore withholds do_shutdown until nothing else is left to do on any node, and then
// sends it to all members at once.

// FullStopAttribute is the transient attribute that marks a node's shutdown as part of a full
// stop. It has no meaning without the attribute "shutdown".
const FullStopAttribute = "#cluster-stop"

// FullStop reports whether the whole cluster is being stopped, and the time of the request in the
// format of the attribute "shutdown".
func FullStop(root *cib.Elem) (since string, pending bool) {
	for _, state := range onlineMembers(root) {
		if _, marked := cib.Transient(state, "", FullStopAttribute); marked {
			if since, ok := cib.Transient(state, "", "shutdown"); ok {
				return since, true
			}
		}
	}
	return "", false
}

func onlineMembers(root *cib.Elem) []*cib.Elem {
	var out []*cib.Elem
	for state := range root.Child("status").Named("node_state") {
		if state.Get("crmd") == "online" && state.Get("remote_node") != "true" {
			out = append(out, state)
		}
	}
	return out
}

// lateJoiners shuts down the members that joined during a full stop, before they say so themselves.
func lateJoiners(root *cib.Elem) []replica.Attribute {
	since, pending := FullStop(root)
	if !pending {
		return nil
	}
	var out []replica.Attribute
	for _, state := range onlineMembers(root) {
		if _, ok := cib.Transient(state, "", "shutdown"); !ok {
			out = append(out, replica.Attribute{Node: state.Get("uname"), Name: "shutdown", Value: since})
		}
	}
	return out
}

// departure is what the active transition does with its do_shutdown actions.
type departure struct {
	fullStop bool
	// members is how many actions to collect before all are sent. With 0, the transition has
	// other work, and they are dropped; the next transition has them again.
	members int
	orders  []Order
}

func planDeparture(root *cib.Elem, g *graph.Graph) departure {
	if _, pending := FullStop(root); !pending {
		return departure{}
	}
	if slices.ContainsFunc(g.Work(), func(a *graph.Action) bool { return a.Task != "do_shutdown" }) {
		return departure{fullStop: true}
	}
	return departure{fullStop: true, members: len(onlineMembers(root))}
}

// fullStopMustWait reports whether a plan only lets nodes leave, although some actions are
// deferred, or a resource that cannot be stopped keeps another node.
func fullStopMustWait(root *cib.Elem, g *graph.Graph, deferred bool) bool {
	d := planDeparture(root, g)
	return d.members > 0 && (deferred || len(g.Work()) < d.members)
}

// dispatchShutdown handles a do_shutdown action.
func (c *Control) dispatchShutdown(a *graph.Action, key Key) {
	d, order := &c.departure, Order{Node: a.Node, Key: key, Action: a}
	if !d.fullStop {
		c.emit(order)
		return
	}
	if d.orders = append(d.orders, order); len(d.orders) != d.members {
		c.run(transit.Completed{Action: a.ID, Status: agent.Done, RC: target(a)})
		return
	}
	for _, o := range d.orders {
		c.emit(o)
	}
}
