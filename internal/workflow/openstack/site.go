// Package openstack deploys an OpenStack control plane that package blueprint describes: it
// writes the services' files, adds the resources to the CIB, and runs the first-start steps.
package openstack

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/conf"
	"mainstay/internal/adapter/cloudkeys"
	"mainstay/internal/api/client"
	"mainstay/internal/api/failure"
	"mainstay/internal/workflow"
)

// Deployer applies the description of a cloud to this node and its cluster.
type Deployer struct {
	workflow.Env
	operator Operator
	inputs   map[string]string // the operator's files that were read, by name
	remote   bool              // another node has requested the work, and sent the inputs
}

// Operator is what a Deployer needs from its front end besides an Env.
type Operator interface {
	// Input returns the text of one of the operator's files, in UTF-8.
	Input(name string) ([]byte, error)
	// Restart restarts resources, and waits until they run again.
	Restart(ctx context.Context, r Restart) error
	// Delete removes stopped resources and other objects from the CIB, with all references to them.
	Delete(ctx context.Context, ids []string) error
}

// New returns a deployer.
func New(env workflow.Env, operator Operator) *Deployer {
	return &Deployer{Env: env, operator: operator, inputs: map[string]string{}}
}

// Options select the node and the file tree that a Deployer works on.
type Options struct {
	Node string // whose files they are
	Root string // folder that has a node's files, "" for the machine itself
	Seed string // file with the seed that several images share

	Force bool // accept a design that is not highly available, or a change that weakens TLS
	Prune bool // remove the services that the description no longer lists

	ChangePasswords bool // confirms new passwords for the databases or the admin user

	anyNode bool // the result is the same for all controllers
}

// site is a node of a described cloud: how its files are, and how they should be.
type site struct {
	cloud   *blueprint.Cloud
	text    []byte // of the description
	node    blueprint.Node
	secrets blueprint.Secrets
	below   string // folder that stands for the machine
	files   []cloudFile
	ledger  blueprint.Ledger // nil if the node has none
	enabled []string         // units that would start beside the cluster
	absent  []string         // units that no package has brought
	root    *cib.Elem        // nil if there is no cluster to ask

	machine                  blueprint.Machine
	keys                     cloudkeys.Node
	settings, previous       cloudkeys.Settings
	conversion               cloudkeys.Conversion
	addedHosts, omittedHosts []string // compute hosts in which the description differs from the cluster

	releases   []blueprint.Release // of the installed packages, oldest first
	movesDisks bool                // instance disks change between Ceph and local disks
	detached   bool                // some packaged unit would start a managed one

	abandoned []blueprint.Inventory // of the storage backends that the description drops

	deployed bool             // an earlier apply has completed
	pruned   *blueprint.Cloud // the cloud with the services that are to be removed; nil if there are none
}

// readInput reads a file of the operator, and remembers it for the other nodes.
func (dep *Deployer) readInput(name string) ([]byte, error) {
	if text, ok := dep.inputs[name]; ok {
		return []byte(text), nil
	}
	if dep.remote {
		return nil, failure.Newf(failure.NoInput, "%s: %w", name, fs.ErrNotExist)
	}
	text, err := dep.operator.Input(name)
	if err == nil {
		dep.inputs[name] = string(text)
	}
	return text, err
}

// reportProblems reports problems of the description, and returns refusal if one is an error.
func (dep *Deployer) reportProblems(problems []conf.Problem, refusal error) error {
	for _, p := range problems {
		if !dep.remote || p.Severity == conf.Error { // the requesting node has reported the warnings
			dep.Progress(ProblemEvent(p))
		}
	}
	if conf.Failed(problems) {
		return refusal
	}
	return nil
}

