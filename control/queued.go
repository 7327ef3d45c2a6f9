package control

import (
	"slices"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/graph"
	"mainstay/replica"
)

// queuedOrder is a start or stop of an overtaken transition that still waits in a member's
// queue. The CIB has no record of it, but the member will execute it. Plans therefore see it
// as pending, or they might start the resource on a second node.
type queuedOrder struct {
	action *graph.Action
	key    string // under which the member will answer
	record replica.Record
}

func sameResourceAndNode(a, b *graph.Action) bool { return a.Node == b.Node && a.Rsc.ID == b.Rsc.ID }

// queuedOrders is what c.queued would be if the active transition were given up. It fails if
// the transition waits for an action that plans cannot take into account.
func (c *Control) queuedOrders() ([]queuedOrder, bool) {
	list, busy := slices.Clone(c.queued), map[string]bool{}
	for _, a := range c.transit.InFlight() {
		if c.underWay(a) {
			continue
		}
		busy[a.Node] = busy[a.Node] || working(cib.NodeState(c.root, a.Node))
		if !busy[a.Node] || !c.inMemberQueue(a) {
			return nil, false
		}
		i := slices.IndexFunc(list, func(q queuedOrder) bool { return sameResourceAndNode(q.action, a) })
		switch {
		case i >= 0 && list[i].action.Task == a.Task:
		case i < 0 && a.Task == "monitor" && !recurs(a): // the next plan orders the probe again
		case i < 0 && (a.Task == "start" || a.Task == "stop"):
			key := Key{a.ID, c.number, target(a), c.cfg.UUID}.String()
			list = append(list, queuedOrder{a, key, recordOf(a, "_last_0", key, c.now.Wall.Unix(), agent.Result{Status: agent.Pending, RC: agent.Unknown})})
		default:
			return nil, false
		}
	}
	return list, true
}

// inMemberQueue reports whether an action has not begun, and will run before any later order
// for its resource. One with a start-delay can be passed.
func (c *Control) inMemberQueue(a *graph.Action) bool {
	return a.Kind == graph.Resource && a.Rsc != nil && a.Rsc.Type != agent.Connection().Type && !isRemote(c.root, a.Node) &&
		atoi(a.Attr("CRM_meta_start_delay")) == 0 && !slices.ContainsFunc(historyOf(c.root, a.Node, a.Rsc.ID).Kids(), pending)
}

// rekeyQueued notes that an order is repeated: the member answers the old key and keeps the job.
func (c *Control) rekeyQueued(a *graph.Action, key Key) {
	for i, q := range c.queued {
		if sameResourceAndNode(q.action, a) && q.action.Task == a.Task {
			c.queued[i].key = key.String()
		}
	}
}

// forgetDequeued drops the orders that an update shows to have left their queue.
func (c *Control) forgetDequeued(u *replica.Update) {
	dropped := false
	c.queued = slices.DeleteFunc(c.queued, func(q queuedOrder) bool {
		if slices.Contains(u.Completes, q.key) {
			dropped = true
			return true
		}
		return slices.ContainsFunc(u.Records, func(rec replica.Record) bool {
			if rec.Node != q.action.Node || rec.Rsc != q.action.Rsc.ID {
				return false
			}
			r, err := readRecord(rec)
			return err == nil && r.op == q.action.Task
		})
	})
	if dropped {
		c.want("a queued operation was cancelled")
	}
}

// withQueued records queued orders as pending.
func withQueued(root *cib.Elem, queued []queuedOrder) *cib.Elem {
	if len(queued) == 0 {
		return root
	}
	var u replica.Update
	for _, q := range queued {
		u.Records = append(u.Records, q.record)
	}
	root, err := replica.Applied(root, u)
	if err != nil {
		panic("control: cannot record a queued order: " + err.Error())
	}
	return root
}
