package openstack

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"

	"mainstay/blueprint"
	"mainstay/intent"
	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/internal/node"
)

// printNextSteps prints what is left to do after Apply.
func (dep *Deployer) printNextSteps(file string, s *site, stale []string) {
	waits := func(step blueprint.Step) bool {
		return slices.ContainsFunc(step.Start, func(id string) bool { return !s.runs(id) })
	}
	var running []string
	for _, id := range stale {
		if s.runs(id) {
			running = append(running, id)
		}
	}
	if len(running) > 0 {
		dep.Printf("restart these resources to apply their new settings:\n")
	}
	for _, id := range running {
		dep.Printf("  mainstay resource restart %s\n", id)
	}
	if slices.ContainsFunc(s.cloud.Setup(s.secrets), waits) {
		dep.Printf("after running apply on every node, run: mainstay openstack setup %s\n", file)
	}
}

// Plan prints what Apply would change.
func (dep *Deployer) Plan(ctx context.Context, file string, o Options) error {
	s, err := dep.loadSite(ctx, file, o, false)
	if err != nil {
		return err
	}
	changed := dep.printFileChanges(s)
	for _, u := range s.enabled {
		dep.Printf("%s.service would be disabled at boot, because the cluster manages it\n", u)
	}
	part, err := dep.printResourceChanges(s)
	if err != nil {
		return err
	}
	dep.warnOfConflicts(s)
	switch {
	case changed+part+len(s.enabled) == 0:
		dep.Printf("node %s already matches %s\n", s.node.Name, file)
	case changed > 0:
		dep.Printf("%s on node %s would change\n", face.Plural(changed, "file"), s.node.Name)
	}
	return nil
}

// Apply writes this node's files and adds the resources to the CIB.
func (dep *Deployer) Apply(ctx context.Context, file string, o Options) error {
	s, err := dep.loadSite(ctx, file, o, true)
	if err != nil {
		return err
	}
	if err := s.checkPackages(); err != nil {
		return err
	}
	if err := dep.validateResources(s); err != nil {
		return err
	}
	if err := dep.disableUnits(ctx, s); err != nil {
		return err
	}
	stale, err := dep.writeFiles(ctx, s)
	if err != nil {
		return err
	}
	dep.warnOfConflicts(s)
	if o.Root != "" {
		return nil
	}
	dep.recordDescription(s)
	if err := dep.loadResources(ctx, s); err != nil {
		return err
	}
	dep.printNextSteps(file, s, stale)
	return nil
}

// Setup initializes databases and users and starts the services. It resumes after a failure.
func (dep *Deployer) Setup(ctx context.Context, file string, o Options) error {
	s, err := dep.loadSite(ctx, file, o, false)
	if err != nil {
		return err
	}
	switch {
	case s.root == nil:
		return client.ErrNoDaemon
	case len(s.secrets.Seed) == 0 || intent.Resource(s.root, "vip") == nil:
		return face.Failf(face.NotConfigured, "the OpenStack resources are not configured in the cluster yet\n"+
			"  remedy: run \"mainstay openstack apply %s\" on every node", file)
	}
	steps := s.cloud.Setup(s.secrets)
	if err := dep.reprobe(ctx, s, steps); err != nil {
		return err
	}
	for _, step := range steps {
		if err := dep.performStep(ctx, s, step); err != nil {
			return err
		}
	}
	dep.Printf("OpenStack is available at %s; source /etc/mainstay/openrc for the credentials of its first user\n", s.cloud.PublicHost())
	return nil
}

// recordDescription keeps a copy of the description where "mainstay backup" finds it.
func (dep *Deployer) recordDescription(s *site) {
	path := filepath.Join(cmp.Or(dep.Getenv("MAINSTAY_STATE"), node.DefaultStateDir), node.CloudFile)
	if err := face.Save(path, s.text, 0o600); err != nil {
		dep.Errorf("warning: backups of this node will not contain the cloud description: %v\n", err)
	}
}
