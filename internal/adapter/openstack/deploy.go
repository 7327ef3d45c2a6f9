package openstack

import (
	"context"
	"slices"

	"mainstay/blueprint"
	"mainstay/intent"
	"mainstay/internal/api/client"
	"mainstay/internal/face"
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
		dep.Printf("these read their new settings when they start:\n")
	}
	for _, id := range running {
		dep.Printf("  mainstay resource restart %s\n", id)
	}
	if slices.ContainsFunc(s.cloud.Setup(s.secrets), waits) {
		dep.Printf("when every node has its files: mainstay openstack setup %s\n", file)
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
		dep.Printf("%s.service would no longer start at boot: the cluster starts it\n", u)
	}
	part, err := dep.printResourceChanges(s)
	if err != nil {
		return err
	}
	dep.warnOfConflicts(s)
	switch {
	case changed+part+len(s.enabled) == 0:
		dep.Printf("node %s has everything as %s says\n", s.node.Name, file)
	case changed > 0:
		dep.Printf("%s of node %s would change\n", face.Plural(changed, "file"), s.node.Name)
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
		return face.Failf(face.NotConfigured, "the cluster does not know this cloud yet\n  remedy: run \"mainstay openstack apply %s\" on every node", file)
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
	dep.Printf("the cloud answers at %s; . /etc/mainstay/openrc has the login of its first user\n", s.cloud.PublicHost())
	return nil
}
