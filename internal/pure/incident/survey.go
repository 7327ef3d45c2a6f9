package incident

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/engine"
	"mainstay/errand"
	"mainstay/insight"
	"mainstay/internal/pure/disruption"
	"mainstay/ops"
	"mainstay/procedure"
	"mainstay/sched"
	"mainstay/status"
)

// bootDelay is how long a node that has seen no failure waits for the others to start or stop.
const bootDelay = 3 * time.Minute

// Input is what the sender knows about the cluster.
type Input struct {
	Now        time.Time
	State      *ops.State
	Absent     []engine.Absence
	Findings   ops.Findings
	Outages    []ops.Incident // within EventWindow, oldest first
	Procedures []ops.Procedure
	Alarms     []Problem
	// Explain asks for causes and fixes, which take several runs of the scheduler.
	Explain bool
	Redact  func(string) string
}

type survey struct {
	Input
	cluster   *status.Cluster
	overview  ops.Overview
	planned   []disruption.Operation
	explained int
	out       Observation
}

// Survey finds the problems of a cluster. Planned work is none.
func Survey(in Input) Observation {
	input := sched.Input{CIB: in.State.CIB, Now: in.Now}
	sight := insight.Sight{CIB: input.CIB, Node: in.State, Now: in.Now}
	if in.Explain {
		sight = insight.See(new(sched.Planner), input, in.State)
	} else {
		sight.Cluster = sched.Unpack(input)
	}
	s := &survey{Input: in, cluster: sight.Cluster, overview: sight.Overview(), planned: disruption.Active(input.CIB)}
	s.out = Observation{Overview: s.clean(s.overview.Sentence), Ends: map[Key]string{}, Unknown: map[Key]bool{}}
	if !in.State.Quorum.Quorate {
		s.reportNoQuorum()
		return s.out
	}
	s.out.Ends[Key{Kind: kindQuorum}] = "the cluster has quorum"
	for _, n := range s.cluster.Nodes {
		s.checkNode(n)
	}
	s.checkResources()
	s.checkProcedures()
	s.checkFindings()
	s.checkMirrors()
	for _, p := range in.Alarms {
		s.report(p)
	}
	return s.out
}

func (s *survey) clean(text string) string { return CleanLine(s.Redact(text)) }

func (s *survey) report(p Problem) {
	p.Severity, p.Delay = cmp.Or(p.Severity, ops.SeverityWarning), cmp.Or(p.Delay, shortDelay)
	p.Summary, p.Remedy = s.clean(p.Summary), s.clean(p.Remedy)
	var details []string
	for _, line := range p.Details {
		if line = s.clean(line); line != "" && !slices.Contains(details, line) {
			details = append(details, line)
		}
	}
	p.Details = details
	s.out.Problems = append(s.out.Problems, p)
}

func (s *survey) isRecent(at time.Time) bool { return s.Now.Sub(at) < EventWindow }

// reportNoQuorum reports nothing else, because another partition may be running everything.
func (s *survey) reportNoQuorum() {
	p := Problem{Key: Key{Kind: kindQuorum}, Severity: ops.SeverityCritical, Summary: s.overview.Sentence,
		Details: []string{fmt.Sprintf("The partition of %s applies no-quorum-policy=%s. It cannot tell whether "+
			"other nodes are running the resources.", s.State.Self, s.cluster.NoQuorumPolicy), s.State.Quorum.WhyNot},
		Remedy: "start the missing nodes, or repair the network between the nodes"}
	if len(s.Absent) == 0 {
		p.Delay = bootDelay
	}
	s.report(p)
	for _, kind := range []string{kindNode, kindResource, kindFinding, kindAlarm, kindDRBD} {
		s.out.Unknown[Key{Kind: kind}] = true
	}
}

