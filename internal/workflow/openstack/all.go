package openstack

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"mainstay/blueprint"
	"mainstay/internal/api/client"
	"mainstay/internal/api/failure"
	"mainstay/ops"
	"mainstay/status"
)

// loadCloud reads a description for a command that works on all controllers, and returns the
// online ones. Without Force, all must be online.
func (dep *Deployer) loadCloud(ctx context.Context, file string, o Options) (*site, []string, error) {
	s, err := dep.loadSite(ctx, file, o, false)
	if err != nil {
		return nil, nil, err
	}
	if s.root == nil {
		return nil, nil, client.ErrNoDaemon
	}
	cluster, err := dep.readStatus(ctx)
	if err != nil {
		return nil, nil, err
	}
	var online []string
	for _, n := range s.cloud.Nodes {
		i := slices.IndexFunc(cluster.Nodes, func(m status.Node) bool { return m.Name == n.Name })
		switch {
		case i < 0:
			return nil, nil, failure.Newf(failure.NotFound, "%s lists the controller %s, which is not a node of the cluster", file, n.Name).
				WithRemedy("use the name that \"mainstay node list\" shows, or add the node with \"mainstay invite\"")
		case cluster.Nodes[i].Online:
			online = append(online, n.Name)
		case o.Force:
			dep.Warnf("%s is offline and keeps its old settings; run this command again when it has returned", n.Name)
		default:
			return nil, nil, failure.Newf(failure.Unsafe, "the controller %s is offline; nothing was changed", n.Name).
				WithRemedy("start it, remove it from %s, or use --force to continue without it", file)
		}
	}
	return s, online, nil
}

func (dep *Deployer) newRequest(task ops.DeployTask, file string, o Options) ops.DeployCloud {
	return ops.DeployCloud{Task: task, File: file, Inputs: dep.inputs, Force: o.Force, Prune: o.Prune}
}

// PlanAll reports what ApplyAll would change.
func (dep *Deployer) PlanAll(ctx context.Context, file string, o Options) error {
	s, nodes, err := dep.loadCloud(ctx, file, o)
	if err != nil {
		return err
	}
	result, err := dep.runTask(ctx, nodes, dep.newRequest(ops.DeployPlan, file, o))
	if err != nil {
		return err
	}
	dep.useOldestRelease(s, result)
	dep.reportPasswordChange(s)
	lines, err := dep.reportResourceChanges(s)
	if err != nil {
		return err
	}
	lines += dep.planComputes(s, file, o)
	if refusal := dep.checkComputes(ctx, s); refusal != nil {
		dep.Warnf("apply would fail: %v", refusal)
	}
	dep.warnOfRetained(s, file)
	if s.pruned != nil {
		dep.Infof("these resources would be stopped and removed: %s", strings.Join(s.pruned.RetainedResources(), ", "))
	}
	if s.convertsToTLS() {
		dep.Warn("turning on internal_tls would stop all APIs, the databases and the message broker "+
			"on all nodes at once",
			"apply the change in a maintenance window")
	}
	if s.switchesQueues() {
		dep.Warn(fmt.Sprintf("changing reply_queues would stop these resources on all nodes at once: %s", strings.Join(s.listRunningBrokerClients(), ", ")),
			"apply the change in a maintenance window")
	}
	if len(result.Stale) > 0 {
		dep.Infof("these resources would be restarted: %s", strings.Join(result.Stale, ", "))
	} else if result.Changes+lines == 0 && s.pruned == nil {
		dep.Infof("%s already match %s", strings.Join(nodes, ", "), file)
	}
	return nil
}

// ApplyAll applies a description on all controllers, and restarts the affected services one node
// at a time. It changes nothing unless every controller passes its checks, and can be repeated
// after a failure.
func (dep *Deployer) ApplyAll(ctx context.Context, file string, o Options) error {
	lock, err := dep.lockCloud(ctx)
	if err != nil {
		return err
	}
	defer lock.Close()
	s, nodes, err := dep.loadCloud(ctx, file, o)
	if err != nil {
		return err
	}
	if change, due := s.findPasswordChange(); due {
		return (&passwordChanger{dep: dep, file: file, options: o, site: s, nodes: nodes}).run(ctx, change)
	}
	return dep.applyCloud(ctx, s, nodes, file, o)
}

