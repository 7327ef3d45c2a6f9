package fence

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/cib"
)

// stage is where a run of this node stands.
//
//	(learning →) (asking →) (prepared →) delayed → queued → acting → reported
//
// Learning only if this node does not know yet what the agent can do;
// asking only if the configuration does not say whom the
// device can fence; prepared only if the run began before its request. A watchdog run has
// only delayed.
type stage int

const (
	learning stage = iota // the agent tells what it can do
	asking                // the agent tells whom it can fence
	prepared              // it waits for its request
	delayed
	queued // another action occupies the device
	acting
	reported
)

// run is one attempt for which this node is the executor.
type run struct {
	id      string // of the request
	seq     int
	target  string
	step    step
	action  string          // what the agent is asked for: it may not know the step's
	facts   *agent.Metadata // of the agent; nil: unknown
	learned bool            // the agent was asked for them
	onlyOff bool            // its unusable answer names the action off, but not reboot
	wait    time.Duration   // delay before it acts
	stage   stage
	due     time.Duration // end of the delay
	op      string        // what the agent does, or did last
	began   time.Duration // of the first try of that
	tries   int           // of that
	tag     uint64        // of the agent under way, 0 if none
	expects time.Duration // until when a request may take it over; 0: it has had one

	request   Request // kept for the history, in case the run outlives it
	completes bool    // no later step is needed to fence the target

	restoration *restoration // nil unless it completes a reboot
}

const metadataTimeout = 10 * time.Second

// execute begins a run, or takes over one that presses the same switch for a
// request that ended.
func (m *Machine) execute(now time.Duration, r *request, s step, wall int64) {
	for _, x := range m.runs {
		if x.id == "" && x.stage == acting && (x.restoration == nil || !x.restoration.yielding) && x.presses(r.Target, s) {
			x.assign(r)
			return
		}
	}
	x := m.newRun(r.Target, s, wall)
	x.assign(r)
	if r.Delay >= 0 && s.action != "on" {
		x.wait = m.delay(&s.device, r.Target)
		if r.step == 0 { // half of a level is pressed: there is nothing to wait for any more
			x.wait += r.Delay
		}
	}
	if r.Foreign && s.watchdog {
		m.skipUnlisted(x, wall)
		return
	}
	if why := cmp.Or(m.unarmed(s, r.Target), unguarded(s, &r.Request)); why != "" {
		m.report(x, Attempted{Skip: true, Output: why, Wall: wall})
		return
	}
	if m.resume(now, x) {
		return
	}
	m.runs = append(m.runs, x)
	if s.watchdog {
		x.stage, x.due = delayed, m.resetTime(now, s, r.Target)
		if r.Disarmed {
			m.report(x, Attempted{Skip: true, Wall: wall, Output: "the node disarmed its watchdog when it left the cluster with resources still running: start its daemon again"})
		}
		return
	}
	m.examine(now, x, wall)
}

// assign makes a run the current attempt of a request.
func (x *run) assign(r *request) {
	x.id, x.seq, x.request = r.ID, r.seq, r.Request
	x.completes = x.step.disrupts() && !slices.ContainsFunc(r.plan[r.level][r.step+1:], func(s step) bool { return !s.optional })
}

// newRun makes a run of a step as this node would carry it out.
func (m *Machine) newRun(target string, s step, wall int64) *run {
	s.device.Params = m.ownParams(&s.device, wall)
	return &run{target: target, step: s, action: s.action}
}

// presses tells whether a run does to a target what a step asks for.
func (x *run) presses(target string, s step) bool {
	return x.target == target && x.step.device.ID == s.device.ID && x.step.action == s.action
}

