package procedure

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/fence"
	"mainstay/intent"
	"mainstay/internal/pure/disruption"
	"mainstay/ops"
	"mainstay/status"
)

// Proposal is a request for a procedure, and what the plan depends on.
type Proposal struct {
	ops.StartProcedure
	ID, User string
	State    *ops.State // with a CIB
	Now      time.Time
	Findings []ops.Finding     // that are not acknowledged
	Hosts    map[string]Result // of the tasks that ListInspections returns, by node

	Preparer    Preparer          // may be nil
	Assessments map[string]Result // of the tasks that ListAssessments returns, by key

	Sources        ProbeSources
	HasOlderMember bool // one that lacks protocol.Capabilities.Verification
}

// ListInspections returns the tasks whose results Plan needs.
func ListInspections(root *cib.Elem, now time.Time) []Task {
	v := newSurvey(root, now)
	var out []Task
	for _, n := range v.Nodes {
		if n.Kind != status.Guest && v.isUp(n.Name) {
			out = append(out, v.inspection(n.Name))
		}
	}
	return out
}

type planner struct {
	Proposal
	survey
	record *Record
	nodes  []string // that the request covers
}

// Plan returns a procedure that has not begun. Its obstacles say whether it may.
func Plan(q Proposal) (*Record, error) {
	p := &planner{Proposal: q, survey: newSurvey(q.State.CIB, q.Now)}
	if err := p.validate(); err != nil {
		return nil, err
	}
	p.record = &Record{Procedure: ops.Procedure{ID: q.ID, Kind: q.Kind, State: ops.ProgressPlanned, User: q.User, Started: q.Now, Reboot: q.Reboot, Steps: []ops.ProcedureStep{}},
		HasCommand: q.Command != "", Probed: slices.Sorted(maps.Keys(q.Probes)), Timeout: q.Timeout.Duration(), Strength: p.measure()}
	p.record.HeedsFindings = !q.Force
	p.standbyFacts = collectReplicas(q.Hosts)
	p.checkCluster()
	if q.Kind == ops.ProcedurePatch {
		p.planPatch()
		p.recordReleases()
	} else {
		p.planSwitches()
		p.planFencing()
	}
	p.planProbes()
	if q.Kind == ops.ProcedurePatch || q.Fence {
		p.checkPreparations()
	}
	if !slices.ContainsFunc(p.record.Steps, func(s ops.ProcedureStep) bool { return s.State == ops.ProgressPlanned }) {
		p.refuse("there is nothing to do", "check the selected nodes and resources with \"mainstay status\"")
	}
	return p.record, nil
}

// MayBegin reports whether no obstacle stands against a plan.
func (r *Record) MayBegin(force bool) bool {
	return !slices.ContainsFunc(r.Obstacles, func(o ops.ProcedureObstacle) bool { return o.Final || !force })
}

// Begin returns the edits that start a planned procedure.
func (r *Record) Begin(root *cib.Elem, now time.Time) []cib.Edit {
	r.State, r.Obstacles = ops.ProgressRunning, nil
	r.openStep(0, now)
	return r.write(root, nil)
}

// openStep moves the cursor to the first planned step from an index on, if there is one.
func (r *Record) openStep(from int, now time.Time) bool {
	for i := from; i < len(r.Steps); i++ {
		if r.Steps[i].State == ops.ProgressPlanned {
			r.Steps[i].State, r.Cursor = ops.ProgressRunning, cursor{Step: i, Phase: checking, Since: now}
			return true
		}
	}
	return false
}

func (p *planner) validate() error {
	q := p.StartProcedure
	switch isPatch := q.Kind == ops.ProcedurePatch; {
	case !isPatch && q.Kind != ops.ProcedureDrill:
		return ops.Problemf(ops.Invalid, "invalid kind of procedure %q: expected patch or drill", q.Kind)
	case q.Timeout <= 0:
		return ops.Problemf(ops.Invalid, "the timeout must be greater than 0")
	case isPatch && strings.TrimSpace(q.Command) == "" && !q.Reboot:
		return ops.Problemf(ops.Invalid, "rolling maintenance requires a command, a reboot, or both")
	case isPatch && (q.Fence || len(q.Resources) > 0), !isPatch && (q.Reboot || q.Command != ""):
		return ops.Problemf(ops.Invalid,
			"a command and a reboot belong to rolling maintenance; resources and fencing belong to a drill")
	}
	for _, id := range slices.Concat(q.Resources, slices.Sorted(maps.Keys(q.Probes))) {
		if _, err := intent.NeedResource(p.root, id); err != nil {
			return ops.Problemf(ops.NotFound, "%v", err)
		}
	}
	for _, name := range q.Nodes {
		if _, err := intent.NeedNode(p.root, name); err != nil {
			return ops.Problemf(ops.NotFound, "%v", err)
		}
		if n := p.node(name); n.Kind == status.Guest || !p.isUp(name) {
			return ops.Problemf(ops.Invalid, "%s is not an online cluster node or remote node", name)
		}
	}
	return nil
}

