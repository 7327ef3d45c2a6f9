package openstack

import (
	"context"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/api/failure"
	"mainstay/internal/workflow/change"
)

// pruneServices removes the endpoints and resources of the services that the description no longer
// lists. Their databases, users, files and packages stay.
func (dep *Deployer) pruneServices(ctx context.Context, s *site) error {
	if s.pruned == nil {
		return nil
	}
	if s.runs(s.cloud.Resource("keystone")) {
		if err := dep.performStep(ctx, s, s.pruned.RemoveEndpoints(s.secrets)); err != nil {
			return err
		}
	}
	ids := s.pruned.RetainedResources()
	dep.Infof("stop and remove %s", strings.Join(ids, ", "))
	if err := dep.stopResources(ctx, s, ids); err != nil {
		return err
	}
	objects := slices.DeleteFunc(s.pruned.RetainedConstraints(), func(id string) bool {
		return !slices.ContainsFunc(s.root.Path("configuration", "constraints").Kids(), func(e *cib.Elem) bool { return e.ID() == id })
	})
	for _, id := range ids {
		objects = append(objects, id)
		for inner := range intent.Resource(s.root, id).Elem.Named("primitive") {
			objects = append(objects, inner.ID())
		}
	}
	// This also removes the resources from the operator's constraints.
	if err := dep.operator.Delete(ctx, objects); err != nil {
		return err
	}
	return dep.awaitCluster(ctx, s)
}

func (dep *Deployer) stopResources(ctx context.Context, s *site, ids []string) error {
	root, err := dep.Store.CIB(ctx)
	if err != nil {
		return err
	}
	edits, err := change.SetMeta(root, ids, "target-role", "Stopped")
	if err != nil {
		return err
	}
	if err := dep.Store.Carry(ctx, root, edits); err != nil {
		return err
	}
	if err := dep.awaitCluster(ctx, s); err != nil {
		return err
	}
	for _, id := range ids {
		if on := dep.activeOn(s.root, id); len(on) > 0 {
			return failure.Newf(failure.Failed, "%s did not stop on %s", id, strings.Join(on, ", ")).
				WithRemedy("find the cause with \"mainstay explain %s\", fix it, and run the command again", id)
		}
	}
	return nil
}