// ownParams are a device's parameters as its rules have them here: the way to it may
// differ by node.
func (m *Machine) ownParams(d *Device, wall int64) []cib.Attr {
	i := slices.IndexFunc(m.setup.Nodes, func(n Node) bool { return n.ID == m.cfg.Self })
	if !d.ruled || i < 0 {
		return d.Params
	}
	own := m.setup.At(wall, &m.setup.Nodes[i])
	if at := own.deviceIndex(d.ID); at >= 0 {
		return own.Devices[at].Params
	}
	return d.Params
}

// delay is what the device's parameters want: at least the base, and with a
// maximum a random time between the two, lest two halves of a cluster shoot at once.
func (m *Machine) delay(d *Device, target string) time.Duration {
	base, limit := d.delays(target)
	if limit > base && m.cfg.Rand != nil {
		base += time.Duration(m.cfg.Rand() % uint64(limit-base+1))
	}
	return base
}

// hold waits for the request, if that has not come yet, and for the delay to pass.
func (m *Machine) hold(now time.Duration, x *run) {
	if x.expects != 0 {
		m.await(now, x)
		return
	}
	x.stage = delayed
	if x.due = now + x.wait; x.wait == 0 {
		m.awake(now, x, 0)
	}
}

// awake ends a delay.
func (m *Machine) awake(now time.Duration, x *run, wall int64) {
	if x.step.watchdog {
		m.endWatchdogWait(x, wall)
		return
	}
	x.stage = queued
	m.pump(now, x.step.device.ID)
}

// pump starts the waiting actions of a device, as many as it takes at once.
func (m *Machine) pump(now time.Duration, device string) {
	busy := 0
	for _, x := range m.runs {
		if x.step.device.ID == device && x.stage == acting {
			busy++
		}
	}
	for _, x := range m.runs {
		if limit := x.step.device.limit(); x.step.device.ID != device || x.stage != queued || limit > 0 && busy >= limit || m.mustYield(x) {
			continue
		}
		busy++
		m.begins(now, x, acting, x.action)
	}
}

// begins has the agent do its part of a stage for the first time.
func (m *Machine) begins(now time.Duration, x *run, s stage, op string) {
	x.stage, x.op, x.began, x.tries = s, op, now, 0
	m.try(now, x)
}

// try runs the agent for what is left of the time.
func (m *Machine) try(now time.Duration, x *run) {
	x.tries++
	m.tag++
	x.tag = m.tag
	m.emit(Run{Tag: x.tag, Call: agent.Call{Name: x.step.device.Agent, Rsc: x.step.device.ID, Op: x.op,
		Timeout: x.began + x.timeout() - now, Params: x.params()}})
}

// timeout is how long the agent may take for what it does, all tries together.
func (x *run) timeout() time.Duration {
	if x.op == metadata {
		return metadataTimeout
	}
	return x.step.timeout(x.op)
}

// params are what the agent is told.
func (x *run) params() []cib.Attr {
	if x.op == metadata {
		return nil
	}
	d := &x.step.device
	params := slices.Clone(d.Params)
	if d.Param("nodename") == "" { // to some agents that is another node than the target
		params = slices.DeleteFunc(params, func(p cib.Attr) bool { return p.Name == "nodename" })
		params = append(params, cib.Attr{Name: "nodename", Value: x.target})
	}
	if x.step.reportedOff { // a node that is off does not race
		params = slices.DeleteFunc(params, func(p cib.Attr) bool { return p.Name == "delay" })
	}
	params = append(params, cib.Attr{Name: "pcmk_target", Value: d.plug(x.target)})
	slices.SortFunc(params, func(a, b cib.Attr) int { return strings.Compare(a.Name, b.Name) })
	return params
}

// done takes the end of an agent.
func (m *Machine) done(now time.Duration, in Done) {
	i := slices.IndexFunc(m.runs, func(x *run) bool { return x.tag == in.Tag })
	if i < 0 {
		return
	}
	x := m.runs[i]
	x.tag = 0
	switch x.stage {
	case learning:
		m.learn(x, in.Result)
		if !m.metadataFailed(x, in) {
			m.examine(now, x, in.Wall)
		}
	case asking:
		if !m.again(now, x, in.Result) {
			m.answered(now, x, in)
		}
	case acting:
		if x.restores() {
			m.restorationDone(now, x, in)
		} else {
			m.acted(now, x, in)
		}
	}
	m.pump(now, x.step.device.ID)
}