func (s *survey) checkNode(n status.Node) {
	p := Problem{Key: Key{kindNode, n.Name}, Summary: n.Name + " was lost",
		Remedy: fmt.Sprintf(`check the node's power, network and log; see "mainstay explain %s"`, n.Name)}
	fencing, fenced := s.findFencing(n.Name)
	if n.Online && !n.Unclean {
		s.out.Ends[p.Key] = n.Name + " is online again"
		if fenced {
			p.Event, p.At, p.Summary = true, fencing.Started, n.Name+" was fenced, and is online again"
			s.report(p)
		}
		return
	}
	s.out.Offline, s.out.Unknown[p.Key] = append(s.out.Offline, n.Name), true
	i := slices.IndexFunc(s.Absent, func(a engine.Absence) bool { return a.Node == n.Name })
	isTarget := func(o disruption.Operation) bool { return o.Node == n.Name && o.HoldsStandby }
	switch {
	case slices.ContainsFunc(s.planned, isTarget): // the procedure fails if the node does not return
		return
	case n.Unclean:
		p.Summary, p.Details = n.Name+" has failed, and is not fenced yet", s.listFencingAlarms(n.Name)
		if i >= 0 && s.Absent[i].HostUp || i < 0 && n.Kind == status.Member && !n.Online {
			p.Delay = longDelay // its daemon may be starting
		}
	case i >= 0:
		if fenced && !fencing.Ended.Before(s.Absent[i].Since.Truncate(time.Second)) { // its history has whole seconds
			p.Summary += " and has been fenced"
		} else if s.Absent[i].HostUp {
			p.Delay = longDelay
		}
	case fenced: // before this daemon started, or it is a remote node
		p.At, p.Summary = fencing.Started, n.Name+" has been fenced"
	default: // it was shut down
		return
	}
	p.Details = append(p.Details, s.listLostRedundancy()...)
	s.report(p)
}

// findFencing returns the latest fencing that the cluster has decided on.
func (s *survey) findFencing(node string) (ops.Fencing, bool) {
	for _, f := range s.State.Fencing {
		if f.Node == node && f.OK && f.Action != "on" && f.Client == "coordinator" && s.isRecent(f.Started) {
			return f, true
		}
	}
	return ops.Fencing{}, false
}

func (s *survey) listFencingAlarms(node string) (texts []string) {
	for _, a := range s.State.Alarms {
		if a.Source == node && isAboutFencing(a) {
			texts = append(texts, a.Text)
		}
	}
	return texts
}

func isAboutFencing(a ops.Alarm) bool {
	return a.Kind == engine.HeldAlarm || a.Kind == engine.UnconfirmedAlarm
}

// DescribeAlarms returns one problem for each kind of a node's alarms, however many sources it has.
func DescribeAlarms(node string, alarms []ops.Alarm) (list []Problem) {
	for _, a := range alarms {
		if !isAboutFencing(a) { // the incident of the node quotes those
			list = append(list, Problem{Key: Key{kindAlarm, a.Kind + ":" + node}, Observer: node, Delay: longDelay / 2,
				Summary: fmt.Sprintf("%s has the alarm %q", node, a.Kind), Details: []string{a.Text}, Remedy: a.Remedy})
		}
	}
	slices.SortStableFunc(list, func(a, b Problem) int { return cmp.Compare(a.Subject, b.Subject) })
	return slices.CompactFunc(list, func(a, b Problem) bool { return a.Key == b.Key })
}

func (s *survey) checkProcedures() {
	for _, p := range s.Procedures {
		if p.State == ops.ProgressFailed && p.Ended != nil && s.isRecent(*p.Ended) && !procedure.IsUnobserved(p) {
			s.report(Problem{Key: Key{kindProcedure, p.ID}, Event: true, At: *p.Ended,
				Summary: "the " + procedure.Title(p.Kind) + " has failed", Details: []string{p.Summary},
				Remedy: fmt.Sprintf(`see "mainstay %s status"`, p.Kind)})
		}
	}
	if e, found := errand.FindRoll(s.State.CIB); found && e.Rolling.Phase == errand.Halted {
		s.report(Problem{Key: Key{kindProcedure, e.Rolling.ID}, Event: true,
			Summary: "the rolling restart of " + strings.Join(e.Rolling.Resources, ", ") + " has failed",
			Details: []string{e.Rolling.Progress()}, Remedy: "fix the cause, then repeat the restart"})
	}
}
