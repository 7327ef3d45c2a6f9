// Package orders carries the DC's actions to the executors that run them.
//
// The DC multicasts each action as a message.Order, so all members see it at the same position of the
// agreed order. The member that it names passes it to its own executor, or to that of a remote node.
//
//	given ──► (held for a later round) ──► sent ──► delivered ──► executed
//	                                                    └──► ignored, if it is stale
//
// Invariants:
//
//   - An order is executed only in the membership in which it was sent, and only if its DC sent it.
//   - An action that activates a resource on another machine than the member's own begins only after
//     all members have received it, because fencing that member would not undo it. They record it
//     (Capabilities.RecordedOrders). An installed Corosync has no safe delivery, so there a member
//     that is partitioned at that moment can miss it.
//   - The orders of one resource reach a member in the order in which they were given.
package orders

import (
	"slices"
	"strconv"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/control"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/engine/internal/message"
	"mainstay/graph"
	"mainstay/lrm"
	"mainstay/member"
	"mainstay/replica"
	"mainstay/ring"
)

// Dispatcher sends the orders of this node as the DC, and handles the delivered ones.
type Dispatcher struct {
	Unreported Unreported

	pacer       pacer
	actionLimit int // node-action-limit
}

// Local is what the other machines of this node know about a delivered order.
type Local struct {
	Ending      bool // the membership is ending, so other members may not get the order
	IsConnected func(remoteNode string) bool
	// InTakeover says that the order's resource is an address that is being moved on suspicion.
	InTakeover bool
}

// Send multicasts an order, now or in a later round.
func (d *Dispatcher) Send(f cluster.Facts, x control.Order) effect.List {
	o := message.Order{Ring: f.View.Ring, Node: x.Node, Key: x.Key.String(), Action: *x.Action, After: x.After, Urgency: x.Urgency}
	return multicast(d.pacer.admit(f.Now, o))
}

// Tick sends the orders of the next round, if that is due.
func (d *Dispatcher) Tick(now time.Duration) effect.List { return multicast(d.pacer.tick(now)) }

// Wake is when Tick must be called, or 0.
func (d *Dispatcher) Wake() time.Duration { return d.pacer.due }

// Install begins a membership, and drops the orders that were held in the last one.
func (d *Dispatcher) Install() { d.pacer = pacer{} }

func multicast(orders []message.Order) (out effect.List) {
	for _, o := range orders {
		out.Add(effect.Multicast{Message: message.Message{Order: &o}, Safe: activatesElsewhere(&o.Action)})
	}
	return out
}

// activatesElsewhere reports whether an action activates a resource on another machine than the
// member that gets the order.
func activatesElsewhere(a *graph.Action) bool {
	return a.Task == "migrate_to" && agentOf(a) != agent.Connection() || a.Router != "" && (a.Task == "start" || a.Task == "promote")
}

func agentOf(a *graph.Action) agent.Name {
	return agent.Name{Class: a.Rsc.Class, Provider: a.Rsc.Provider, Type: a.Rsc.Type}
}

// Delivered handles an order on every member.
func (d *Dispatcher) Delivered(f cluster.Facts, from member.NodeID, o message.Order, local Local) (out effect.List) {
	a := &o.Action
	valid := o.Ring == f.View.Ring && from == f.DC
	if valid {
		d.Unreported.add(o)
	}
	if valid && activatesElsewhere(a) {
		out, valid = record(f, o, local.IsConnected), !local.Ending
	}
	switch {
	case o.Node != f.Name:
	case !valid:
		out.Add(effect.NewLog(effect.Info, "ignoring an action requested in an earlier membership", "from", f.NameOf(from), "key", a.Key))
	case a.Task == "do_shutdown":
		out.Add(effect.Drained{Key: o.Key})
	case a.Node != f.Name && !local.IsConnected(a.Node): // its failure may have expired, and no result would come
		out.Add(effect.ConnectionLost{Node: a.Node, Reason: "not connected to " + a.Node})
	default:
		out.Add(execute(f, a.Node, d.executorInput(f, o, local)))
	}
	return out
}

// record notes an action that activates a resource elsewhere.
func record(f cluster.Facts, o message.Order, isConnected func(string) bool) effect.List {
	switch a := &o.Action; {
	case a.Task == "migrate_to":
		return expectMigration(f, control.Migrating{Rsc: a.Rsc.ID, From: a.Node, To: a.Attr("CRM_meta_migrate_target")}, isConnected)
	case f.Caps.RecordedOrders:
		return effect.List{effect.Replica{In: replica.Agreed{Update: replica.Update{Twin: o.Twin, Records: []replica.Record{control.Ordered(a, o.Key)}}}}}
	}
	return nil
}

func execute(f cluster.Facts, node string, in lrm.Input) effect.Effect {
	if node == f.Name || node == "" {
		return effect.Executor{In: in}
	}
	return effect.RemoteExecutor{Node: node, In: in}
}

func (d *Dispatcher) executorInput(f cluster.Facts, o message.Order, local Local) lrm.Input {
	a := &o.Action
	switch a.Task {
	case "cancel":
		return lrm.Cancel{Key: o.Key, Rsc: a.Rsc.ID, Op: a.Attr("CRM_meta_operation"), Interval: millis(a.Attr("CRM_meta_interval")), Wall: f.Unix()}
	case "delete":
		return lrm.Forget{Key: o.Key, Rsc: a.Rsc.ID, Wall: f.Unix()}
	}
	in := lrm.Order{
		Key: o.Key, Rsc: a.Rsc.ID, Agent: agentOf(a), Op: a.Task, Params: a.Attrs,
		Container:  a.Attr("CRM_meta_container"), // it identifies a guest's connection after both were deleted
		Interval:   millis(a.Attr("CRM_meta_interval")),
		Timeout:    millis(a.Attr("CRM_meta_timeout")),
		StartDelay: millis(a.Attr("CRM_meta_start_delay")),
		Wall:       f.Unix(), After: o.After, Urgency: o.Urgency, ActionLimit: d.actionLimit,
		// A queued stop would come too late to confirm the takeover, and remove the returned address.
		Unlimited: a.Node == f.Name && local.InTakeover,
	}
	if in.Op == "stop" && in.Agent == agent.Connection() && MayBeMigrationTarget(f, in.Rsc) {
		in.Params = append(slices.Clone(in.Params), cib.Attr{Name: agent.StayAttached, Value: "true"})
	}
	if f.Caps.ShutdownLocks {
		in.Lock = a.Lock
	}
	return in
}

func millis(s string) time.Duration {
	n, err := strconv.ParseInt(s, 10, 64)
	if err != nil || n < 0 {
		return 0
	}
	return time.Duration(n) * time.Millisecond
}

// Configure applies node-action-limit, also to the operations that are already queued on this node.
func (d *Dispatcher) Configure(f cluster.Facts, root *cib.Elem) effect.List {
	limit := option.NodeActionLimit.Get(cib.Options(root, f.Wall))
	if limit == d.actionLimit {
		return nil
	}
	d.actionLimit = limit
	return effect.List{effect.Executor{In: lrm.ActionLimit{Limit: limit, Wall: f.Unix()}}}
}

// Void has all executors drop the operations that have not begun. The DC of a new membership would
// not know of them.
func Void(f cluster.Facts, x ring.Install) effect.List {
	var changed []string
	for _, id := range slices.Concat(x.Left, x.Joined) {
		changed = append(changed, f.NameOf(id))
	}
	return effect.List{effect.Executor{In: lrm.Void{Lost: changed}}, effect.RemoteExecutor{In: lrm.Void{Lost: changed}}}
}