func (p *planner) object(problem, remedy string) {
	if o := (ops.ProcedureObstacle{Problem: problem, Remedy: remedy}); !slices.Contains(p.record.Obstacles, o) {
		p.record.Obstacles = append(p.record.Obstacles, o)
	}
}

func (p *planner) refuse(problem, remedy string) {
	if o := (ops.ProcedureObstacle{Problem: problem, Remedy: remedy, Final: true}); !slices.Contains(p.record.Obstacles, o) {
		p.record.Obstacles = append(p.record.Obstacles, o)
	}
}

// checkCluster finds the obstacles that do not depend on the steps.
func (p *planner) checkCluster() {
	p.admit(disruption.Step{})
	for _, n := range p.Cluster.Nodes {
		p.checkNode(n)
	}
	if p.HasOlderMember && p.Kind == ops.ProcedurePatch && len(p.Probes) > 0 {
		p.refuse("a cluster node runs a release that would ignore the probes", "omit --probe until it is upgraded")
	}
}

// planProbes says how each step will be tested.
func (p *planner) planProbes() {
	catalog := p.listProbes(p.Sources, p.Probes)
	for i := range p.record.Steps {
		s := &p.record.Steps[i]
		if s.State != ops.ProgressPlanned {
			continue
		}
		affected := p.listAffected(*s)
		probes := catalog.selectFor(affected)
		for _, x := range probes {
			if x.isEvidence() {
				s.Probes = appendNew(s.Probes, x.Name)
			}
		}
		s.Untested = slices.DeleteFunc(listUntested(slices.Concat(s.Services, s.Stops), probes), func(id string) bool {
			return slices.Contains(catalog.uninspected, id)
		})
		for _, id := range affected {
			if why := catalog.invalid[id]; why != "" {
				p.refuse(why, "set it to a port, an IP address with a port, an HTTP or HTTPS URL, or none")
			}
		}
	}
	for _, id := range p.record.Probed {
		isUsed := func(s ops.ProcedureStep) bool { return slices.Contains(s.Probes, "the probe of "+id) }
		if p.Kind == ops.ProcedurePatch && !slices.ContainsFunc(p.record.Steps, isUsed) {
			p.refuse("no step affects "+id, "omit its probe")
		}
	}
}

func (p *planner) checkNode(n status.Node) {
	switch {
	case n.Kind == status.Guest || n.Unclean:
	case p.isUp(n.Name):
		p.record.Online = append(p.record.Online, n.Name)
		if len(p.StartProcedure.Nodes) == 0 || slices.Contains(p.StartProcedure.Nodes, n.Name) {
			p.nodes = append(p.nodes, n.Name)
		}
		if len(p.Hosts[n.Name].Jobs) > 0 {
			p.refuse("a command of rolling maintenance is still running on "+n.Name,
				`wait for it, or end it with "mainstay patch cancel --kill"`)
		}
	case slices.ContainsFunc(p.Cluster.Resources, func(r *status.Resource) bool { return r.ID == n.Name && r.Disabled }):
	case p.Kind == ops.ProcedureDrill && n.Kind == status.Member:
		p.refuse(n.Name+" is offline, so redundancy is reduced", "start it, or remove it from the cluster")
	default:
		p.object(n.Name+" is offline, and would be left out", "start it")
	}
}

// planPatch begins with the nodes that run the fewest services. The services of the later nodes
// then move to patched nodes, and stay there.
func (p *planner) planPatch() {
	load := map[string]int{}
	for _, s := range p.listServices() {
		load[s.node]++
		if s.promoted {
			load[s.node] += 10
		}
	}
	slices.SortStableFunc(p.nodes, func(a, b string) int { return cmp.Compare(load[a], load[b]) })
	for _, n := range p.nodes {
		p.record.Steps = append(p.record.Steps, p.planDrain(ops.StepPatch, n, p.Reboot))
	}
}

// planDrain makes the step that takes a node out of service.
func (p *planner) planDrain(kind ops.StepKind, node string, restarts bool) ops.ProcedureStep {
	f := p.simulate(setStandby(p.root, node, true)...)
	s := ops.ProcedureStep{Kind: kind, State: ops.ProgressPlanned, Node: node,
		Services: slices.Sorted(maps.Keys(f.moved)),
		Stops:    without(f.down, f.blocked), Blocks: f.blocked, Expected: ops.InMillis(f.outage)}
	for _, x := range p.listPreparations(p.Preparer, node) {
		if !slices.Contains(s.Preparations, x.Title) {
			s.Preparations = append(s.Preparations, x.Title)
		}
	}
	for _, o := range f.listObstacles(node) {
		p.object(o.Problem, o.Remedy)
	}
	for _, r := range p.Cluster.Resources {
		if slices.ContainsFunc(listPrimitives(r), func(x *status.Resource) bool {
			return (!x.Managed || x.Blocked) && slices.ContainsFunc(x.Places, func(at status.Place) bool { return at.Node == node })
		}) && !p.Maintenance {
			p.refuse(r.ID+" is unmanaged, in maintenance or blocked on "+node, "see \"mainstay explain "+r.ID+"\"")
		}
	}
	switch host := p.Hosts[node]; {
	case intent.Node(p.root, node) == nil || f.conflict != nil:
		p.refuse(node+" cannot be put in standby", "try \"mainstay plan node standby "+node+"\"")
	case host.Error != "":
		p.refuse(node+" cannot take part: "+host.Error, "upgrade Mainstay on it, or leave it out with --node")
	case !restarts:
	case kind == ops.StepPatch && !host.HasSystemd:
		p.refuse(node+" cannot be rebooted without systemd", "omit --reboot")
	case host.HasSystemd && !host.StartsAtBoot:
		p.object("Mainstay does not start at boot on "+node, "enable its unit, or force this and start it by hand each time")
	}
	p.admit(p.record.describeDisruption(s))
	return s
}

