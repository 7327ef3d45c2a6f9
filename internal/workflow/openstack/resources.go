package openstack

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/insight"
	"mainstay/intent"
	"mainstay/internal/face"
	"mainstay/internal/face/session"
	"mainstay/internal/workflow/change"
	"mainstay/sched"
	"mainstay/shell/crm"
)

// mergeResources is the configuration with the cloud's part in it, and that part's edits.
func (s *site) mergeResources() (*cib.Elem, []cib.Edit, error) {
	own := change.Parse(cib.Empty(), []byte(s.cloud.Cluster(true)), false)
	if own.Broken {
		return nil, nil, fmt.Errorf("cannot parse the generated cluster resources: %v", own.Problems)
	}
	after, problems := blueprint.Merge(s.root, s.cloud.ConfineRetained(own.After))
	for _, p := range problems {
		return nil, nil, face.Failf(face.Exists, "%s\n  remedy: %s", p.Msg, p.Remedy)
	}
	after = recordFencing(after, s.cloud.ComputeHosts())
	if d := cib.DiffUnversioned(s.root, after); d != nil {
		return after, []cib.Edit{{Op: cib.OpPatch, Elem: d}}, nil
	}
	return after, nil, nil
}

// printResourceChanges prints the changes to the CIB, and returns the number of lines.
func (dep *Deployer) printResourceChanges(s *site) (lines int, err error) {
	if s.root == nil {
		if s.below == "" {
			dep.Printf("the node daemon is not running on this host, so the cluster configuration was not compared\n")
		}
		return 0, nil
	}
	after, _, err := s.mergeResources()
	if err != nil {
		return 0, err
	}
	diff := insight.Diff(crm.Format(s.root), crm.Format(after))
	if len(diff) > 0 {
		dep.Printf("cluster configuration\n")
	}
	for _, l := range diff {
		dep.Printf("  %s\n", l)
	}
	return len(diff), nil
}

// validateResources rejects what the cluster would reject, before any file is written.
func (dep *Deployer) validateResources(s *site, o Options) error {
	if s.root == nil {
		return nil
	}
	after, edits, err := s.mergeResources()
	if err != nil || len(edits) == 0 {
		return err
	}
	ch := &change.Change{After: after}
	ch.Validate(s.root, dep.Catalog())
	if slices.ContainsFunc(ch.Problems, func(p cib.Problem) bool { return strings.Contains(p.Msg, "is not installed") }) {
		dep.Errorf("install the built-in agents with: mainstay install-agents /usr/lib/ocf/resource.d\n")
	}
	if err := dep.ReportProblems("generated resources", ch, session.LoadOptions{}); err != nil || o.Force {
		return err
	}
	before := dep.countRestarts(s.root)
	for id, n := range dep.countRestarts(after) {
		if n > 1 && n > before[id] {
			return face.Failf(face.Unsafe, "the new parameters would restart %s on %d nodes at once\n"+
				"  remedy: if an earlier release started it, run \"mainstay resource restart --rolling %[1]s\" first; otherwise use --force in a maintenance window", id, n)
		}
	}
	return nil
}

// countRestarts returns how many instances of each resource the scheduler would restart.
func (dep *Deployer) countRestarts(root *cib.Elem) map[string]int {
	counts := map[string]int{}
	for _, line := range sched.Schedule(sched.Input{CIB: root, Now: dep.Now()}).Summary {
		if p := intent.Resource(root, line.Resource); p != nil && line.Verb == "Restart" && intent.Outermost(p).Elem.Name() == "clone" {
			counts[intent.Outermost(p).Elem.ID()]++
		}
	}
	return counts
}

// loadResources gives the cluster what it lacks. Of nodes that do so at once, the second finds
// nothing left to do.
func (dep *Deployer) loadResources(ctx context.Context, s *site) error {
	if err := dep.storeEvacuationPassword(ctx, s); err != nil {
		return err
	}
	return dep.Again(ctx, func(e *face.Env) error {
		root, err := e.CIB(ctx)
		if err != nil {
			return err
		}
		s.root = root
		_, edits, err := s.mergeResources()
		if err != nil || len(edits) == 0 {
			return err
		}
		e.Printf("updated the OpenStack resources in the cluster configuration\n")
		return e.Edit(ctx, root, edits)
	})
}

// runs tells whether the cluster is to run a resource.
func (s *site) runs(id string) bool {
	r := resolve.AsWritten(s.root).Resource(id)
	return r != nil && !r.Disabled()
}
