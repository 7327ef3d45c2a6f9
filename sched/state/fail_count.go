package state

import (
	"strconv"
	"strings"

	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/value"
)

// FailCount adds up a resource's failures on a node, whichever operation
// failed, and returns when the last one happened (Unix seconds).
func (p *Judge) FailCount(r *model.Resource, n *model.Node, effective, fillers bool) (count int, last int64) {
	count, last = rawFailCount(r, n)
	if effective && count > 0 && r.FailTimeout > 0 && last > 0 && !p.blockedFailure(r, n) {
		if p.Now.Unix() > last+(r.FailTimeout+999)/1000 {
			count = 0
		}
	}
	if fillers && !r.Bundled() { // a replica's connection can move without its container
		for _, f := range r.Fillers {
			c, l := p.FailCount(f, n, effective, false)
			count = cib.AddScores(count, c)
			last = max(last, l)
		}
	}
	return count, last
}

func rawFailCount(r *model.Resource, n *model.Node) (count int, last int64) {
	name, unique := r.Name, !r.Anonymous()
	if !unique {
		name = value.Base(r.Name)
	}
	for _, k := range n.FailuresOf(name) {
		if rest, ok := strings.CutPrefix(k, "fail-count-"+name); ok && model.AttrOf(rest, unique) {
			v, _ := cib.ParseScore(n.Attrs[k])
			count = cib.AddScores(count, v)
		}
		if rest, ok := strings.CutPrefix(k, "last-failure-"+name); ok && model.AttrOf(rest, unique) {
			t, _ := strconv.ParseInt(n.Attrs[k], 10, 64)
			last = max(last, t)
		}
	}
	return count, last
}

// TooManyFailures tells whether a resource failed migration-threshold times on a node.
// Failures that its history has shown to be void, and that this plan forgets, do not count.
func (p *Judge) TooManyFailures(r *model.Resource, n *model.Node) bool {
	if r.Threshold == 0 || r.ActOn("clear_failcount", n) != nil {
		return false
	}
	count, _ := p.FailCount(r, n, true, true)
	return count > 0 && count >= r.Threshold
}

// blockedFailure tells whether a failure that blocks its resource is on record.
func (p *Judge) blockedFailure(r *model.Resource, n *model.Node) bool {
	for op := range r.Ops.Named("op") {
		if op = p.settings.Deref(op); op == nil || !strings.EqualFold(op.Get("on-fail"), "block") {
			continue
		}
		if failedOnRecord(r, n, op.Get("name"), value.Millis(op.Get("interval"))) {
			return true
		}
	}
	return false
}

// failedOnRecord tells whether a node's record of one operation is of a failure.
func failedOnRecord(r *model.Resource, n *model.Node, task string, interval int64) bool {
	for _, op := range opRecords(r, n) {
		if op.Get("operation") != task || op.Get("interval") != strconv.FormatInt(interval, 10) {
			continue
		}
		if h := ReadHistory(n, op); h.Want >= 0 && h.RC != h.Want {
			return true
		}
	}
	return false
}
