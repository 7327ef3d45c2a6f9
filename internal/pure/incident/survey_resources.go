package incident

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mainstay/availability"
	"mainstay/cib/resolve"
	"mainstay/doctor"
	"mainstay/insight"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/status"
)

// One survey explains at most maxExplained resources, and none in a larger cluster than maxExplainable.
const (
	maxExplained   = 5
	maxExplainable = 200
)

// service is a primitive, or a clone or bundle as a whole.
type service struct {
	availability.Resource
	outage   ops.Incident       // the latest
	failover ops.Incident       // the latest that a fault has caused
	faults   []string           // the node of each such outage, oldest first
	failures []ops.FailureShown // newest first
	stuck    string             // why doctor expects it to stay down
}

func isFault(outage ops.Incident) bool {
	cause := availability.Cause(outage.Cause)
	return cause == availability.NodeLost || cause == availability.Failed
}

// listServices also returns an index, which includes the IDs of their parts.
func (s *survey) listServices() (list []*service, byID map[string]*service) {
	byID = map[string]*service{}
	for _, r := range availability.Observe(s.Now, s.State.CIB, s.cluster, availability.Liveness{}).Resources {
		r.Nodes = slices.DeleteFunc(r.Nodes, func(node string) bool { return slices.Contains(s.out.Offline, node) })
		byID[r.ID] = &service{Resource: r}
		list = append(list, byID[r.ID])
	}
	s.cluster.Each(func(r *status.Resource) {
		for _, part := range r.Children {
			byID[part.BaseID] = cmp.Or(byID[part.BaseID], byID[r.BaseID])
		}
	})
	for _, outage := range s.Outages {
		if r := byID[outage.Resource]; r != nil {
			r.outage = outage
			if isFault(outage) && outage.Recovered {
				r.failover, r.faults = outage, append(r.faults, outage.Node)
			}
		}
	}
	for _, f := range s.overview.Failures {
		if r := byID[f.Resource]; r != nil {
			r.failures = append(r.failures, f)
		}
	}
	for _, f := range s.Findings.Open() {
		if doctor.Check(f.Check) == doctor.ResourceDown {
			s.cluster.Within(f.Subject, func(part *status.Resource) {
				if r := byID[part.BaseID]; r != nil {
					r.stuck = f.Summary
				}
			})
		}
	}
	return list, byID
}

// disableDependents marks what cannot run because an operator has stopped something else.
func (s *survey) disableDependents(list []*service, byID map[string]*service) {
	if !slices.ContainsFunc(list, func(r *service) bool { return r.Disabled }) {
		return
	}
	prerequisites := resolve.New(s.State.CIB, s.Now).Prerequisites()
	isDisabled := func(r *resolve.Resource) bool { return byID[r.ID] != nil && byID[r.ID].Disabled }
	for grown := true; grown; {
		grown = false
		for _, r := range list {
			if !r.Disabled && len(r.Nodes) == 0 && slices.ContainsFunc(prerequisites(r.ID), isDisabled) {
				r.Disabled, grown = true, true
			}
		}
	}
}

func (s *survey) checkResources() {
	list, byID := s.listServices()
	s.disableDependents(list, byID)
	for _, r := range list {
		switch key := (Key{kindResource, r.ID}); {
		case r.Maintenance:
			s.out.Unknown[key] = true
		case len(r.Nodes) > 0:
			s.out.Ends[key] = r.ID + " is running again on " + joinNodes(r.Nodes)
			s.reportRecovery(r)
		case r.Disabled && !r.Failed:
			s.out.Ends[key] = r.ID + " is now stopped on purpose"
		case r.NoTicket && !r.Failed:
			s.out.Ends[key] = r.ID + " is now stopped, because this site does not have its ticket"
		case s.isDown(r):
			s.reportDown(r, s.Explain && len(list) <= maxExplainable)
		default: // it is being moved, started or probed
			s.out.Unknown[key] = true
		}
	}
}

