package openstack

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"mainstay/blueprint"
	"mainstay/intent"
	"mainstay/internal/api/client"
	"mainstay/internal/api/failure"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/node"
	"mainstay/internal/text/words"
)

// reportRestarts reports the commands that put changed files into effect.
func (dep *Deployer) reportRestarts(stale []string) {
	if len(stale) > 0 {
		dep.Infof("after running apply on every node, restart these resources to apply their new settings:")
	}
	for _, r := range listRestarts(stale) {
		dep.Infof("  mainstay %s", strings.Join(r.Args(), " "))
	}
}

// needsSetup reports whether some resource of the cloud has not been started yet.
func (s *site) needsSetup() bool {
	return slices.ContainsFunc(s.cloud.Setup(s.secrets), func(step blueprint.Step) bool {
		return slices.ContainsFunc(step.Start, func(id string) bool { return !s.runs(id) })
	})
}

// Plan reports what Apply would change.
func (dep *Deployer) Plan(ctx context.Context, file string, o Options) error {
	s, err := dep.loadSite(ctx, file, o, false)
	if err != nil {
		return err
	}
	changed := dep.reportNodeChanges(s)
	lines, err := dep.reportResourceChanges(s)
	if err != nil {
		return err
	}
	dep.warnOfRetained(s, file)
	if changed+lines == 0 {
		dep.Infof("node %s already matches %s", s.node.Name, file)
	}
	stale, err := dep.findStale(s)
	if len(stale) > 0 {
		dep.Infof("these resources would need a restart: %s", strings.Join(slices.Sorted(maps.Keys(stale)), ", "))
	}
	if refusal := cmp.Or(s.checkNetwork(), s.checkFiles(ctx, o), s.checkStorage(ctx, o)); refusal != nil {
		dep.Warnf("apply would fail: %v", refusal)
	}
	return err
}

// reportNodeChanges reports the changes to this node's files and units, and returns their number.
func (dep *Deployer) reportNodeChanges(s *site) int {
	dep.reportRelease(s)
	changed := dep.reportFileChanges(s)
	for _, u := range s.enabled {
		dep.Infof("%s.service would be disabled at boot, because the cluster manages it", u)
	}
	dep.warnOfConflicts(s)
	if changed > 0 {
		dep.Infof("%s on node %s would change", words.Plural(changed, "file"), s.node.Name)
	}
	return changed + len(s.enabled)
}

// warnOfRetained names the services that run although the description no longer lists them.
func (dep *Deployer) warnOfRetained(s *site, file string) {
	if len(s.cloud.Retained) > 0 {
		dep.Warn(fmt.Sprintf("%s no longer lists %s, which the cluster still runs", file, strings.Join(s.cloud.Retained, ", ")),
			fmt.Sprintf("to stop and remove %s, run: mainstay openstack apply --all --prune %s", strings.Join(s.cloud.RetainedResources(), ", "), file))
	}
}

// Apply writes this node's files and adds the resources to the CIB.
func (dep *Deployer) Apply(ctx context.Context, file string, o Options) error {
	s, err := dep.loadSite(ctx, file, o, true)
	if err != nil {
		return err
	}
	if err := cmp.Or(dep.checkNode(ctx, s, o), dep.checkCloudWideChange(s, 0, o)); err != nil {
		return err
	}
	stale, err := dep.applyNode(ctx, s)
	if err != nil || o.Root != "" {
		return err
	}
	if err := dep.loadResources(ctx, s); err != nil {
		return err
	}
	dep.warnOfRetained(s, file)
	dep.reportPasswordChange(s)
	dep.reportRestarts(stale)
	dep.reportComputeAdvice(s, file)
	if s.needsSetup() {
		dep.Infof("after running apply on every node, run: mainstay openstack setup %s", file)
	}
	return nil
}

// checkNode rejects what would make applyNode or loadResources fail halfway.
func (dep *Deployer) checkNode(ctx context.Context, s *site, o Options) error {
	if err := s.checkPackages(); err != nil {
		return err
	}
	if err := cmp.Or(s.checkNetwork(), dep.checkCookie(s), s.checkRecipients()); err != nil {
		return err
	}
	if err := dep.validateResources(s, o); err != nil {
		return err
	}
	if err := s.checkFiles(ctx, o); err != nil {
		return err
	}
	return s.checkStorage(ctx, o)
}

