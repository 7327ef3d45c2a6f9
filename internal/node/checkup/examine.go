package checkup

import (
	"context"
	"maps"
	"net/netip"
	"slices"

	"mainstay/doctor"
	"mainstay/doctor/inspection"
	"mainstay/ops"
)

// Examine runs the start checks of this node or of a remote node at once, without earlier results. The node
// must be drained, because this does not give way to resource operations.
func (s *Service) Examine(ctx context.Context, node string) ([]ops.ResourceProblem, error) {
	s.mu.Lock()
	root, reports := s.state.CIB, s.currentReports()
	s.mu.Unlock()
	var request doctor.RemoteRequest
	s.cfg.Background(func() {
		request.Inspection = doctor.PlanInspection(root, s.now(), node, reports)
		request.Needs = slices.DeleteFunc(doctor.Require(root, s.now()).Resources, func(n doctor.Need) bool {
			isSubject := func(x inspection.Subject) bool { return x.ID == n.Call.Rsc }
			return !slices.ContainsFunc(request.Inspection.Subjects, isSubject)
		})
	})
	respond := s.cfg.InspectRemote
	if node == s.cfg.Self.Name {
		respond = (&Responder{Host: s.cfg.Host, Inspect: s.cfg.Inspect}).Respond
	}
	response, err := respond(ctx, request)
	problems, results := slices.Concat(response.Lacking, response.Inspection.Units), response.Inspection.Results
	for _, id := range slices.Sorted(maps.Keys(results)) {
		for _, p := range results[id].Problems {
			problems = append(problems,
				ops.ResourceProblem{Kind: p.Kind, Name: p.Name, Detail: p.Detail, Resources: []string{id}})
		}
	}
	return problems, err
}

// ListPorts returns where the processes of each primitive listen. It has no entry for one that no node has
// inspected while it was active.
func (s *Service) ListPorts() map[string][]netip.AddrPort {
	s.mu.Lock()
	defer s.mu.Unlock()
	ports := map[string][]netip.AddrPort{}
	add := func(results map[string]inspection.Result) {
		for id, r := range results {
			if r.Role == inspection.Inactive {
				continue
			}
			list := ports[id]
			for _, t := range r.Traits {
				if at, err := netip.ParseAddrPort(t.Name); t.Kind == inspection.Port && err == nil {
					list = append(list, at)
				}
			}
			slices.SortFunc(list, netip.AddrPort.Compare)
			ports[id] = slices.Compact(list)
		}
	}
	for _, report := range s.currentReports() {
		if report.Inspected != nil {
			add(report.Inspected.Results)
		}
		for _, remote := range report.Remotes {
			add(remote.Results)
		}
	}
	return ports
}