// again has an agent that failed try once more, as often as the device's parameters
// want and as time permits. Nobody waits for more tries of a run whose request ended.
func (m *Machine) again(now time.Duration, x *run, res agent.Result) bool {
	if succeeded(x.op, res) || !m.wanted(x) || res.Status == agent.NoAgent ||
		x.tries >= x.step.device.retries(x.op, m.cfg.Retries) || now >= x.began+x.timeout() {
		return false
	}
	m.try(now, x)
	return true
}

// succeeded tells whether an agent did what it was asked for; that a plug is off is an answer.
func succeeded(op string, res agent.Result) bool {
	return res.Status == agent.Done && (res.RC == agent.OK || op == "status" && res.RC == agent.NotRunning)
}

// acted reports success, tries again, or reports the failure.
func (m *Machine) acted(now time.Duration, x *run, in Done) {
	if in.Result.Status == agent.TimedOut && x.step.disrupts() { // killing the agent does not stop the device
		m.holdUnknown(hold{target: x.target, device: x.step.device.ID, until: now + x.timeout()})
	}
	// The disks are compared after the write, so that an outdated report never withholds the message.
	switch unseen := m.wrongDisks(x.step, x.target, m.cfg.Self); {
	case succeeded(x.op, in.Result) && unseen != "":
		m.report(x, Attempted{Output: unseen, Wall: in.Wall})
	case succeeded(x.op, in.Result):
		if x.id == "" {
			m.reportLate(x, in.Wall)
		}
		for _, y := range m.runs {
			if y == x || m.serves(x, y) {
				m.report(y, Attempted{OK: true, Output: in.Result.Reason, Wall: in.Wall})
			}
		}
	case !m.again(now, x, in.Result):
		m.report(x, Attempted{Output: explain(in.Result), Wall: in.Wall})
	}
}

// serves tells whether the success of a run is also that of one that waits behind it, for a request
// that was not merged because a member joined. That holds for a remote node, which nobody connects
// while it is to be fenced, and for a member that is held; another may have come back by itself meanwhile.
func (m *Machine) serves(x, next *run) bool {
	return next.stage == queued && next.presses(x.target, x.step) && (m.nodeID(x.target) == 0 || m.Rejoined(x.id))
}

// explain is a failure in words.
func explain(res agent.Result) string {
	switch {
	case res.Reason != "":
		return res.Reason
	case res.Status != agent.Done:
		return res.Status.String()
	}
	return res.RC.String()
}

// report tells all members how the run ended; nobody asks for one whose request ended before.
func (m *Machine) report(x *run, a Attempted) {
	x.stage = reported
	if x.id == "" {
		return
	}
	a.ID, a.Seq, a.Device, a.By = x.id, x.seq, x.step.device.ID, m.cfg.Self
	m.emit(Announce{a})
}

// prune ends the runs whose attempt is no longer wanted and drops those that are over.
func (m *Machine) prune() {
	for _, x := range m.runs {
		if r := m.find(x.id); x.id != "" && x.stage != reported && (r == nil || r.seq != x.seq) {
			m.abandon(x)
		}
	}
	m.runs = slices.DeleteFunc(m.runs, func(x *run) bool { return x.stage == reported && x.tag == 0 })
}

// abandon forgets a run: one that has not touched the device ends, one that acts
// is left to finish, for a plug must not be left half pressed.
func (m *Machine) abandon(x *run) {
	x.id = ""
	if x.stage == acting {
		return
	}
	if x.tag != 0 {
		m.emit(Kill{Tag: x.tag})
	}
	x.stage = reported
}