func (dep *Deployer) applyCloud(ctx context.Context, s *site, nodes []string, file string, o Options) error {
	checked, err := dep.runTask(ctx, nodes, dep.newRequest(ops.DeployCheck, file, o))
	if err != nil {
		return failure.From(err).WithOutcome("nothing was changed")
	}
	dep.useOldestRelease(s, checked)
	if err := dep.checkCloudWideChange(s, len(nodes), o); err != nil {
		return err
	}
	if err := dep.checkComputes(ctx, s); err != nil {
		return failure.From(err).WithOutcome("nothing was changed")
	}
	if err := dep.loadSeedAndCertificates(ctx, s, o, true); err != nil {
		return err
	}
	if err := dep.Client().Tell(ctx, ops.KeepSecrets{}); err != nil { // for a controller that has just joined
		return err
	}
	if err := dep.pruneComputes(ctx, s, o); err != nil {
		return err
	}
	if err := dep.pruneServices(ctx, s); err != nil {
		return err
	}
	result, err := dep.applyControllers(ctx, s, nodes, dep.newRequest(ops.DeployApply, file, o))
	if err != nil && (s.conversion.Begun || dep.openPending(s, stoppedResources).exists()) {
		return failure.From(err).WithOutcome("services stay stopped until you repeat this command on this node")
	} else if err != nil {
		return err
	}
	dep.warnOfRetained(s, file)
	if err := dep.restartStale(ctx, s, result.Stale, len(nodes)); err != nil {
		return err
	}
	if err := dep.applyComputes(ctx, s, file); err != nil {
		return err
	}
	if s.needsSetup() {
		dep.Infof("to start the new services, run: mainstay openstack setup %s", file)
	} else {
		dep.Infof("applied %s on %s", file, strings.Join(nodes, ", "))
	}
	return nil
}

// applyControllers writes the files of all controllers, and updates the cluster.
func (dep *Deployer) applyControllers(ctx context.Context, s *site, nodes []string, q ops.DeployCloud) (result ops.Deployed, err error) {
	resume, err := dep.prepareCloudWideChange(ctx, s)
	if err != nil {
		return result, err
	}
	if err := dep.beginConversion(ctx, s); err != nil {
		return result, err
	}
	if result, err = dep.runTask(ctx, nodes, q); err != nil {
		return result, err
	}
	if err := dep.finishConversion(ctx, s); err != nil {
		return result, err
	}
	if err := dep.updateCluster(ctx, s, resume); err != nil {
		return result, err
	}
	return result, dep.openPending(s, stoppedResources).clear()
}

// updateCluster changes the CIB, and then what a running cloud stores outside its files. The
// given steps come last.
func (dep *Deployer) updateCluster(ctx context.Context, s *site, last []blueprint.Step) error {
	if err := dep.loadResources(ctx, s); err != nil || !s.runs(s.cloud.Resource("keystone")) {
		return err
	}
	if err := dep.awaitCluster(ctx, s); err != nil {
		return err
	}
	// A release or a description can add resources that need no first-start step.
	steps := []blueprint.Step{{Title: "the distribution of keys and certificates", Start: []string{blueprint.KeysResource}}, s.cloud.UpdateCatalog(s.secrets)}
	steps = slices.Concat(s.cloud.SetBrokerPassword(s.secrets), steps, s.cloud.StartAdded(s.runs))
	steps = append(steps, blueprint.StartHealthChecks())
	if !s.cloud.Passive {
		if err := dep.updateBrokerMembers(ctx, s); err != nil {
			return err
		}
	}
	for _, step := range append(steps, last...) {
		if err := dep.performStep(ctx, s, step); err != nil {
			return err
		}
	}
	return nil
}

// restartStale restarts the resources whose files have changed, unless that would interrupt the cloud.
func (dep *Deployer) restartStale(ctx context.Context, s *site, stale []string, online int) error {
	var now, later []string
	for _, id := range stale {
		if s.cloud.CanRestart(id, online) {
			now = append(now, id)
		} else {
			later = append(later, id)
		}
	}
	for _, r := range listRestarts(now) {
		if err := dep.admitRestart(ctx, r); err != nil {
			return err
		}
		if err := dep.operator.Restart(ctx, r); err != nil {
			return err
		}
	}
	if len(later) > 0 {
		dep.Warn(fmt.Sprintf("%s still use their old settings, because a restart would interrupt the cloud", strings.Join(later, ", ")),
			"run this command again when three controllers are online, or use \"mainstay resource restart\" in a maintenance window")
	}
	return nil
}