// planSwitches takes each service to each node that can run it, and then back.
func (p *planner) planSwitches() {
	tested := map[[2]string]bool{} // service and node
	services := slices.DeleteFunc(p.listServices(), func(s service) bool { return !p.isSelected(s.id) })
	for _, s := range services {
		from, covered := s.node, false
		var last ops.ProcedureStep
		for _, n := range p.nodes {
			if covered = covered || tested[[2]string{s.id, n}]; n == s.node || tested[[2]string{s.id, n}] {
				continue
			}
			bans, f := p.planSwitch(s, n, p.Now.Add(time.Hour))
			moved := slices.Sorted(maps.Keys(f.moved))
			if bans == nil || p.leavesPrimary(s, f.moved) ||
				p.isUnfitTarget(ops.ProcedureStep{Kind: ops.StepSwitch, From: s.node, Node: n, Services: moved}) {
				continue
			}
			if len(bans) > 1 && p.HasOlderMember {
				p.refuse("a cluster node runs a release that would not stop the former primary of "+s.id,
					"upgrade Mainstay on all nodes")
			}
			last = ops.ProcedureStep{Kind: ops.StepSwitch, State: ops.ProgressPlanned, From: from, Node: n, Services: []string{s.id}, Expected: ops.InMillis(f.outage)}
			for _, id := range moved {
				if tested[[2]string{id, f.moved[id]}] = true; id != s.id && f.moved[id] == n {
					last.Services = append(last.Services, id)
				}
			}
			p.admit(p.record.describeDisruption(last))
			p.record.Steps, from = append(p.record.Steps, last), n
		}
		if from != s.node {
			last.From, last.Node = from, s.node
			p.record.Steps = append(p.record.Steps, last)
		} else if !covered {
			p.record.Steps = append(p.record.Steps, ops.ProcedureStep{Kind: ops.StepSwitch, State: ops.ProgressSkipped, Services: []string{s.id},
				Detail: "no other selected node can take it over; see \"mainstay explain " + s.id + "\""})
		}
	}
	p.checkSelection()
	p.checkDrift()
}

// checkDrift objects to switching a service whose nodes differ. It may start and answer on the other
// node, and yet damage its data there.
func (p *planner) checkDrift() {
	for _, f := range p.Findings {
		_, id, _ := strings.Cut(f.Subject, ":")
		if f.Check == string(ops.Drift) && slices.ContainsFunc(p.record.Steps, func(s ops.ProcedureStep) bool {
			return s.State == ops.ProgressPlanned && slices.Contains(s.Services, findTop(p.root, id))
		}) {
			p.object(f.Summary, "make the nodes alike, or acknowledge the finding "+f.ID)
		}
	}
}

func (p *planner) isSelected(top string) bool {
	return len(p.StartProcedure.Resources) == 0 || slices.ContainsFunc(p.StartProcedure.Resources, func(id string) bool { return findTop(p.root, id) == top })
}

// checkSelection refuses resources and probes that no switch would cover.
func (p *planner) checkSelection() {
	for _, id := range slices.Concat(p.StartProcedure.Resources, p.record.Probed) {
		if !slices.ContainsFunc(p.record.Steps, func(s ops.ProcedureStep) bool { return slices.Contains(s.Services, findTop(p.root, id)) }) {
			p.refuse("the drill does not switch "+id, "name a selected resource that runs, or is promoted, on exactly one node")
		}
	}
}

func findTop(root *cib.Elem, id string) string {
	if p := intent.Resource(root, id); p != nil {
		return intent.Outermost(p).Elem.ID()
	}
	return ""
}

func (p *planner) planFencing() {
	if !p.Fence {
		return
	}
	setup := fence.FromCIB(p.root).At(p.Now.Unix(), nil)
	if !setup.Enabled {
		p.refuse("fencing is disabled", "set stonith-enabled=true, or omit --fence")
		return
	}
	for _, n := range p.nodes {
		ways := setup.Ways(n)
		if len(ways) == 0 {
			p.object("no device can fence "+n, "configure one, or leave the node out with --node")
		}
		for _, way := range ways {
			s := ops.ProcedureStep{Kind: ops.StepFence, State: ops.ProgressSkipped, Node: n, Detail: "this method does not restart a healthy node"}
			if setup.Restarts(way) {
				s = p.planDrain(ops.StepFence, n, true)
			}
			s.Devices = way.Devices
			p.record.Steps = append(p.record.Steps, s)
		}
	}
}
