// Package agenda keeps what there is to do: actions, what waits for what, which nodes must
// be fenced. Every phase from the status on adds to it.
package agenda

import (
	"strconv"

	"mainstay/sched/model"
	"mainstay/sched/setting"
)

// Agenda is what there is to do: the actions and what waits for what. It is kept
// from the status on, since a failure there may already require something.
type Agenda struct {
	*model.World
	settings *setting.Reader

	Acts   []*model.Action
	LastID int                      // of an action
	Unique map[string]*model.Action // cluster-wide actions by key
	Orders [][]model.Ordering       // of tasks, in pieces, in the order in which they were made
}

// New is an agenda with nothing on it.
func New(w *model.World, settings *setting.Reader) *Agenda {
	return &Agenda{World: w, settings: settings, Unique: map[string]*model.Action{}}
}

// Act finds or makes the action of a resource that is named after a task and an
// interval (ms, 0 for what is done once), and requires it unless optional is set.
func (p *Agenda) Act(r *model.Resource, task string, interval int64, n *model.Node, optional bool) *model.Action {
	return p.ActAs(r, model.OpName{Task: task, Interval: interval}, task, n, optional)
}

// ActAs is act for an action whose task is not what it is named after.
func (p *Agenda) ActAs(r *model.Resource, name model.OpName, task string, n *model.Node, optional bool) *model.Action {
	a := r.Find(name, n)
	if a == nil {
		a = p.newAct(r, name, task, n)
	}
	if !optional {
		a.Optional = false
	}
	p.settle(a)
	return a
}

func (p *Agenda) newAct(r *model.Resource, name model.OpName, task string, n *model.Node) *model.Action {
	a := p.addAct(task, n)
	a.Rsc, a.Interval = r, name.Interval
	r.Enter(a, name, p.Scratch)
	p.unpackAct(a)
	return a
}

// addAct adds an action to the plan.
func (p *Agenda) addAct(task string, n *model.Node) *model.Action {
	a := p.Scratch.Actions.One()
	p.LastID++
	a.ID, a.Task, a.Node, a.Optional, a.Runnable = p.LastID, task, n, true, true
	p.Acts = append(p.Acts, a)
	return a
}

// Copy has a probe done on one more node.
func (p *Agenda) Copy(probe *model.Action, n *model.Node) {
	p.LastID++
	probe.Copies = p.Scratch.Copies.Push(probe.Copies, model.Copy{ID: int32(p.LastID), NodeIdx: int32(n.Idx)})
}

// AddUnique adds an action of the cluster, of which there is one by its name.
func (p *Agenda) AddUnique(name, task string, n *model.Node) *model.Action {
	a := p.addAct(task, n)
	a.Named = p.Scratch.Names.One()
	a.Named.Key = name
	p.Unique[name] = a
	return a
}

// unpackAct reads what is configured for an action's operation.
func (p *Agenda) unpackAct(a *model.Action) {
	r := a.Rsc
	task := a.Task
	a.Meta = p.settings.OperationOf(a).Values
	if task == "start" || task == "promote" {
		switch {
		case r.NeedsFencing:
			a.Needs = model.NeedFencing
		case r.NeedsQuorum:
			a.Needs = model.NeedQuorum
		}
	}
	if task == "migrate_to" && r.RemoteNode == nil { // a connection has no pending state
		a.SetMeta("record-pending", "true")
	}
}

// Milestone finds or makes a milestone of a collection.
func (p *Agenda) Milestone(r *model.Resource, task string, optional, runnable bool) *model.Action {
	a := p.Act(r, task, 0, nil, optional)
	a.Pseudo = true
	if runnable {
		a.Runnable = true
	}
	return a
}

// ClusterMilestone makes a cluster-wide milestone.
func (p *Agenda) ClusterMilestone(key string) *model.Action {
	if a := p.Unique[key]; a != nil {
		return a
	}
	a := p.AddUnique(key, key, nil)
	a.Pseudo = true
	return a
}

// Stop finds or makes the stop of a resource on a node.
func (p *Agenda) Stop(r *model.Resource, n *model.Node, optional bool) *model.Action {
	return p.Act(r, "stop", 0, n, optional)
}

// Start finds or makes its start.
func (p *Agenda) Start(r *model.Resource, n *model.Node, optional bool) *model.Action {
	return p.Act(r, "start", 0, n, optional)
}

// Promote finds or makes its promotion.
func (p *Agenda) Promote(r *model.Resource, n *model.Node, optional bool) *model.Action {
	return p.Act(r, "promote", 0, n, optional)
}

// Demote finds or makes its demotion.
func (p *Agenda) Demote(r *model.Resource, n *model.Node, optional bool) *model.Action {
	return p.Act(r, "demote", 0, n, optional)
}

// ClearFailures asks for a fail count to be reset.
func (p *Agenda) ClearFailures(r *model.Resource, n *model.Node, why string) *model.Action {
	a := p.Act(r, "clear_failcount", 0, n, false)
	a.OnDC = true
	a.Optional, a.Runnable = false, !away(n) && !n.Pending
	a.SetReason(why)
	a.SetMeta("op_no_wait", "true")
	return a
}

// Cancel makes the cancellation of a recurring operation out of the
// operation itself, if that is known.
func (p *Agenda) Cancel(r *model.Resource, n *model.Node, task string, iv int64, optional bool) *model.Action {
	a := p.ActAs(r, model.OpName{Task: task, Interval: iv}, "cancel", n, optional)
	a.Task, a.WantRC, a.Named.Renamed = "cancel", model.RCActive, true
	a.SetMeta("operation", task)
	a.SetMeta("interval", strconv.FormatInt(iv, 10))
	return a
}

// ForgetLock has the coordinator delete the record that holds a lock; the node may be off.
func (p *Agenda) ForgetLock(r *model.Resource, n *model.Node) {
	a := p.Act(r, "lrm_delete", 0, n, false)
	a.OnDC, a.Runnable = true, true
}
