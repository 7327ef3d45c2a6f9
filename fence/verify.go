package fence

import (
	"cmp"
	"slices"
	"time"

	"mainstay/agent"
	"mainstay/member"
)

// One member verifies a device: it asks for the power state of each running target, one at a time.
// That is the member on which the device is started, where the queries can yield to the device's
// own monitor. It first tells the others, so that their readiness checks keep off the device.

type (
	// VerifyPower says that a membership is synced, and whether it has a stall tolerance, without
	// which nothing needs to be verified (local).
	VerifyPower struct {
		Ring    member.RingID
		Enabled bool
	}

	// Query is a Run that must yield to every other use of the device; its result is then
	// agent.Cancelled. No Kill refers to it.
	Query Run
)

func (VerifyPower) input() {}
func (Query) effect()      {}

const (
	// verifyPause separates attempts while the cluster is starting or using a device.
	verifyPause = 100 * time.Millisecond
	// startWait is how long a device may take to start before it is verified all the same. It may
	// never start, for instance if it was registered by hand.
	startWait = 10 * time.Second
	// slowPause separates attempts once they have been fruitless for startWait.
	slowPause = 2 * time.Second
)

// verifier is this member's part in the verifications.
type verifier struct {
	enabled bool
	devices []*verification // nil: to be derived from the setup and the membership
	due     time.Duration
	wall    int64
	using   []string // as last announced
}

// verification is the work on one device.
type verification struct {
	id       string
	targets  []*run        // only their target and step are used
	waiting  time.Duration // since when a target has been due; 0: none is
	rests    time.Duration // until when, after a failure
	failures int           // in a row
	claimed  bool
	query    *run   // the running one
	reported bool   // its last result has not been delivered yet
	listing  string // the device's plugs, while it is claimed
	learned  bool   // the agent was asked for its metadata, likewise
}

// restartVerifier follows a change of the setup or the membership. Running queries are ignored.
func (m *Machine) restartVerifier(now time.Duration) {
	m.verifier.devices = nil
	m.wakeVerifier(now)
}

func (m *Machine) wakeVerifier(now time.Duration) {
	if m.verifier.due = 0; !m.baseline.ring.IsZero() {
		m.verifier.due = now + verifyPause
	}
}

// followBaseline passes on the inputs that concern the baseline, after the rest of the machine.
func (m *Machine) followBaseline(now time.Duration, in Input) {
	b, v := &m.baseline, &m.verifier
	switch in := in.(type) {
	case Tick:
		v.wall = in.Wall
	case View:
		b.startView(len(in.Joined) > 0, func(target string) bool {
			id := m.nodeID(target)
			return m.present(target) && !slices.Contains(in.Left, id) && !slices.Contains(in.Joined, id)
		})
		v.using = nil
		m.restartVerifier(now)
	case Setup:
		b.keep(m.isCurrent)
		if v.devices == nil || !slices.EqualFunc(v.devices, m.listVerifications(), (*verification).equal) {
			m.restartVerifier(now)
		} else {
			m.wakeVerifier(now) // the interval may have changed
		}
	case VerifyPower:
		b.ring, v.enabled = in.Ring, in.Enabled
		if m.wakeVerifier(now); !v.enabled {
			v.due = now
		}
		if b.joined && len(b.states) > 0 {
			m.emit(Announce{PowerReport{Ring: b.ring, By: m.cfg.Self, Using: v.using, States: b.states, Recalled: true}})
		}
		b.joined = false
	case PowerReport:
		if in.Ring == b.ring {
			b.receive(now, in, m.isCurrent)
			m.resumeVerifier(now, in)
		}
	case Done:
		m.verifyDone(now, in)
	}
	if v.due != 0 && v.due <= now {
		m.advanceVerifier(now)
	}
}

// resumeVerifier goes on after one of this member's own reports has been delivered.
func (m *Machine) resumeVerifier(now time.Duration, in PowerReport) {
	if in.By != m.cfg.Self || in.Recalled {
		return
	}
	for _, x := range m.verifier.devices {
		x.reported = x.reported && !slices.ContainsFunc(in.States, func(p PowerState) bool { return p.Device == x.id })
	}
	m.verifier.due = now
}

func (x *verification) equal(y *verification) bool {
	return x.id == y.id && slices.EqualFunc(x.targets, y.targets, func(a, b *run) bool {
		return a.target == b.target && a.step.device.powerDigest() == b.step.device.powerDigest() && slices.Equal(a.step.run, b.step.run)
	})
}

// listVerifications returns the devices that may give evidence, with their targets.
func (m *Machine) listVerifications() []*verification {
	list := []*verification{}
	for _, id := range m.members {
		target := m.nodeName(id)
		levels, _ := m.setup.powerLevelsOf(target, m.members)
		for _, s := range slices.Concat(levels...) {
			i := slices.IndexFunc(list, func(x *verification) bool { return x.id == s.device.ID })
			if i < 0 {
				i, list = len(list), append(list, &verification{id: s.device.ID})
			}
			list[i].targets = append(list[i].targets, &run{target: target, step: s})
		}
	}
	return list
}

