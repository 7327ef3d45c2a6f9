package procedure

import (
	"maps"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/internal/pure/disruption"
	"mainstay/internal/pure/switchover"
	"mainstay/ops"
	"mainstay/status"
)

// stepSwitch moves a service, and verifies it from another node.
func (m *machine) stepSwitch() {
	c := &m.Cursor
	switch lost, failure := m.findLost(""), m.findNewFailure(c.Failures, ""); {
	case lost != "":
		m.fail(lost + " failed or left the cluster")
	case c.Phase == checking:
		m.checkSwitch()
	case failure != "":
		m.revert(failure)
	case c.Phase == switching:
		m.awaitSwitch()
	default:
		m.verifySwitch()
	}
}

func (m *machine) confineTo(node string) cib.Edit {
	return confine(m.root, m.findService(m.step().Services[0]), []string{node}, m.banExpiry())
}

func (m *machine) checkSwitch() {
	c, s := &m.Cursor, m.step()
	// The previous step's ban must not hinder a recovery.
	if hasBans(m.root) && disruption.FindWeakened(m.Cluster, m.listStrengths()) != "" {
		m.store()
		return
	}
	if !m.hasCommands() || !m.awaitHealth() {
		return
	}
	service := m.findService(s.Services[0])
	if s.From = service.node; s.From == s.Node || s.From == "" {
		m.fail("the service was moved or stopped by someone else")
		return
	}
	bans, f := m.planSwitch(service, s.Node, m.banExpiry())
	if bans == nil {
		m.wait(s.Node + " cannot take over " + service.id)
		return
	}
	affected := slices.Sorted(maps.Keys(f.moved))
	if m.awaitAdmission(m.describeDisruption(*s)) && m.newVerification().awaitBaseline(affected, f.moved) {
		c.Failures = m.listFailures()
		m.enter(switching, bans...)
	}
}

// planSwitch returns the bans that move a service to a node, or none if that is impossible or would stop another.
func (v survey) planSwitch(s service, node string, until time.Time) ([]cib.Edit, prediction) {
	bans := []cib.Edit{confine(v.root, s, []string{node}, until)}
	f := v.simulate(bans...)
	if stops := v.stopFormerPrimaries(f.moved, until); len(stops) > 0 {
		bans = append(bans, stops...)
		f = v.simulate(bans...)
	}
	if f.moved[s.id] != node || len(f.down) > 0 {
		return nil, f
	}
	return bans, f
}

// stopFormerPrimaries bans clones from the nodes that their primaries leave, unless their demotion is known
// to end all writes. The scheduler promotes an instance only after the stops of its clone.
func (v survey) stopFormerPrimaries(moves map[string]string, until time.Time) (bans []cib.Edit) {
	for _, r := range v.listTop() {
		if moves[r.ID] == "" {
			continue
		}
		if s := v.findService(r.ID); s.promoted && s.node != "" && s.node != moves[r.ID] && !v.demotesForReal(r) {
			bans = append(bans, exclude(r.ID, s.node, until))
		}
	}
	return bans
}

func (v survey) demotesForReal(clone *status.Resource) bool {
	return switchover.DemotesForReal(clone, resolve.New(v.root, v.now))
}

func (m *machine) awaitSwitch() {
	s := m.step()
	switch {
	case m.findService(s.Services[0]).node == s.Node && m.Idle && len(m.listDown(m.Strength, m.measure())) == 0:
		s.Outage = inMillis(m.elapsed())
		m.enter(verifying, m.confineTo(s.Node))
	case m.Idle && m.isOverdue(answerGrace): // until then, an agent may yet set the score that a promotion needs
		m.revert("the cluster did not start the service on " + s.Node)
	default:
		m.wait("the service is moving")
	}
}

func (m *machine) verifySwitch() {
	v := m.newVerification()
	if o, ok := v.awaitService(false, m.revert); ok && m.awaitHealth() {
		v.recordResult(o)
		m.pass(m.holdForNextSwitch()...)
	}
}

// holdForNextSwitch keeps a location preference from moving the service between two of its steps.
func (m *machine) holdForNextSwitch() []cib.Edit {
	s, rest := m.step(), m.Steps[m.Cursor.Step+1:]
	if len(rest) > 0 && rest[0].Kind == ops.StepSwitch && rest[0].Services[0] == s.Services[0] {
		return []cib.Edit{m.confineTo(s.Node)}
	}
	return nil
}
