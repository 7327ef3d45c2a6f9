package openstack

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net"
	"os"
	"slices"
	"strings"

	"mainstay/blueprint"
	"mainstay/intent"
	"mainstay/internal/api/client"
	"mainstay/internal/api/failure"
	"mainstay/internal/pure/cloudbackup"
	"mainstay/internal/workflow"
)

// parseBundle validates what ExportCompute wrote.
func parseBundle(name string, text []byte) (blueprint.Bundle, error) {
	var b blueprint.Bundle
	// The decoder's message could quote a password.
	if err := json.Unmarshal(text, &b); err != nil || b.Node == "" || b.Digest == "" || len(b.Edits) == 0 {
		return b, failure.Newf(failure.Invalid, "%s does not contain the settings of a compute node", name).
			WithRemedy("create the file on a controller with \"mainstay openstack export-compute\"")
	}
	if b.Version < blueprint.BundleVersion || b.Version > blueprint.BundleVersionCustom {
		return b, failure.Newf(failure.Invalid, "%s has format %d, but this release reads formats up to %d", name, b.Version, blueprint.BundleVersionCustom).
			WithRemedy("install the controllers' release on this node")
	}
	return b, nil
}

func (dep *Deployer) readBundle(file string) (blueprint.Bundle, error) {
	text, err := dep.operator.Input(file)
	if err != nil {
		return blueprint.Bundle{}, err
	}
	return parseBundle(file, text)
}

// CheckCompute fails if this machine lacks a package or access to storage that a compute node's
// settings need, or if they would put data out of reach. The node need not have joined the cluster.
func (dep *Deployer) CheckCompute(ctx context.Context, file string) error {
	b, err := dep.readBundle(file)
	if err != nil {
		return err
	}
	if _, err := inspectCompute(ctx, b); err != nil {
		return err
	}
	dep.Infof("this host can use the settings of the compute node %s", b.Node)
	return nil
}

// ImportCompute installs a compute node's settings. If a service's settings change, the cluster
// restarts the node's services, which does not affect its instances.
func (dep *Deployer) ImportCompute(ctx context.Context, file string) error {
	b, err := dep.readBundle(file)
	if err != nil {
		return err
	}
	s, err := dep.loadCompute(ctx, b)
	if err != nil {
		return err
	}
	// An interrupted import leaves no digest behind, so the next apply repeats it.
	if slices.ContainsFunc(s.files, func(f cloudFile) bool { return f.changes() && len(f.Reads) > 0 }) && readDigest(s.root, b.Node) != "" {
		dep.Infof("stop the services on %s; its instances keep running", b.Node)
		if err := dep.setDigest(ctx, s, "", b.Node); err != nil {
			return err
		}
		if slices.Contains(dep.activeOn(s.root, blueprint.ComputeResource), b.Node) {
			dep.Infof("warning: the cluster did not stop nova-compute, so it keeps its old settings until it is restarted")
		}
	}
	if err := dep.releaseUnits(ctx, s.enabled, !slices.Contains(dep.activeOn(s.root, blueprint.ComputeResource), b.Node)); err != nil {
		return err
	}
	if err := dep.writeFiles(ctx, s); err != nil {
		return err
	}
	dep.warnOfBridges(s)
	if err := dep.setDigest(ctx, s, b.Digest, b.Node); err != nil {
		return err
	}
	shouldRun := s.runs(blueprint.ComputeResource) && !slices.Contains(cloudbackup.ListHeld(s.root), b.Node)
	if shouldRun && !slices.Contains(dep.activeOn(s.root, blueprint.ComputeResource), b.Node) {
		return failure.Newf(failure.Failed, "the settings are installed, but nova-compute did not start on %s", b.Node).
			WithRemedy("find the cause with \"mainstay explain %s\"", blueprint.ComputeResource)
	}
	dep.Infof("installed the settings of the compute node %s", b.Node)
	return nil
}

