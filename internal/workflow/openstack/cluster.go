package openstack

import (
	"context"

	"mainstay/cib"
	"mainstay/internal/workflow/settle"
	"mainstay/sched"
	"mainstay/status"
)

// activeOn returns the nodes on which a resource is active, sorted.
func (dep *Deployer) activeOn(root *cib.Elem, rsc string) []string {
	return sched.Unpack(sched.Input{CIB: root, Now: dep.Now()}).Active(rsc, "")
}

// readStatus returns the current state of the cluster.
func (dep *Deployer) readStatus(ctx context.Context) (*status.Cluster, error) {
	root, err := dep.Store.CIB(ctx)
	if err != nil {
		return nil, err
	}
	return sched.Unpack(sched.Input{CIB: root, Now: dep.Now()}), nil
}

// awaitIdle waits until the cluster is idle.
func (dep *Deployer) awaitIdle(ctx context.Context) error {
	_, err := settle.Await(ctx, dep.Env, cloudWait)
	return err
}

// awaitCluster waits until the cluster is idle, and reads the CIB again.
func (dep *Deployer) awaitCluster(ctx context.Context, s *site) (err error) {
	if err = dep.awaitIdle(ctx); err == nil {
		s.root, err = dep.Store.CIB(ctx)
	}
	return err
}

// startResources applies edits that start resources, and fails unless they then run.
func (dep *Deployer) startResources(ctx context.Context, base *cib.Elem, edits []cib.Edit, ids []string) error {
	if err := dep.Store.Carry(ctx, base, edits); err != nil || dep.Offline {
		return err
	}
	r, err := settle.Await(ctx, dep.Env, cloudWait)
	if err != nil {
		return err
	}
	return settle.CheckRunning(r, ids...)
}
