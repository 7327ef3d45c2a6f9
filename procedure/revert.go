package procedure

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/ops"
)

// catchUpGrace is how long a service that does not answer waits for a replica to which it can move back.
const catchUpGrace = 5 * time.Minute

// reversal is the part of the cursor that follows services back after a failure.
type reversal struct {
	// Reverting replaces the phase outside a switch, where a DC of an older release would pass the step.
	Reverting bool     `json:"reverting,omitempty"`
	SentBack  []string `json:"sent_back,omitempty"` // services that are confined to their origins
}

func (r *Record) isReverting() bool { return r.Cursor.Reverting || r.Cursor.Phase == reverting }

// revert sends the services back to the nodes on which they last worked, and then fails the step.
func (m *machine) revert(why string) {
	if _, ok := m.chooseReturns(); !ok {
		return
	}
	s, next := m.report(), checking
	s.Detail, s.Outage, s.VerifiedFrom = why, nil, ""
	if s.Kind == ops.StepSwitch && !m.isFinishing() {
		next = reverting
	}
	m.Cursor.Reverting = true
	m.resume()
	m.enter(next, m.listReturnBans()...)
}

func (m *machine) listReturnBans() (bans []cib.Edit) {
	for _, id := range m.Cursor.SentBack {
		if findTop(m.root, id) != "" { // it may have been deleted
			bans = append(bans, confine(m.root, m.findService(id), []string{m.Cursor.Origins[id]}, m.banExpiry()))
			bans = append(bans, m.stopFormerPrimaries(map[string]string{id: m.Cursor.Origins[id]}, m.banExpiry())...)
		}
	}
	return bans
}

// chooseReturns adds the services that can move back now. It never forces the promotion of a replica that
// is not known to be current, not even through a colocation.
func (m *machine) chooseReturns() (added, ok bool) {
	c := &m.Cursor
	for _, id := range slices.Sorted(maps.Keys(c.Origins)) {
		s, origin := m.findService(id), c.Origins[id]
		if slices.Contains(c.SentBack, id) {
			continue
		}
		if s.promoted && s.node != origin {
			hosts, ok := m.ask(m.inspection(origin))
			if !ok {
				return false, false
			}
			if s.node == "" || !isCurrent(hosts[0], id) || m.isBarred(id) {
				continue
			}
		}
		before := c.SentBack
		c.SentBack = append(slices.Clip(before), id)
		f := m.simulate(m.listReturnBans()...)
		dragsPrimary := slices.ContainsFunc(m.listServices(), func(x service) bool {
			return x.promoted && f.moved[x.id] != "" && !slices.Contains(c.SentBack, x.id)
		})
		if cmp.Or(f.moved[id], s.node) != origin || len(f.down) > 0 || dragsPrimary {
			c.SentBack = before
		}
		added = added || len(c.SentBack) > len(before)
	}
	return added, true
}

func (m *machine) awaitRevert() {
	c, s := &m.Cursor, m.report()
	if lost := m.findLost(""); lost != "" {
		m.fail(s.Detail + "; " + lost + " failed or left the cluster")
		return
	}
	released, hasReplicas := m.releaseReplicas()
	added, hasOrigins := m.chooseReturns()
	v := m.newVerification()
	o, hasProbes := v.observe(false)
	answers, grace := o.waiting+o.failure == "", answerGrace
	if len(c.SentBack) < len(c.Origins) {
		grace = catchUpGrace
	}
	isMoving := m.hasWorkLeft() || len(m.listDown(m.Strength, m.measure())) > 0 ||
		slices.ContainsFunc(c.SentBack, func(id string) bool { return m.findService(id).node != c.Origins[id] })
	switch {
	case !hasReplicas || !hasOrigins || !hasProbes:
	case added || released:
		m.enter(c.Phase, m.listReturnBans()...)
	case !m.Idle && !m.isOverdue(m.Timeout), isMoving && !m.isOverdue(answerGrace), !answers && !m.isOverdue(grace):
		m.out.Activity = "moving the service back"
	case m.hasBarredReplica() && !m.isOverdue(catchUpGrace):
		m.out.Activity = "waiting: the replicas on " + m.step().Node + " are catching up"
	default:
		if m.hasBarredReplica() { // its ban ends with the procedure
			m.drainAgain()
		}
		remark := "; it does not answer"
		if answers {
			v.recordOutage(o)
			remark = m.keepReturned()
		}
		m.fail(s.Detail + m.describePlaces() + remark)
	}
}

func (m *machine) describePlaces() (text string) {
	describe := func(name, id string) string {
		if node := m.findService(id).node; node != "" {
			return "; " + name + " runs on " + node
		}
		return "; " + name + " is not running"
	}
	if s := m.step(); s.Kind == ops.StepSwitch && !m.isFinishing() {
		return describe("the service", s.Services[0])
	}
	for _, id := range slices.Sorted(maps.Keys(m.Cursor.Origins)) {
		text += describe(id, id)
	}
	return text
}

// keepReturned leaves ordinary bans where a preference would take a service away from the only node on which
// it is known to work, as soon as the procedure ends.
func (m *machine) keepReturned() (text string) {
	var bans []cib.Edit
	for _, id := range m.Cursor.SentBack {
		for range m.Online {
			node := m.simulateWithoutHold(bans...).moved[id]
			if node == "" || node == m.Cursor.Origins[id] || m.Kind == ops.ProcedureDrill && m.hasServed(id, node) {
				break
			}
			bans = append(bans, m.banLastingly(m.findService(id), node))
			text += fmt.Sprintf(`; %s is banned from %s until "mainstay resource clear %[1]s"`, id, node)
		}
	}
	m.out.Edits = append(m.out.Edits, bans...)
	return text
}

// hasServed reports whether a drill has found a service on a node, or has switched it there successfully.
func (m *machine) hasServed(id, node string) bool {
	return node != m.report().Node && slices.ContainsFunc(m.Steps, func(s ops.ProcedureStep) bool {
		return s.State == ops.ProgressPassed && s.From == node && slices.Contains(s.Services, id)
	})
}

func (v survey) banLastingly(s service, node string) cib.Edit {
	return intent.Put(v.root, intent.Ban(s.id, node, intent.Placing{Promoted: s.promoted}))
}
