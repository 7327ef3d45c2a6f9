package lrm

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/internal/pure/evidence"
)

// interruptedReason is the exit reason of an operation whose result was lost with its process.
const interruptedReason = "the daemon was restarted during this operation, and its result is unknown"

// Restore takes over the state of a resource from an earlier process. It must precede the first
// Step, which then asks for the result of the resource's active operation.
func (m *Machine) Restore(now time.Duration, s Saved) error {
	if s.History != "" {
		history, err := cib.ParseString(s.History)
		if err != nil {
			return err
		}
		m.inheritResource(history)
	}
	if s.Ran {
		m.ran[s.Rsc] = true
	}
	if s.Running != nil {
		m.resource(*s.Running).running = s.Running
	}
	for _, w := range s.Monitors {
		m.resumeMonitor(now, now+resumeDelay, w)
	}
	if s.Active != nil {
		m.resumeActive(now, *s.Active)
	}
	if r := m.rscs[s.Rsc]; r != nil {
		r.coming, r.startDigest = s.Coming, s.StartDigest
		m.closeRecords(r)
	}
	m.changed[s.Rsc] = true
	return nil
}

// Assume records a resource as active that an order of an earlier process may have started. Like
// Restore, it must precede the first Step.
func (m *Machine) Assume(o Order, wall int64) {
	m.adopt(Adopt{Order: o, Wall: wall})
	m.out = nil
}

// Busy reports whether an operation of a resource is running.
func (m *Machine) Busy(rsc string) bool { return m.rscs[rsc] != nil && m.rscs[rsc].busy != nil }

// resumeActive makes a running job of an operation that an earlier process began.
func (m *Machine) resumeActive(now time.Duration, a Active) {
	r := m.resource(a.Order)
	m.tag++
	j := &job{Order: a.Order, rsc: r, state: running, asked: now, began: now, tag: m.tag, tries: 1, place: -1,
		owed: true, stale: a.Stale, runID: a.RunID, collecting: true}
	if j.limited() {
		m.active++
	}
	r.busy, m.jobs[j.tag] = j, j
	m.uncollected = append(m.uncollected, j)
}

// collect asks for the results of the resumed jobs.
func (m *Machine) collect(now time.Duration) {
	jobs := m.uncollected
	m.uncollected = nil
	for _, j := range jobs {
		m.call++ // all histories are restored by now, so this call follows theirs
		j.call = m.call
		m.pending(j, j.Wall)
		m.emit(Run{Tag: j.tag, Call: m.callOf(j)})
	}
	for _, j := range jobs {
		m.meet(now, j.Order)
	}
}

// repeatStop runs a stop again that left no process behind: it had not begun, or the earlier daemon
// carried it out itself or through systemd. Other operations are not repeated, because this node
// may have lost the right to them in the meantime.
func (m *Machine) repeatStop(j *job, res agent.Result) bool {
	if !j.collecting || !res.NoProcess || j.Op != "stop" {
		return false
	}
	j.collecting = false
	m.emit(Run{Tag: j.tag, Call: m.callOf(j)})
	return true
}

// closeRecords settles the records that no job of this process will replace.
func (m *Machine) closeRecords(r *resource) {
	r.history = slices.DeleteFunc(r.history, func(h record) bool {
		return h.underWay() && h.op == "monitor" || r.ended(h) && (h.asWanted() || h.underWay())
	})
	for _, h := range slices.Clone(r.history) {
		if h.underWay() && (r.busy == nil || h.id != recordID(r.id, r.busy.Op, 0)) {
			m.call++
			failure := interrupted(h.elem, m.call)
			m.inheritResource(r.elem().Append(failure, failure.With("id", r.id+"_last_failure_0")))
		}
	}
}

// seemsToRecur reports whether the scheduler would not order a recurring operation again. It takes
// any record of it since the last start, even that of its last failure, to mean that it recurs.
// A good result can be dropped to have it ordered, but a failure must be kept.
func seemsToRecur(op, history *cib.Elem) bool {
	failure, last := history.ChildID("lrm_rsc_op", history.ID()+"_last_failure_0"), history.ChildID("lrm_rsc_op", history.ID()+"_last_0")
	return !record{elem: op}.asWanted() || failure.Get("operation_key") == op.Get("operation_key") && callID(failure) > callID(last)
}

// outdatedDigest matches no parameters, which makes the scheduler order an operation again.
const outdatedDigest = "00000000000000000000000000000000"