// loadSite reads a description, and what is there. Only with draw are passwords made.
func (dep *Deployer) loadSite(ctx context.Context, file string, o Options, draw bool) (*site, error) {
	text, err := dep.readInput(file)
	if err != nil {
		return nil, err
	}
	cloud, problems := blueprint.Parse(text, file)
	invalid := failure.Newf(failure.Invalid, "%s is not a valid cloud description; nothing was changed", file)
	if err := dep.reportProblems(problems, invalid); err != nil {
		return nil, err
	}
	machine, err := inspectMachine(ctx, o.Root)
	if err != nil {
		return nil, err
	}
	s := &site{cloud: cloud, text: text, below: o.Root, keys: dep.openKeys(o.Root), machine: machine}
	s.detectRelease()
	if err := dep.loadDeployment(ctx, s, draw); err != nil {
		return nil, err
	}
	if o.Prune && len(cloud.Retained) > 0 {
		s.pruned = new(*cloud)
		cloud.Retain(nil)
	}
	if s.node, err = dep.findNode(ctx, cloud, o); err != nil {
		return nil, err
	}
	if err := dep.resolveSettings(s, o); err != nil {
		return nil, err
	}
	fragile := failure.Newf(failure.Invalid, "%s describes a cloud that would not be highly available; nothing was changed", file).
		WithRemedy("correct the description, or use --force for a test system")
	if err := dep.reportProblems(cloud.Review(s.machine, s.deployed || o.Force), fragile); err != nil {
		return nil, err
	}
	if err := dep.reportProblems(cloud.CheckNetwork(s.root), invalid); err != nil {
		return nil, err
	}
	if err := dep.loadComputes(s, file, o); err != nil {
		return nil, err
	}
	if o.Root == "" {
		if s.enabled, s.absent, err = queryUnits(ctx, cloud.Units()); err != nil {
			return nil, err
		}
	} else if _, err := os.Stat(o.Root); errors.Is(err, fs.ErrNotExist) {
		dep.Warn(fmt.Sprintf("%s does not exist, so apply starts from empty files", o.Root),
			"to edit an image, mount it and pass its directory to --root")
	}
	if err := dep.loadPasswords(s); err != nil {
		return nil, err
	}
	if err := dep.loadSeedAndCertificates(ctx, s, o, draw); err != nil {
		return nil, err
	}
	if err := dep.resolveStorage(s, file); err != nil {
		return nil, err
	}
	return s, dep.readFiles(s)
}

// loadDeployment finds out whether the cloud is already deployed, and with which services.
func (dep *Deployer) loadDeployment(ctx context.Context, s *site, needDaemon bool) error {
	var err error
	if s.below == "" {
		if s.root, err = dep.Store.CIB(ctx); err != nil && (needDaemon || !errors.Is(err, client.ErrNoDaemon)) {
			return err
		}
	}
	if s.root == nil {
		_, err := os.Stat(s.path(blueprint.Credentials))
		s.deployed = err == nil
		return nil
	}
	s.deployed = s.root.Path("configuration", "constraints").ChildID("rsc_location", "controllers-only") != nil
	s.cloud.Retain(s.root)
	return nil
}

// findNode finds out which node of the cloud this machine is.
func (dep *Deployer) findNode(ctx context.Context, c *blueprint.Cloud, o Options) (blueprint.Node, error) {
	if o.anyNode {
		return c.Nodes[0], nil
	}
	name := o.Node
	if name == "" && o.Root == "" {
		if state, err := dep.Client().Node(ctx); err == nil {
			name = state.Self
		}
	}
	if name == "" {
		name, _ = os.Hostname() // without one, no node matches
	}
	n, ok := c.Node(name)
	if !ok && slices.ContainsFunc(c.Computes, func(n blueprint.Node) bool { return n.Name == name }) {
		return n, failure.Newf(failure.NotFound, "%s is a compute node, which gets its settings from a controller", name).
			WithRemedy("on a controller, run \"mainstay openstack apply --all\" or \"mainstay openstack export-compute\"")
	}
	if !ok {
		var all []string
		for _, n := range c.Nodes {
			all = append(all, n.Name)
		}
		return n, failure.Newf(failure.NotFound, "node %q is not in the cloud description, which lists %s", name, strings.Join(all, ", ")).
			WithRemedy("add the node to the file, or select one with --node NAME")
	}
	return n, nil
}

// checkPackages names packages without which there is no service, or no owner of its files.
func (s *site) checkPackages() error {
	if s.below != "" {
		return nil
	}
	what := ""
	for _, f := range s.files {
		if _, _, err := owner(f.Owner); err != nil && !f.there {
			what = fmt.Sprintf("%s: %v", f.path, err)
		}
	}
	if len(s.absent) > 0 {
		what = "not installed: " + strings.Join(s.absent, ", ")
	}
	if what == "" {
		return nil
	}
	return failure.Newf(failure.NotInstalled, "%s", what).
		WithRemedy("install the required packages first: apt-get install --no-install-recommends %s", strings.Join(s.cloud.Packages(), " "))
}
