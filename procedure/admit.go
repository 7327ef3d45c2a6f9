package procedure

import (
	"maps"
	"slices"

	"mainstay/internal/pure/disruption"
	"mainstay/ops"
)

// describeDisruption says what a step takes out of service.
func (r *Record) describeDisruption(s ops.ProcedureStep) disruption.Step {
	if s.Kind == ops.StepSwitch {
		return disruption.Step{Node: s.From, Target: s.Node, Resources: s.Services, BarsStale: true}
	}
	return disruption.Step{Node: s.Node, Reboots: r.Reboot || s.Kind == ops.StepFence, BarsStale: true}
}

func (m *machine) gatherFacts() disruption.Facts {
	return disruption.Facts{CIB: m.root, Now: m.Now, Cluster: m.Cluster, State: m.Input.State, Replicas: m.standbyFacts,
		Baseline: disruption.Baseline{Online: m.Online, Strength: m.listStrengths(), Accepted: m.Overridden}}
}

// isAdmitted waits if there is an obstacle. If causes are given, only those count.
func (m *machine) isAdmitted(s disruption.Step, f disruption.Facts, causes ...disruption.Cause) bool {
	s.Kind, s.ID = disruption.Kind(m.Kind), m.ID
	for _, o := range disruption.Admit(s, f) {
		if causes == nil || slices.Contains(causes, o.Cause) {
			m.wait(o.Problem)
			return false
		}
	}
	return true
}

// awaitHealth reports whether the cluster is idle and has its full redundancy. It queries the replicas.
func (m *machine) awaitHealth() bool {
	if !m.isAdmitted(disruption.Step{}, m.gatherFacts()) {
		return false
	}
	if !m.Idle {
		m.wait("the cluster is busy")
		return false
	}
	var tasks []Task
	for _, n := range m.Online {
		if t := m.inspection(n); len(t.Replicas) > 0 {
			tasks = append(tasks, t)
		}
	}
	hosts, ok := m.askAll(tasks...)
	m.standbyFacts = nil
	for _, host := range hosts {
		m.standbyFacts = append(m.standbyFacts, host.Replicas...)
	}
	return ok && m.isAdmitted(disruption.Step{}, m.gatherFacts())
}

// awaitAdmission reports whether a step may begin. It follows awaitHealth.
func (m *machine) awaitAdmission(s disruption.Step) bool {
	facts := m.gatherFacts()
	if m.HeedsFindings && !hasBans(m.root) && len(m.listBars()) == 0 { // a ban would itself cause findings
		results, ok := m.askAll(Task{Kind: Diagnose, Node: m.Input.State.Self})
		if !ok {
			return false
		}
		facts.Findings = results[0].Findings
	}
	if !m.isAdmitted(s, facts) {
		return false
	}
	m.Cursor.catchingUp = catchingUp{}
	for _, r := range m.standbyFacts {
		facts.Replicas = []ops.Replica{r}
		if len(disruption.BarStale(facts, recordID, m.Now)) > 0 {
			m.Cursor.Stale = append(m.Cursor.Stale, ops.Replica{Resource: r.Resource, Node: r.Node})
		}
	}
	return true
}

// awaitSpareVote reports whether the cluster is certain to keep quorum without the node.
func (m *machine) awaitSpareVote() bool {
	return m.isAdmitted(disruption.Step{Node: m.step().Node, Reboots: true}, m.gatherFacts(), disruption.Quorum)
}

func (p *planner) listObstacles(s disruption.Step) []disruption.Obstacle {
	s.Kind = disruption.Kind(p.Kind)
	return disruption.Admit(s, disruption.Facts{CIB: p.root, Now: p.Now, Cluster: p.Cluster, State: p.State,
		Replicas: p.standbyFacts, Findings: p.Findings})
}

// admit adds the obstacles of a step to the plan. A procedure that begins has overridden them.
func (p *planner) admit(s disruption.Step) {
	for _, o := range p.listObstacles(s) {
		if o.IsFinal() {
			p.refuse(o.Problem, o.Remedy)
		} else {
			p.object(o.Problem, o.Remedy)
			p.record.Overridden = appendNew(p.record.Overridden, o.Key)
		}
	}
}

// isUnfitTarget reports whether a replica's lag is accepted, so that it stands only against a switch to it.
func (p *planner) isUnfitTarget(s ops.ProcedureStep) bool {
	general := p.listObstacles(disruption.Step{})
	return slices.ContainsFunc(p.listObstacles(p.record.describeDisruption(s)), func(o disruption.Obstacle) bool {
		return o.Cause == disruption.StaleReplica && !slices.Contains(general, o)
	})
}

// listStrengths converts Record.Strength, whose type is part of the public API.
func (r *Record) listStrengths() map[string]disruption.Strength {
	out := map[string]disruption.Strength{}
	for _, id := range slices.Sorted(maps.Keys(r.Strength)) {
		out[id] = disruption.Strength(r.Strength[id])
	}
	return out
}