// Close returns an <lrm_resource> as it stands when its executor has ended and left no orders
// behind: pending operations have failed, and recurring ones have to be ordered again.
func Close(history *cib.Elem) *cib.Elem {
	last := 0
	for _, op := range history.Kids() {
		last = max(last, callID(op))
	}
	var ops []*cib.Elem
	var failure *cib.Elem
	for _, op := range history.Kids() {
		pending, recurring := record{elem: op}.underWay(), op.Get("interval") != "0"
		switch {
		case pending && record{elem: op}.isLastKnown():
			ops = append(ops, evidence.Summarize(history.ID(), op))
		case pending && (recurring || op.Get("operation") == "monitor"):
		case pending:
			failure = interrupted(op, last+1)
			ops = append(ops, failure)
		case !recurring || strings.HasSuffix(op.ID(), "_last_failure_0"):
			ops = append(ops, op)
		case seemsToRecur(op, history):
			ops = append(ops, op.With("op-digest", outdatedDigest))
		}
	}
	if failure != nil { // the status and cleanups go by this record
		return history.WithKids(ops).Put(failure.With("id", history.ID()+"_last_failure_0"))
	}
	return history.WithKids(ops)
}

// resumeDelay is the least time before a restored monitor runs. Its agent may need the cluster's
// status, which a new daemon has only after it has joined.
const resumeDelay = 3 * time.Second

func (m *Machine) resumeMonitor(now, due time.Duration, w Monitor) {
	r := m.resource(w.Order)
	m.call++
	j := &job{Order: w.Order, rsc: r, call: m.call, asked: now, due: due, owed: w.Owed, seen: true, rc: w.RC, status: w.Status}
	r.recurring = append(r.recurring, j)
	m.timers.Push(j)
}

func callID(op *cib.Elem) int {
	call, _ := strconv.Atoi(op.Get("call-id")) // a record without one is the oldest
	return call
}

func (r *resource) lastCall() (last int) {
	for _, h := range r.history {
		last = max(last, callID(h.elem))
	}
	return last
}

// interrupted turns the record of a pending operation into that of its failure.
func interrupted(op *cib.Elem, call int) *cib.Elem {
	status, rc := strconv.Itoa(int(agent.ExecError)), strconv.Itoa(int(agent.GenericError))
	return op.With("op-status", status).With("rc-code", rc).With("call-id", strconv.Itoa(call)).
		With("transition-magic", status+":"+rc+";"+op.Get("transition-key")).With("exit-reason", interruptedReason)
}

// recall replaces the histories of resources with those that the cluster remembers.
func (m *Machine) recall(in Recall) {
	for _, xml := range in.Resources {
		history, err := cib.ParseString(xml)
		if err != nil {
			continue // the member that sent it has just serialized it
		}
		if r := m.rscs[history.ID()]; r != nil {
			if r.busy != nil && r.busy.runID != "" {
				continue // its result is newer
			}
			m.endRecurring(r, func(*job) bool { return true })
			if r.history = nil; r.busy != nil {
				r.busy.dropped = true
			}
		}
		r := m.inheritResource(history)
		r.recalled, r.astray = true, false
		if in.ParametersLost && !r.stopped() {
			r.running, r.startDigest = nil, r.lastOperation().elem.Get("op-digest")
			if params, ok := in.Configured[r.id]; ok {
				m.recognizeParameters(r, Order{Rsc: r.id, Agent: r.agent, Container: r.container, Op: "start", Params: params})
			}
		}
		m.ran[r.id], m.changed[r.id] = true, true
	}
}

// contradictsRecall reports whether a probe was planned before the DC knew of a recalled history.
// Its result would replace a failure or a half-finished operation with "not running".
func (r *resource) contradictsRecall(o Order) bool {
	return r.recalled && o.Op == "monitor" && o.Interval == 0
}

// recognizeParameters recovers the lost parameters of a running instance from an order that has them.
func (m *Machine) recognizeParameters(r *resource, o Order) {
	if r.startDigest != "" && r.startDigest == digest(digested(o.Params, false), func(string) bool { return true }) {
		r.running, r.startDigest, m.changed[r.id] = &o, "", true
	}
}

// refuseStop returns the failure of a stop that would prove nothing if it succeeded.
func (r *resource) refuseStop(j *job) (agent.Result, bool) {
	if j.Op != "stop" {
		return agent.Result{}, false
	}
	last, reason := r.lastOperation(), ""
	switch {
	case r.recalled && last.op == "stop" && !last.asWanted(): // the DC did not know that yet
		reason = "a stop failed before the daemon was restarted"
	case r.startDigest != "":
		reason = "the parameters have changed, and those of the running instance were lost with the operation journal"
	default:
		return agent.Result{}, false
	}
	return agent.Result{RC: agent.GenericError, Reason: reason}, true
}
