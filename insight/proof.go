package insight

import (
	"slices"
	"time"

	"mainstay/internal/pure/disruption"
	"mainstay/ops"
	"mainstay/status"
)

// findProof returns when an activation last served a client, if that still says something about the
// next one. Otherwise it says why an earlier proof has lapsed, if there was one.
func (p *predictor) findProof(standby *ops.NodeFacts, a activation) (at *time.Time, lapse string) {
	for _, s := range p.facts().Served {
		if s.Node == a.node && (at == nil || s.At.After(*at)) && p.contains(s.Resource, a.primitive) {
			at = &s.At
		}
	}
	ran, role := standby.Proofs[a.primitive].Started, status.Role("")
	if a.promotes {
		ran, role = standby.Proofs[a.primitive].Promoted, status.Promoted
	}
	if at == nil {
		return nil, ""
	}
	if p.hasOpenProblem(standby, ops.Drift, a.primitive) {
		return nil, "it differs from the active node"
	}
	for _, node := range append([]string{a.node}, p.before.Active(a.primitive, role)...) {
		switch f := p.facts().Node(node); {
		case f == nil || f.UnchangedSince[a.primitive] == 0:
			return nil, "it is unknown whether " + node + " has changed since the last test"
		case f.UnchangedSince[a.primitive] > at.Unix():
			return nil, node + " has changed or rebooted since the last test"
		}
	}
	if ran == 0 { // it has failed there since, or did not take this role
		return nil, ""
	}
	return at, ""
}

// contains also finds the primitive of a clone, whose instances have other IDs.
func (p *predictor) contains(resource, primitive string) (found bool) {
	p.before.Within(resource, func(r *status.Resource) { found = found || r.BaseID == primitive })
	return found
}

// hasOpenProblem ignores a problem whose finding is acknowledged.
func (p *predictor) hasOpenProblem(f *ops.NodeFacts, kind ops.ResourceProblemKind, primitive string) bool {
	exists := func(x ops.ResourceProblem) bool { return x.Kind == kind && x.Name == primitive }
	accepts := func(a ops.Acknowledgement) bool { return a.ID == string(kind)+":"+f.Node+":"+primitive }
	return slices.ContainsFunc(f.Resources, exists) &&
		!slices.ContainsFunc(disruption.ListAcknowledgements(p.in.CIB, p.in.Now), accepts)
}
