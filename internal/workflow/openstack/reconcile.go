package openstack

import (
	"context"
	"slices"
	"strings"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/internal/adapter/cloudarchive"
	"mainstay/internal/api/failure"
	"mainstay/internal/pure/cloudbackup"
	"mainstay/internal/text/words"
)

// Reconcile compares the compute hosts that a restore holds with the databases. It returns those to
// service that match or are accepted, and fails if others remain.
func (dep *Deployer) Reconcile(ctx context.Context, accepted []string) error {
	if err := dep.checkNotRestoring(); err != nil {
		return err
	}
	a, _, err := dep.readApplied()
	if err != nil {
		return err
	}
	s, err := dep.loadApplied(ctx, a)
	if err != nil {
		return err
	}
	held := cloudbackup.ListHeld(s.root)
	for _, name := range accepted {
		if !slices.Contains(held, name) && !slices.Contains(s.cloud.ComputeHosts(), name) {
			return failure.Newf(failure.NotFound, "--accept: the cloud has no compute host %q", name)
		}
	}
	if len(held) == 0 {
		dep.Infof("no compute host is held")
		return dep.releaseHolds(ctx) // the last one may have been removed from the cluster
	}
	c, err := dep.compareHosts(ctx, s)
	if err != nil {
		return err
	}
	var released, left []string
	for _, host := range held {
		if !c.MayRelease(host, slices.Contains(accepted, host)) {
			left = append(left, host)
		} else if err := dep.reconnectHost(ctx, s, host, c); err != nil {
			dep.Warnf("cannot return %s to service: %v", host, err)
			left = append(left, host)
		} else {
			released = append(released, host)
		}
	}
	if err := dep.releaseCompared(ctx, s, released); err != nil || len(left) == 0 {
		return err
	}
	return failure.Newf(failure.Unsafe, "nova-compute stays stopped on %s, and no host is evacuated",
		strings.Join(left, ", ")).
		WithRemedy("resolve the differences, and run \"mainstay openstack reconcile\"; " +
			"add --accept HOST to accept their consequences, other than a second copy")
}

// compareHosts lists the differences of the held hosts. It asks all hosts, because an instance
// may have moved to one that is already in service.
func (dep *Deployer) compareHosts(ctx context.Context, s *site) (c cloudbackup.Comparison, err error) {
	guests := map[string][]cloudbackup.Guest{}
	for _, host := range s.cloud.ComputeHosts() {
		out, err := dep.runScript(ctx, s.node, findHost(s.cloud, host), cloudarchive.GuestScript)
		if err == nil {
			guests[host], err = cloudarchive.ParseGuests(out)
		}
		if err != nil {
			delete(guests, host)
			dep.Warnf("the guests of %s are unknown: %v", host, err)
		}
	}
	records, err := cloudarchive.ReadInstances(ctx)
	if err != nil {
		return c, err
	}
	c = cloudbackup.Compare(records, guests)
	for _, host := range cloudbackup.ListHeld(s.root) {
		if c.MayRelease(host, false) {
			dep.Infof("%s matches the records (%s)", host, words.Plural(len(guests[host]), "instance"))
		}
		for _, d := range c.On(host) {
			dep.Infof("%s: instance %s %s", host, d.Instance, d.Text)
		}
	}
	return c, nil
}

// reconnectHost also sends the settings, whose passwords may have changed after the backup. A host
// that is down gets them from the next apply.
func (dep *Deployer) reconnectHost(ctx context.Context, s *site, host string, c cloudbackup.Comparison) error {
	n, isDescribed := s.cloud.Compute(host)
	if !slices.Contains(c.Inspected, host) {
		if !isDescribed {
			return nil
		}
		dep.Warn(host+" was not reached, and runs no services",
			"when it has booted, run \"mainstay openstack apply --all\"")
		return dep.setDigest(ctx, s, "", host)
	}
	if isDescribed {
		if err := dep.sendBundle(ctx, s, n); err != nil {
			return err
		}
	}
	_, err := dep.runScript(ctx, s.node, findHost(s.cloud, host), s.cloud.Recovery().AttachChassis)
	if err != nil {
		return err
	}
	// The host may have been fenced while it was held, and the operator may have started its guests again.
	return dep.transformCIB(ctx, func(root *cib.Elem) (*cib.Elem, error) {
		return cloudbackup.CancelEvacuations(root, host), nil
	})
}

func (dep *Deployer) releaseHolds(ctx context.Context, hosts ...string) error {
	return dep.transformCIB(ctx, func(root *cib.Elem) (*cib.Elem, error) {
		return cloudbackup.Release(root, hosts...), nil
	})
}

func (dep *Deployer) releaseCompared(ctx context.Context, s *site, hosts []string) error {
	if err := dep.releaseHolds(ctx, hosts...); err != nil {
		return err
	}
	if err := dep.awaitCluster(ctx, s); err != nil {
		return err
	}
	running := dep.activeOn(s.root, blueprint.ComputeResource)
	for _, host := range hosts {
		if slices.Contains(running, host) {
			dep.Infof("%s is back in service", host)
		} else {
			dep.Warn(host+" is no longer held, but does not run nova-compute",
				"find the cause with \"mainstay explain "+blueprint.ComputeResource+"\"")
		}
	}
	return nil
}
