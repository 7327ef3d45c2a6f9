// Package openstack deploys an OpenStack control plane that package blueprint describes: it
// writes the services' files, adds the resources to the CIB, and runs the first-start steps.
package openstack

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/conf"
	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/internal/face/session"
)

// Deployer applies the description of a cloud to this node and its cluster.
type Deployer struct{ *session.Session }

// New returns a deployer that reports its progress to a session.
func New(s *session.Session) *Deployer { return &Deployer{s} }

// Options select the node and the file tree that a Deployer works on.
type Options struct {
	Node string // whose files they are
	Root string // folder that has a node's files, "" for the machine itself
}

// site is a node of a described cloud: how its files are, and how they should be.
type site struct {
	cloud   *blueprint.Cloud
	text    []byte // of the description
	node    blueprint.Node
	secrets blueprint.Secrets
	below   string // folder that stands for the machine
	files   []cloudFile
	enabled []string  // units that would start beside the cluster
	absent  []string  // units that no package has brought
	root    *cib.Elem // nil if there is no cluster to ask
}

// loadSite reads a description, and what is there. Only with draw are passwords made.
func (dep *Deployer) loadSite(ctx context.Context, file string, o Options, draw bool) (*site, error) {
	text, err := dep.Input(file)
	if err != nil {
		return nil, err
	}
	cloud, problems := blueprint.Parse(text, file)
	for _, p := range problems {
		dep.Errorf("%s\n", FormatProblem(p))
	}
	if conf.Failed(problems) {
		return nil, face.Failf(face.BadData, "%s is not a valid cloud description; nothing was changed", file)
	}
	s := &site{cloud: cloud, text: text, below: o.Root}
	if o.Root == "" {
		s.root, err = dep.CIB(ctx)
		if errors.Is(err, client.ErrNoDaemon) && !draw {
			err = nil
		}
		if err != nil {
			return nil, err
		}
		s.enabled, s.absent = queryUnits(ctx, cloud.Units())
	}
	if s.node, err = dep.findNode(ctx, cloud, o); err != nil {
		return nil, err
	}
	if s.secrets, err = dep.loadSecrets(ctx, s, draw); err != nil {
		return nil, err
	}
	if cloud.Own != "" {
		if s.secrets.Own, err = dep.ownPasswords(cloud); err != nil {
			return nil, err
		}
	}
	return s, s.read()
}

// findNode finds out which node of the cloud this machine is.
func (dep *Deployer) findNode(ctx context.Context, c *blueprint.Cloud, o Options) (blueprint.Node, error) {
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
	if !ok {
		var all []string
		for _, n := range c.Nodes {
			all = append(all, n.Name)
		}
		return n, face.Failf(face.NoSuch, "node %q is not in the cloud description, which lists %s\n"+
			"  remedy: add the node to the file, or select one with --node NAME", name, strings.Join(all, ", "))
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
	return face.Failf(face.NotInstalled, "%s\n  remedy: install the required packages first: apt-get install --no-install-recommends %s", what, strings.Join(s.cloud.Packages(), " "))
}
