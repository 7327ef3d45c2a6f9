package incident

import (
	"slices"

	"mainstay/doctor"
	"mainstay/ops"
	"mainstay/status"
)

// maxQuoted limits the findings and failures that one notice quotes.
const maxQuoted = 3

const commitsAtRisk doctor.Check = "commits-at-risk"

// listRedundancyChecks returns the checks that fail merely because a node is out of service.
func listRedundancyChecks() []doctor.Check {
	return []doctor.Check{doctor.QuorumAtRisk, doctor.NoFailover, doctor.Unfenceable, commitsAtRisk,
		doctor.FencingDegraded}
}

// isReportable selects critical findings and lost redundancy, unless they have their own kind of problem.
func isReportable(f ops.Finding) bool {
	switch doctor.Check(f.Check) {
	case doctor.NoQuorum, doctor.FencingPending, doctor.ResourceDown:
		return false
	case doctor.LinkDown, doctor.ReplicaBroken, doctor.FencingDegraded:
		return true
	}
	return f.Severity == ops.SeverityCritical
}

// lacksNode reports whether a cluster node is out of service. That is planned, or already an incident.
func (s *survey) lacksNode() bool {
	return slices.ContainsFunc(s.cluster.Nodes, func(n status.Node) bool {
		return n.Kind == status.Member && !isMemberInService(n)
	})
}

func isMemberInService(n status.Node) bool {
	return n.Kind == status.Member && n.Online && !n.Unclean && !n.Standby && !n.Maintenance && !n.Shutdown
}

func (s *survey) listLostRedundancy() (lines []string) {
	for _, f := range s.Findings.Open() {
		if slices.Contains(listRedundancyChecks(), doctor.Check(f.Check)) && len(lines) < maxQuoted {
			lines = append(lines, "Risk now: "+f.Summary)
		}
	}
	return lines
}

func (s *survey) markUnchecked(checks ...doctor.Check) {
	for _, c := range checks {
		s.out.Unknown[Key{kindFinding, string(c)}] = true
	}
}

func (s *survey) checkFindings() {
	const all = ""
	var expected []doctor.Check
	if len(s.planned) > 0 || s.cluster.Maintenance {
		expected = append(listRedundancyChecks(), doctor.DataAtRisk, doctor.ReplicaBroken)
	} else if s.lacksNode() {
		expected = listRedundancyChecks()
	}
	s.markUnchecked(expected...)
	for _, f := range s.Findings.Findings {
		key, check := Key{kindFinding, f.ID}, doctor.Check(f.Check)
		switch {
		case check == doctor.NotChecked:
			s.markUnchecked(all)
		case check == doctor.NodeOffline:
			s.markUnchecked(doctor.LinkDown, doctor.ReplicaBroken, doctor.DataAtRisk)
		case check == doctor.FencingUnverified:
			s.markUnchecked(doctor.Unfenceable, doctor.FencingDegraded)
		case check == doctor.ReplicaUnverified:
			s.markUnchecked(doctor.DataAtRisk, doctor.ReplicaBroken, commitsAtRisk)
		case check == doctor.DLMUnverified:
			s.markUnchecked(doctor.DLMUnfenced, doctor.LockspaceBlocked)
		case check == doctor.FailoverUncertain || check == doctor.ResourceDown:
			s.markUnchecked(doctor.NoFailover)
		case f.Acknowledged:
			s.out.Ends[key] = s.clean("acknowledged: " + f.Summary)
		case isReportable(f) && !slices.Contains(expected, check):
			s.report(Problem{Key: key, Severity: f.Severity, Summary: f.Summary, Details: []string{f.Consequence},
				Remedy: f.Fix, Delay: longDelay})
		}
	}
}

func (s *survey) checkMirrors() {
	for _, m := range s.overview.Mirrors {
		p := Problem{Key: Key{kindDRBD, m.Name}, Summary: "DRBD is not replicating " + m.Name,
			Details: []string{m.Verdict}, Delay: longDelay}
		switch {
		case m.Split: // an open warning must neither hide this nor end
			s.out.Unknown[p.Key] = true
			p.Subject += ":split-brain"
			p.Severity, p.Summary = ops.SeverityCritical, "DRBD has a split brain in "+m.Name
			s.report(p)
		case m.Level == ops.LevelOK:
			s.out.Ends[p.Key] = s.clean("DRBD is replicating " + m.Name + " again")
		case m.Level == ops.LevelWarn && !s.lacksNode() && len(s.planned) == 0:
			s.report(p)
		default:
			s.out.Unknown[p.Key] = true
		}
	}
}