// ImportComputeImage writes a compute node's settings into the image in root. The cluster starts the
// node's services only after an import on the running machine, which checks its packages and storage.
func (dep *Deployer) ImportComputeImage(ctx context.Context, file, root string) error {
	b, err := dep.readBundle(file)
	if err != nil {
		return err
	}
	if _, err := os.ReadDir(root); err != nil {
		return failure.Wrap(failure.NoInput, err).WithRemedy("mount the image, and pass its directory to --root")
	}
	s := &site{node: blueprint.Node{Name: b.Node}, below: root}
	if _, err := os.Stat(s.path(blueprint.Credentials)); err == nil {
		return failure.Newf(failure.Unsafe, "%s is the image of a controller; nothing was changed", root).WithRemedy("pass the image of %s to --root", b.Node)
	}
	if err := cmp.Or(s.detachUnits(b.Units), s.compareAll(b.Files()), s.checkInstanceDisks(), s.checkFiles(ctx, Options{Force: true})); err != nil {
		return err
	}
	if err := dep.writeFiles(ctx, s); err != nil {
		return err
	}
	dep.activate(ctx, s, append([]string{"systemctl", "disable"}, b.Units...))
	dep.Infof("after %s has joined the cluster, run \"mainstay openstack apply --all\" on a controller to start its services", b.Node)
	return nil
}

// loadCompute checks that a bundle can be installed on this machine.
func (dep *Deployer) loadCompute(ctx context.Context, b blueprint.Bundle) (*site, error) {
	state, err := dep.Client().Node(ctx)
	if errors.Is(err, client.ErrNoDaemon) {
		return nil, failure.Newf(failure.Disconnected, "this host is not connected to a cluster").
			WithRemedy("run \"mainstay invite\" on a controller, and \"mainstay join --remote TOKEN\" here")
	} else if err != nil {
		return nil, err
	}
	self := state.Self
	if self != b.Node {
		return nil, failure.Newf(failure.Unsafe, "these settings are for the node %s, but this is %s; nothing was changed", b.Node, self).
			WithRemedy("export the settings of %s", self)
	}
	hostname, _ := os.Hostname() // without one, the names differ
	if short, _, _ := strings.Cut(hostname, "."); hostname != self && short != self {
		return nil, failure.Newf(failure.Unsafe, "Nova would know the node %s by its host name %q, so its instances could not be evacuated; nothing was changed", self, hostname).
			WithRemedy("give the node and the host the same name")
	}
	root, err := dep.Store.CIB(ctx)
	if err != nil {
		return nil, err
	}
	if intent.Resource(root, blueprint.ComputeResource) == nil {
		return nil, failure.Newf(failure.NotConfigured, "the cluster has no compute resources yet").
			WithRemedy("run \"mainstay openstack apply --all\" on a controller first")
	}
	s, err := inspectCompute(ctx, b)
	if err != nil {
		return nil, err
	}
	s.root = root
	return s, nil
}

// inspectCompute compares this machine with a bundle, and rejects what it cannot install.
func inspectCompute(ctx context.Context, b blueprint.Bundle) (s *site, err error) {
	s = &site{node: blueprint.Node{Name: b.Node}}
	if s.enabled, s.absent, err = queryUnits(ctx, b.Units); err != nil {
		return nil, err
	}
	if len(s.absent) > 0 {
		return nil, failure.Newf(failure.NotInstalled, "not installed: %s", strings.Join(s.absent, ", ")).
			WithRemedy("install the required packages first: apt-get install --no-install-recommends %s", strings.Join(b.Packages, " "))
	}
	if err := cmp.Or(s.detachUnits(b.Units), s.compareAll(b.Files())); err != nil {
		return nil, err
	}
	if err := s.checkInstanceDisks(); err != nil {
		return nil, err
	}
	if b.Prerequisites != nil {
		if err := checkPrerequisites(ctx, *b.Prerequisites); err != nil {
			return nil, err
		}
	}
	return s, s.checkFiles(ctx, Options{Force: true}) // the controllers have accepted any change of TLS
}

// warnOfBridges reports bridge mappings without a bridge, with which the Open vSwitch agent exits.
// Debian's default file has one. The warning has the level Info, because "apply --all" relays no other.
func (dep *Deployer) warnOfBridges(s *site) {
	for _, f := range s.files {
		for line := range strings.Lines(blueprint.Outline(f.want)) {
			mappings, found := strings.CutPrefix(strings.Join(strings.Fields(line), ""), "[ovs]bridge_mappings=")
			for mapping := range strings.SplitSeq(mappings, ",") {
				if _, bridge, _ := strings.Cut(mapping, ":"); found && bridge != "" {
					if _, err := net.InterfaceByName(bridge); err != nil {
						dep.Progress(workflow.Event{Level: workflow.Info, Subject: f.path, Text: "warning: bridge_mappings names " + bridge + ", which does not exist",
							Remedy: "create the bridge, or remove the mapping"})
					}
				}
			}
		}
	}
}
