package engine

import (
	"strconv"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/control"
	"mainstay/engine/internal/message"
	"mainstay/graph"
	"mainstay/lrm"
	"mainstay/member"
	"mainstay/replica"
)

// farReaching tells whether an action makes a resource active on another machine than the member
// that gets the order. Fencing that member does not undo it, so all members have to know of
// it before it begins.
func farReaching(a *graph.Action) bool {
	return a.Task == "migrate_to" && agentOf(a) != agent.Connection() || a.Router != "" && (a.Task == "start" || a.Task == "promote")
}

// sendOrder multicasts the coordinator's word.
func (e *Engine) sendOrder(x control.Order) {
	o := message.Order{Ring: e.view.Ring, Node: x.Node, Key: x.Key.String(), Action: *x.Action, After: x.After, Urgency: x.Urgency}
	e.spreadOrders(e.pacer.admit(e.now.Mono, o))
}

func (e *Engine) spreadOrders(orders []message.Order) {
	for _, o := range orders {
		e.send(message.Message{Order: &o}, farReaching(&o.Action))
	}
}

// witness notes a far-reaching order, on every member.
func (e *Engine) witness(o message.Order) {
	if a := &o.Action; a.Task == "migrate_to" {
		e.expect(control.Migrating{Rsc: a.Rsc.ID, From: a.Node, To: a.Attr("CRM_meta_migrate_target")})
	} else if e.replica.Capabilities().RecordedOrders {
		e.replicaIn(replica.Agreed{Update: replica.Update{Twin: o.Twin, Records: []replica.Record{control.Ordered(a, o.Key)}}})
	}
}

func agentOf(a *graph.Action) agent.Name {
	return agent.Name{Class: a.Rsc.Class, Provider: a.Rsc.Provider, Type: a.Rsc.Type}
}

// order carries out the coordinator's word if it is for this node and this view.
func (e *Engine) order(from member.NodeID, o message.Order) {
	a := &o.Action
	valid := o.Ring == e.view.Ring && from == e.replica.Coordinator()
	if valid && farReaching(a) {
		e.witness(o)
		valid = !e.replica.Ending()
	}
	switch {
	case o.Node != e.name:
	case !valid:
		e.note(Info, "ignoring an action requested in an earlier membership", "from", e.nameOf(from), "key", a.Key)
	case a.Task == "do_shutdown":
		e.leave(o.Key)
	case a.Node != e.name && !e.remotes.IsConnected(a.Node): // its failure may have expired, and nobody would answer
		e.apply(e.remotes.Lost(e.facts(), a.Node, "not connected to "+a.Node))
	case a.Task == "cancel":
		e.execute(a.Node, lrm.Cancel{Key: o.Key, Rsc: a.Rsc.ID, Op: a.Attr("CRM_meta_operation"), Interval: millis(a.Attr("CRM_meta_interval")), Wall: e.wall()})
	case a.Task == "delete":
		e.execute(a.Node, lrm.Forget{Key: o.Key, Rsc: a.Rsc.ID, Wall: e.wall()})
	default:
		in := lrmOrder(o, e.wall())
		in.ActionLimit = e.actionLimit
		if e.replica.Capabilities().ShutdownLocks {
			in.Lock = a.Lock
		}
		// A queued stop would come too late to confirm the takeover, and remove the returned address.
		in.Unlimited = a.Node == e.name && e.takeovers.machine.InProgress(in.Rsc, e.now.Mono)
		e.execute(a.Node, in)
	}
}

// readActionLimit applies node-action-limit, also to the operations that are already queued here.
func (e *Engine) readActionLimit(root *cib.Elem) {
	if limit := option.NodeActionLimit.Get(cib.Options(root, e.now.Wall)); limit != e.actionLimit {
		e.actionLimit = limit
		e.lrmIn(lrm.ActionLimit{Limit: limit, Wall: e.wall()})
	}
}

// lrmOrder makes an executor's order of a graph action.
func lrmOrder(o message.Order, wall int64) lrm.Order {
	a := &o.Action
	return lrm.Order{
		Key: o.Key, Rsc: a.Rsc.ID,
		Agent:      agentOf(a),
		Container:  a.Attr("CRM_meta_container"), // by it a guest's connection is known when both are deleted
		Op:         a.Task,
		Interval:   millis(a.Attr("CRM_meta_interval")),
		Timeout:    millis(a.Attr("CRM_meta_timeout")),
		StartDelay: millis(a.Attr("CRM_meta_start_delay")),
		Params:     a.Attrs,
		Wall:       wall,
		After:      o.After,
		Urgency:    o.Urgency,
	}
}

func millis(s string) time.Duration {
	n, err := strconv.ParseInt(s, 10, 64)
	if err != nil || n < 0 {
		return 0
	}
	return time.Duration(n) * time.Millisecond
}