// advanceVerifier claims, queries and releases devices, and sets the time of its next turn.
func (m *Machine) advanceVerifier(now time.Duration) {
	v := &m.verifier
	if v.due = 0; m.baseline.ring.IsZero() {
		return
	}
	if !v.enabled || !m.setup.Enabled || m.setup.checkInterval == 0 {
		v.devices = nil
	} else if v.devices == nil {
		v.devices = m.listVerifications()
	}
	var using []string
	for _, x := range v.devices {
		if next := m.advanceVerification(now, x); next != 0 && (v.due == 0 || next < v.due) {
			v.due = next
		}
		if x.claimed {
			using = append(using, x.id)
		} else {
			x.listing, x.learned = "", false
		}
	}
	if !slices.Equal(using, v.using) {
		v.using = using
		m.emit(Announce{PowerReport{Ring: m.baseline.ring, By: m.cfg.Self, Using: using}})
	}
}

// advanceVerification returns when it wants its next turn, or 0 if it waits for a result or report.
func (m *Machine) advanceVerification(now time.Duration, x *verification) time.Duration {
	if x.query != nil || x.reported {
		return 0
	}
	dueOf := func(t *run) time.Duration { return m.baseline.due(x.id, t.target, m.setup.checkInterval) }
	next := slices.MinFunc(x.targets, func(a, b *run) int { return cmp.Compare(dueOf(a), dueOf(b)) })
	if due := max(dueOf(next), x.rests); due > now {
		x.claimed, x.waiting = false, 0
		return due
	}
	if m.Busy() || m.cfg.FencingLikely != nil && m.cfg.FencingLikely() {
		x.claimed, x.waiting = false, 0
		return now + 5*verifyPause
	}
	if x.waiting == 0 {
		x.waiting = now
	}
	overdue := now-x.waiting >= startWait
	switch x.claimed = m.isVerifier(next.step, overdue); {
	case !x.claimed && overdue:
		return now + slowPause
	case !x.claimed:
		return now + verifyPause
	case slices.Contains(m.baseline.using[m.cfg.Self], x.id) && slices.Contains(m.verifier.using, x.id): // the claim was delivered
		m.startVerifying(x, next)
	}
	return 0
}

// isVerifier reports whether it falls to this member to ask a device.
func (m *Machine) isVerifier(s step, evenIfStopped bool) bool {
	var started []member.NodeID
	if m.cfg.StartedOn != nil {
		started = m.cfg.StartedOn(s.device.ID)
	}
	if i := slices.IndexFunc(started, func(n member.NodeID) bool { return slices.Contains(m.members, n) }); i >= 0 {
		return started[i] == m.cfg.Self
	}
	return evenIfStopped && s.run[0] == m.cfg.Self
}

// startVerifying runs the agent for the next thing that is needed to get a target's state.
func (m *Machine) startVerifying(x *verification, target *run) {
	q := m.newRun(target.target, target.step, m.verifier.wall)
	d := &q.step.device
	switch md := m.known(d.Agent); {
	case md == nil && !x.learned:
		q.op, x.learned = metadata, true
	case md == nil:
		m.reportPower(x, q, PowerState{Problem: "has an agent whose metadata cannot be read"})
		return
	case !reportsPower(md):
		m.reportPower(x, q, PowerState{Problem: "does not report the power state"})
		return
	case !d.listsTargets(md):
		q.op = "status"
	case x.listing == "":
		q.op = "list"
	case !listed(x.listing, d.plug(q.target)):
		m.reportPower(x, q, PowerState{Off: true, Problem: "does not list the node"})
		return
	default:
		q.op = "status"
	}
	m.tag++
	q.tag, x.query = m.tag, q
	m.emit(Query{Tag: q.tag, Call: q.queryCall()})
}

// verifyDone takes the end of an agent, if it was a verification's.
func (m *Machine) verifyDone(now time.Duration, in Done) {
	v := &m.verifier
	i := slices.IndexFunc(v.devices, func(x *verification) bool { return x.query != nil && x.query.tag == in.Tag })
	if i < 0 {
		return
	}
	x, res := v.devices[i], in.Result
	q := x.query
	x.query, v.due = nil, now
	switch power := readPower(res); {
	case res.Status == agent.Cancelled:
		x.learned, v.due = false, now+verifyPause
	case q.op == metadata:
		m.learn(q, res)
	case q.op == "list" && succeeded(q.op, res):
		x.listing = res.Output + "\n"
	case q.op == "status" && power == powerOff:
		m.reportPower(x, q, PowerState{Off: true, Problem: "reports the running node as off"})
	case q.op == "status" && power == powerOn && statesPower(res, "ON"):
		x.failures = 0
		m.reportPower(x, q, PowerState{On: true})
	case succeeded(q.op, res):
		m.reportPower(x, q, PowerState{Off: true, Problem: `does not print "Status: ON" for the running node`})
	default:
		x.failures++
		x.rests = now + min(pauseAfter(x.failures), m.setup.checkInterval)
		m.reportPower(x, q, PowerState{Problem: "cannot report the power state: " + explain(res)})
	}
}

// reportPower publishes a result. The verification goes on when the report is delivered.
func (m *Machine) reportPower(x *verification, q *run, p PowerState) {
	p.Device, p.Target, p.Digest = x.id, q.target, m.setup.Devices[m.setup.deviceIndex(x.id)].powerDigest()
	x.reported = true
	m.emit(Announce{PowerReport{Ring: m.baseline.ring, By: m.cfg.Self, Using: m.verifier.using, States: []PowerState{p}}})
}
