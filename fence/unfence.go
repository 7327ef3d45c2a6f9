package fence

import (
	"slices"

	"mainstay/agent"
	"mainstay/member"
)

// unfencing has every device act that must know about a node that joins; without such
// devices any device may switch it on. The node itself comes first if it is here.
func (p *planner) unfencing() plan {
	present := slices.Contains(p.members, p.target.ID)
	var required, others []step
	for _, d := range p.setup.Devices {
		if d.Disabled || !d.mayFence(p.req.Target) {
			continue
		}
		s := p.step(d, "on")
		s.ifListed, s.mandatory = !p.setup.olderMembers, !p.setup.olderMembers
		switch {
		case d.Unfencing:
			required = append(required, s)
		case !p.setup.olderMembers && !s.watchdog && !d.advises() && (present || len(s.run) > 0):
			s.ifAutomatic = true
			others = append(others, s)
		}
	}
	var out plan
	// An operator who names a node that is down wants it powered on.
	if all := slices.Concat(required, others); len(required) > 0 || len(all) > 0 && (present || !p.req.Ring.IsZero()) {
		out = plan{all}
	}
	if len(required) == 0 {
		out = append(out, slices.DeleteFunc(p.anyDevice(), func(l []step) bool { return l[0].watchdog })...)
	}
	if present {
		for _, level := range out {
			for i := range level {
				level[i].run = append([]member.NodeID{p.target.ID}, slices.DeleteFunc(slices.Clone(level[i].run), func(n member.NodeID) bool { return n == p.target.ID })...)
			}
		}
	}
	return out
}

// asksForUnfencing reports whether an agent's metadata wants "on" to run whenever a node is unfenced.
func asksForUnfencing(md *agent.Metadata) bool {
	return md != nil && md.Action("on") != nil && md.Action("on").Automatic
}

// metadataFailed ends an unfencing step for which it stays unknown whether the agent asks for it.
// An agent that ran and printed no metadata does not ask, unless its kind is known to.
func (m *Machine) metadataFailed(x *run, in Done) bool {
	if !x.step.ifAutomatic || m.known(x.step.device.Agent) != nil || in.Result.Status == agent.Done && !x.step.device.isStorage() {
		return false
	}
	cannotRun := in.Result.Status == agent.NoAgent || in.Result.Status == agent.FatalError // the latter for an invalid name
	m.report(x, Attempted{Output: "cannot read the agent's metadata: " + explain(in.Result), Wall: in.Wall,
		NoAgent: cannotRun && !x.step.device.isStorage()})
	return true
}