// applyNode changes this node's units, files and keys, and returns the resources that need a restart.
func (dep *Deployer) applyNode(ctx context.Context, s *site) ([]string, error) {
	dep.warnOfRelease(s)
	if err := dep.disableUnits(ctx, s); err != nil {
		return nil, err
	}
	stale, err := dep.findStale(s)
	if err == nil && s.below == "" {
		err = dep.recordStale(stale)
	}
	if err != nil {
		return nil, err
	}
	if err := s.keys.SetSettings(ctx, s.settings); err != nil {
		return nil, err
	}
	if err := s.recordStorage(ctx); err != nil {
		return nil, err
	}
	dep.updateCells(ctx, s)
	if err := dep.writeFiles(ctx, s); err != nil {
		return nil, err
	}
	if err := s.keys.SyncKeys(ctx); err != nil {
		dep.Warnf("%v", err)
	}
	dep.warnOfConflicts(s)
	if s.below == "" {
		dep.recordDescription(s)
		if err := dep.recordApplied(s); err != nil {
			return nil, err
		}
	} else if enabled := s.listEnabledInImage(); len(enabled) > 0 {
		dep.activate(ctx, s, append([]string{"systemctl", "disable"}, enabled...))
	}
	return slices.Sorted(maps.Keys(stale)), nil
}

// Setup initializes databases and users and starts the services. It resumes after a failure.
func (dep *Deployer) Setup(ctx context.Context, file string, o Options) error {
	lock, err := dep.lockCloud(ctx)
	if err != nil {
		return err
	}
	defer lock.Close()
	s, err := dep.loadSite(ctx, file, o, false)
	if err != nil {
		return err
	}
	switch {
	case s.root == nil:
		return client.ErrNoDaemon
	case s.isChangingPasswords() && s.runs(s.cloud.Resource("keystone")): // its steps would revoke passwords in use
		return failure.Newf(failure.Unsafe, "a password change is unfinished; nothing was changed").
			WithRemedy("finish it with %s", changePasswordsCommand)
	case s.convertsToTLS():
		return failure.Newf(failure.Unsafe, "the change to internal TLS is not complete").
			WithRemedy("run \"mainstay openstack apply --all %s\"", file)
	case len(s.secrets.Seed) == 0 || intent.Resource(s.root, "vip") == nil:
		return failure.Newf(failure.NotConfigured, "the OpenStack resources are not configured in the cluster yet").
			WithRemedy("run \"mainstay openstack apply --all %s\"", file)
	}
	steps := s.omitNewResources(s.cloud.Setup(s.secrets))
	if err := dep.reprobe(ctx, s, steps); err != nil {
		return err
	}
	if s.needsSetup() { // the starts of an interrupted setup may still be under way
		if err := dep.awaitCluster(ctx, s); err != nil {
			return err
		}
	}
	err = runPipelined(steps, func(step blueprint.Step) error { return dep.performStep(ctx, s, step) },
		func(step blueprint.Step) error { return dep.retryStep(ctx, step) },
		func(title string) { dep.Infof("%s", title) })
	if err != nil {
		return err
	}
	dep.Infof("OpenStack is available at %s; source /etc/mainstay/openrc for the credentials of its first user", s.cloud.PublicHost())
	if s.secrets.Certificates[blueprint.AuthorityFile] != "" {
		dep.Infof("clients must trust the generated CA certificate %s", blueprint.AuthorityFile)
	}
	return nil
}

// recordDescription keeps a copy of the description where "mainstay backup" finds it.
func (dep *Deployer) recordDescription(s *site) {
	if err := hostfs.Save(dep.statePath(node.CloudFile), s.text, 0o600); err != nil {
		dep.Warnf("backups of this node will not contain the cloud description: %v", err)
	}
}

// omitNewResources leaves out the resources that a cloud lacks if an earlier release applied it.
func (s *site) omitNewResources(steps []blueprint.Step) (kept []blueprint.Step) {
	added := []string{blueprint.KeysResource, blueprint.HealthResource, blueprint.ComputeHealthResource}
	for _, step := range steps {
		starts := len(step.Start) > 0
		step.Start = slices.DeleteFunc(step.Start, func(id string) bool {
			return slices.Contains(added, id) && intent.Resource(s.root, id) == nil
		})
		if !starts || len(step.Start) > 0 {
			kept = append(kept, step)
		}
	}
	return kept
}
