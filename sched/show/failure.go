package show

import (
	"slices"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/state"
	"mainstay/sched/value"
	"mainstay/status"
)

// failureStatus tells the operations that failed, in the order of the status
// section: those that mattered, and probes that found their node unfit.
func (p *Display) failureStatus(c *status.Cluster) {
	failed := make(map[*cib.Elem]bool, len(p.judge.Failures))
	for _, op := range p.judge.Failures {
		failed[op] = true
	}
	for e := range p.Root.Child("status").Named("node_state") {
		n := p.StateNode(e)
		if n == nil {
			continue
		}
		for _, rec := range p.judge.Records.Of(e) {
			if (len(failed) == 0 || rec.Calm.Is) && !rec.Unfit {
				p.failCountStatus(c, rec.ID, n)
				continue
			}
			lr := rec.Elem
			var told []string // the last operation may be the last failure, too
			for op := range lr.Named("lrm_rsc_op") {
				if !failed[op] && (!state.ReadHistory(n, op).Unfit() || p.outdated(lr.ID(), op)) {
					continue
				}
				if key := op.Get("operation_key") + " " + op.Get("call-id"); !slices.Contains(told, key) {
					c.Failures = append(c.Failures, failure(op, lr.ID(), n))
					told = append(told, key)
				}
			}
			p.failCountStatus(c, lr.ID(), n)
		}
	}
}

// outdated tells whether a failure is older than the resource's failure-timeout.
func (p *Display) outdated(id string, op *cib.Elem) bool {
	r := p.ByRsc[id]
	if r == nil {
		r = p.ByRsc[id+":0"]
	}
	changed := int64(value.Int(op.Get("last-rc-change"), 0))
	return r != nil && r.FailTimeout > 0 && changed > 0 && p.Now.Unix()-changed >= r.FailTimeout/1000
}

func (p *Display) failCountStatus(c *status.Cluster, id string, n *model.Node) {
	if len(n.FailuresOf(id)) == 0 {
		return
	}
	r := p.ByRsc[id]
	if r == nil {
		if r = p.ByRsc[id+":0"]; r == nil {
			return
		}
	}
	if count, last := p.judge.FailCount(r, n, false, false); count > 0 {
		c.FailCounts = append(c.FailCounts, status.FailCount{Resource: id, Node: n.Name, Count: count, Threshold: r.Threshold % cib.Infinity, LastFailure: last})
	}
}

func failure(op *cib.Elem, id string, n *model.Node) status.Failure {
	h := state.ReadHistory(n, op)
	_, reasoned := op.Lookup("exit-reason")
	return status.Failure{Unreasoned: !reasoned, Resource: id, Node: n.Name, Key: h.Key, Task: h.Task, IntervalMS: int(h.Interval), RC: h.RC, RCText: agent.Code(h.RC).String(),
		Status: h.Status, StatusText: agent.Status(h.Status).String(), ExitReason: h.ExitReason, CallID: int(h.Call), LastChange: h.Changed,
		ExecMS: value.Int(op.Get("exec-time"), 0), QueueMS: value.Int(op.Get("queue-time"), 0)}
}