// isDown tells an outage from planned work, for a resource that is enabled and not running.
func (s *survey) isDown(r *service) bool {
	followsFault := isFault(r.outage) || availability.Cause(r.outage.Cause) == availability.Dependency
	isLost := func(node string) bool { return slices.Contains(s.out.Offline, node) }
	switch {
	case r.Failed || r.outage.Ongoing && followsFault:
		return true
	case slices.ContainsFunc(s.cluster.Active(r.ID, ""), isLost):
		return s.isFencingOverdue() // until then, the node's daemon may only be restarting
	case slices.ContainsFunc(r.failures, func(f ops.FailureShown) bool { return f.Banned }):
		return r.stuck != ""
	}
	return r.stuck != "" && len(s.planned) == 0 && slices.ContainsFunc(s.cluster.Nodes, isMemberInService)
}

func (s *survey) isFencingOverdue() bool { return slices.ContainsFunc(s.State.Alarms, isAboutFencing) }

func (s *survey) reportDown(r *service, explain bool) {
	p := Problem{Key: Key{kindResource, r.ID}, Severity: ops.SeverityCritical, Summary: r.ID + " is down"}
	if r.outage.Ongoing && r.outage.Planned && len(r.failures) == 0 { // the operator may not have finished
		p.Delay = longDelay
	}
	why := r.stuck
	if explain && s.explained < maxExplained {
		s.explained++
		live := insight.Live{Fencing: s.State.Fencing}
		if e, err := insight.Explain(sched.Input{CIB: s.State.CIB, Now: s.Now}, r.ID, "", live); err == nil {
			why = e.Answer
			if e.Why != nil && len(e.Why.List) > 0 && e.Why.List[0].Cure != "" {
				p.Remedy = e.Why.List[0].Cure + "; "
			}
		}
	}
	p.Remedy += fmt.Sprintf(`see "mainstay explain %s"`, r.ID)
	p.Details = append([]string{why}, describeFailures(r.failures)...)
	s.report(p)
}

// reportRecovery reports the latest failure of a resource that is running.
func (s *survey) reportRecovery(r *service) {
	p := Problem{Key: Key{kindResource, r.ID}, Event: true, At: r.failover.Start}
	from, where := r.failover.Node, joinNodes(r.Nodes)
	if len(r.failures) > 0 && r.failures[0].At.After(r.failover.End) {
		p.At, from = r.failures[0].At, r.failures[0].Node
	} else {
		p.Details = []string{fmt.Sprintf("The cluster measured an outage of at least %.1f s.", r.failover.Seconds)}
	}
	if !s.isRecent(p.At) {
		return
	}
	p.Summary = fmt.Sprintf("%s failed on %s, and is running on %s", r.ID, from, where)
	if where == from {
		p.Summary = fmt.Sprintf("%s failed on %s, and is running there again", r.ID, from)
	} else if p.At.Equal(r.failover.Start) && !slices.Contains(r.Nodes, from) {
		p.Summary = fmt.Sprintf("%s failed over from %s to %s", r.ID, from, where)
	}
	p.Place = where
	if len(r.faults) > 1 {
		p.Summary += " (" + describeRepetition(r, from) + ")"
	}
	if len(r.failures) > 0 && s.isRecent(r.failures[0].At) {
		p.Details = append(describeFailures(r.failures[:1]), p.Details...)
		p.Remedy = r.failures[0].Remedy + ": " + r.failures[0].Command
	}
	s.report(p)
}

// describeRepetition also names an earlier move, because the latest failure may have replaced its event.
func describeRepetition(r *service, failedOn string) string {
	text := fmt.Sprintf("%d failures within an hour", len(r.faults))
	for _, node := range slices.Backward(r.faults) {
		if node != "" && !slices.Contains(r.Nodes, node) && slices.Contains(r.Nodes, failedOn) {
			return text + "; it has moved from " + node
		}
	}
	return text
}

func describeFailures(list []ops.FailureShown) (lines []string) {
	for _, f := range list[:min(len(list), maxQuoted)] {
		lines = append(lines,
			fmt.Sprintf("%s of %s failed on %s: %s", f.Task, f.Resource, f.Node, cmp.Or(f.Reason, f.Text)))
	}
	return lines
}

func joinNodes(nodes []string) string {
	nodes = slices.Compact(slices.Sorted(slices.Values(nodes)))
	if len(nodes) > maxQuoted {
		return fmt.Sprintf("%d nodes", len(nodes))
	}
	return strings.Join(nodes, ", ")
}
