package takeover

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/cib"
)

const (
	// stopRetry is the pause after a failure to remove an address.
	stopRetry = 2 * time.Second
	// startRetry is how long a node that failed to add an address leaves it to others.
	startRetry = 10 * time.Second
	// announcements outlast the five with which a rival may have started at the same time.
	announcements = "8"
)

// operation is a running agent. An address has at most one.
type operation struct {
	op          string
	executor    *Execute // nil if it is the machine's own
	tag         uint64
	interrupted bool // a monitor that was killed to remove the address
}

// RunOf finds the Run that carries out an Execute, so that it can be killed.
func (m *Machine) RunOf(executeTag uint64) (tag uint64, ok bool) {
	for t, a := range m.runs { //order: at most one matches
		if x := a.running.executor; x != nil && x.Tag == executeTag {
			tag, ok = t, true
		}
	}
	return tag, ok
}

// Busy reports whether the machine is adding or removing an address that this node does not own.
func (m *Machine) Busy() bool {
	busy := false
	for _, a := range m.runs { //order: any match counts
		busy = busy || !a.owned && a.running.executor == nil
	}
	return busy
}

// operate starts the most urgent operation.
func (m *Machine) operate(a *address) {
	if r := a.running; r != nil {
		if r.op == "monitor" && !r.interrupted && a.yielding && m.removalDue(a) { // it may be waiting for a carrier
			r.interrupted = true
			m.emit(Kill{r.tag})
		}
		return
	}
	switch {
	case a.claim != nil && !a.added:
		call := a.call
		m.emit(Keep{a.id, &call})
		m.run(a, "start", a.call, nil)
	case a.removed && !a.yielding:
		m.run(a, "start", a.call, nil)
	case m.removalDue(a):
		m.run(a, "stop", a.call, nil)
	case a.waiting != nil:
		m.execute(a)
		m.operate(a)
	case a.announce:
		if a.announce = false; a.claim != nil || a.owned && !a.yielding && !a.plan.Unmanaged {
			m.run(a, "monitor", withParam(a.call, "arp_count_refresh", announcements), nil)
		}
	}
}

func (m *Machine) removalDue(a *address) bool {
	return (a.added && a.claim == nil || a.yielding && !a.removed) && !m.before(a.retryAt)
}

// execute carries out the executor's operation. During a takeover, a real monitor would make the
// scheduler see a failure on the owner and a second copy on the claimant.
func (m *Machine) execute(a *address) {
	x := a.waiting
	a.waiting = nil
	switch {
	case x.Call.Op == "monitor" && a.claim != nil:
		m.emit(Executed{x.Tag, agent.Result{Status: agent.Done, RC: agent.NotRunning}})
	case x.Call.Op == "monitor" && a.removed:
		m.emit(Executed{x.Tag, agent.Result{Status: agent.Done, RC: agent.OK}})
	default:
		m.run(a, x.Call.Op, x.Call, x)
	}
}

func (m *Machine) run(a *address, op string, call agent.Call, executor *Execute) {
	if call.Op = op; executor == nil { // the call may be a copy of the executor's
		call.RunID, call.Collect = "", false
	}
	isIPv6 := func(p cib.Attr) bool { return p.Name == "ip" && strings.Contains(p.Value, ":") }
	if op == "start" && (a.optedIn() || executor == nil) && slices.ContainsFunc(call.Params, isIPv6) {
		call = withParam(call, "nodad", "true") // detection takes a second, and would find the previous holder
	}
	if executor == nil && op != "stop" {
		call = withoutCarrierWait(a, call)
	}
	m.tag++
	a.running, m.runs[m.tag] = &operation{op: op, executor: executor, tag: m.tag}, a
	m.emit(Run{m.tag, call})
}

// withoutCarrierWait keeps the built-in agent from waiting for a carrier. A claim that would displace
// the owner fails without one, so that the next successor acts. Anything else goes ahead.
func withoutCarrierWait(a *address, call agent.Call) agent.Call {
	if call.Op == "start" && a.claim != nil && !a.claim.offering {
		return withParam(call, "CRM_meta_await_carrier", "false")
	}
	return withParam(call, "check_link_status", "false")
}

func withParam(call agent.Call, name, value string) agent.Call {
	others := slices.DeleteFunc(slices.Clone(call.Params), func(p cib.Attr) bool { return p.Name == name })
	call.Params = append(others, cib.Attr{Name: name, Value: value})
	return call
}

func succeeded(r agent.Result) bool { return r.Status == agent.Done && r.RC == agent.OK }

func failure(r agent.Result) string {
	if r.Status != agent.Done {
		return cmp.Or(r.Reason, r.Status.String())
	}
	return cmp.Or(r.Reason, r.RC.String())
}

func (m *Machine) done(in Done) {
	a := m.runs[in.Tag]
	if a == nil {
		return
	}
	delete(m.runs, in.Tag)
	ended := a.running
	a.running = nil
	switch {
	case ended.executor != nil && ended.interrupted: // like any monitor of a yielded address
		m.emit(Executed{ended.executor.Tag, agent.Result{Status: agent.Done, RC: agent.OK}})
	case ended.executor != nil:
		m.executed(a, *ended.executor, in.Result)
	case ended.op == "start":
		m.started(a, in.Result)
	case ended.op == "stop":
		m.stopped(a, in.Result)
	case a.claim != nil && in.Result.Status == agent.Done && in.Result.RC == agent.NotRunning:
		m.report(a, "restores", "the address disappeared from its interface")
		m.run(a, "start", a.call, nil)
	}
	m.update(a)
}

// executed follows the executor, which is responsible for whatever it has started, stopped or found.
func (m *Machine) executed(a *address, x Execute, result agent.Result) {
	m.emit(Executed{x.Tag, result})
	switch op := x.Call.Op; {
	case op == "monitor" && !succeeded(result):
		if result.Status == agent.Done && result.RC == agent.NotRunning {
			a.owned, a.yielding = false, false
		}
	case op == "monitor" && a.owned:
	case op == "monitor", op == "start", op == "stop":
		if a.added {
			m.emit(Keep{Rsc: a.id})
		}
		a.owned, a.call, a.unableUntil = op != "stop" && succeeded(result), x.Call, 0
		a.claim, a.yielding, a.added, a.removed = nil, false, false, false
	}
}

// started handles a failure like a success at first: a claimant cleans up with a stop, and the
// owner's next monitor reports it.
func (m *Machine) started(a *address, result agent.Result) {
	a.added, a.removed, a.announce = !a.owned, false, false
	if !succeeded(result) {
		a.claim, a.unableUntil = nil, m.now+startRetry
		m.report(a, "cannot add", failure(result))
	}
}

func (m *Machine) stopped(a *address, result agent.Result) {
	if !succeeded(result) {
		a.retryAt = m.now + stopRetry
		m.report(a, "cannot remove", failure(result))
		return
	}
	if a.added {
		m.emit(Keep{Rsc: a.id})
	}
	a.added, a.removed = false, a.owned
}
