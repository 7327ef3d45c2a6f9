package openstack

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/adapter/ssh"
	"mainstay/internal/api/failure"
	"mainstay/internal/ra/nova"
	"mainstay/internal/text/words"
	"mainstay/internal/workflow"
	"mainstay/internal/workflow/change"
	"mainstay/ops"
	"mainstay/status"
)

// loadComputes compares the description's compute hosts with the cluster's.
func (dep *Deployer) loadComputes(s *site, file string, o Options) error {
	if s.root == nil {
		return nil
	}
	s.addedHosts, s.omittedHosts = s.cloud.AdoptComputes(s.root, o.Prune)
	return dep.reportProblems(s.reviewFencing(file, o.Force),
		failure.Newf(failure.Invalid, "%s lists compute hosts that the cluster cannot fence; nothing was changed", file).
			WithRemedy("configure their fencing first, or use --force for a test system"))
}

// storeEvacuationPassword keeps the evacuation's password out of the CIB.
func (dep *Deployer) storeEvacuationPassword(ctx context.Context, s *site) error {
	if len(s.cloud.ComputeHosts()) == 0 {
		return nil
	}
	want := ops.Secret{Resource: blueprint.Evacuator, Parameter: "password", Value: s.secrets.Of("nova")}
	if have, err := (secret.Store{Dir: s.keys.Secrets}).Get(want.Resource, want.Parameter); err == nil && string(have.Value) == want.Value {
		return nil
	}
	return dep.Client().Tell(ctx, ops.KeepSecrets{Secrets: []ops.Secret{want}})
}

func encodeBundle(s *site, n blueprint.Node) ([]byte, error) {
	text, err := json.MarshalIndent(s.cloud.ComputeBundle(n, s.secrets), "", "  ")
	if err != nil {
		return nil, fmt.Errorf("encode the settings of %s: %w", n.Name, err)
	}
	return append(text, '\n'), nil
}

// ExportCompute returns a compute node's settings, which contain passwords. They come from
// the controller's image in root, or from this node if root is "".
func (dep *Deployer) ExportCompute(ctx context.Context, file, name, root string) ([]byte, error) {
	s, err := dep.loadSite(ctx, file, Options{Force: true, Root: root, anyNode: root != ""}, false)
	if err != nil {
		return nil, err
	}
	n, ok := s.cloud.Compute(name)
	switch {
	case !ok:
		return nil, failure.Newf(failure.NotFound, "%s lists no compute node %q", file, name).
			WithRemedy("add the line \"%s: ADDRESS\" to its section computes", name)
	case len(s.secrets.Seed) == 0 && root != "":
		return nil, failure.Newf(failure.NotConfigured, "%s is not the image of a configured controller", root).
			WithRemedy("run \"mainstay openstack apply --root %s --node NAME %s\" first", root, file)
	case len(s.secrets.Seed) == 0:
		return nil, failure.Newf(failure.NotConfigured, "the OpenStack passwords have not been generated yet").
			WithRemedy("run \"mainstay openstack apply --all %s\" first", file)
	}
	if o := (Options{Root: root}); root != "" {
		if err := cmp.Or(s.checkImage(o), s.checkStorage(ctx, o)); err != nil {
			return nil, err
		}
	}
	return encodeBundle(s, n)
}

// readDigest returns the digest of a compute node's installed settings, or "".
func readDigest(root *cib.Elem, name string) string {
	node := intent.Node(root, name)
	if node == nil {
		return ""
	}
	pair, _ := intent.GetNode(node, intent.Params, blueprint.ComputeAttribute)
	return pair.Value
}

// listOutdated returns the compute nodes whose installed settings differ from the description's.
func (s *site) listOutdated() []blueprint.Node {
	return slices.DeleteFunc(slices.Clone(s.cloud.Computes), func(n blueprint.Node) bool {
		return readDigest(s.root, n.Name) == s.cloud.ComputeBundle(n, s.secrets).Digest
	})
}

// planComputes reports what would change on the compute hosts, and returns their number.
func (dep *Deployer) planComputes(s *site, file string, o Options) int {
	outdated := s.listOutdated()
	for _, n := range outdated {
		dep.Infof("%s would receive new compute settings", n.Name)
	}
	if o.Prune && len(s.omittedHosts) > 0 {
		dep.Infof("these compute hosts would be removed: %s", strings.Join(s.omittedHosts, ", "))
		return len(outdated) + len(s.omittedHosts)
	}
	dep.warnOfOmitted(s, file)
	return len(outdated)
}

func (dep *Deployer) warnOfOmitted(s *site, file string) {
	if len(s.omittedHosts) > 0 {
		dep.Warn(fmt.Sprintf("%s no longer lists the compute hosts %s, which stay in service", file, strings.Join(s.omittedHosts, ", ")),
			"move their instances to other hosts, then run: mainstay openstack apply --all --prune "+file)
	}
}

func formatHandover(file, name string) string {
	return fmt.Sprintf("run \"mainstay openstack export-compute %s %s --output BUNDLE\" here, and \"mainstay openstack import-compute BUNDLE\" on %[2]s", file, name)
}

// reportComputeAdvice says what an apply on one controller leaves to do for the compute nodes.
func (dep *Deployer) reportComputeAdvice(s *site, file string) {
	dep.warnOfOmitted(s, file)
	for _, n := range s.listOutdated() {
		dep.Infof("to update the compute node %s, %s", n.Name, formatHandover(file, n.Name))
	}
}

// applyComputes sends new settings to the compute nodes, one at a time, and starts their services
// if Nova runs. A node that cannot be reached keeps its settings.
func (dep *Deployer) applyComputes(ctx context.Context, s *site, file string) error {
	dep.warnOfOmitted(s, file)
	if len(s.cloud.ComputeHosts()) == 0 {
		return nil
	}
	if err := dep.awaitCluster(ctx, s); err != nil { // for the connections to new nodes
		return err
	}
	cluster, err := dep.readStatus(ctx)
	if err != nil {
		return err
	}
	changed := len(s.addedHosts) > 0 || len(s.cloud.Computes) > 0 && !s.runs(blueprint.ComputeHealthResource)
	for _, n := range s.listOutdated() {
		if !slices.ContainsFunc(cluster.Nodes, func(m status.Node) bool { return m.Name == n.Name && m.Online }) {
			dep.Warn(fmt.Sprintf("the compute node %s is offline and did not receive its settings", n.Name),
				"start it, or add it with \"mainstay invite\" and \"mainstay join --remote\"; then run this command again")
			continue
		}
		switch err := dep.sendBundle(ctx, s, n); {
		case ssh.Unreachable(err):
			dep.Warn(fmt.Sprintf("the compute node %s did not receive its settings: %v", n.Name, err),
				"without ssh, "+formatHandover(file, n.Name))
		case err != nil:
			return err
		default:
			changed = true
		}
	}
	if !s.runs(s.cloud.Resource("nova-conductor")) || !changed && s.runs(blueprint.ComputeResource) {
		return nil
	}
	for _, step := range s.cloud.StartComputes() {
		if err := dep.performStep(ctx, s, step); err != nil {
			return err
		}
	}
	return nil
}

func (dep *Deployer) sendBundle(ctx context.Context, s *site, n blueprint.Node) error {
	out, err := dep.runImport(ctx, s, n)
	dep.Relay(workflow.Info, n.Name, string(out))
	return err
}

// runImport runs "mainstay openstack import-compute" on a compute node, and returns its output.
func (dep *Deployer) runImport(ctx context.Context, s *site, n blueprint.Node, flags ...string) ([]byte, error) {
	text, err := encodeBundle(s, n)
	if err != nil {
		return nil, err
	}
	return dep.runOn(ctx, s.node, n, text, append([]string{"mainstay", "openstack", "import-compute", "-"}, flags...)...)
}

// startOnComputes starts resources of the compute hosts. It is no error if some hosts are missing.
func (dep *Deployer) startOnComputes(ctx context.Context, s *site, edits []cib.Edit) error {
	if err := dep.Store.Carry(ctx, s.root, edits); err != nil {
		return err
	}
	if err := dep.awaitCluster(ctx, s); err != nil {
		return err
	}
	running := dep.activeOn(s.root, blueprint.ComputeResource)
	if missing := slices.DeleteFunc(s.cloud.ComputeHosts(), func(h string) bool { return slices.Contains(running, h) }); len(missing) > 0 {
		dep.Warn(fmt.Sprintf("nova-compute does not run on %s", strings.Join(missing, ", ")),
			fmt.Sprintf("find the cause with \"mainstay explain %s\"", blueprint.ComputeResource))
	}
	return nil
}

// checkEmpty refuses to remove compute hosts that still have instances.
func (s *site) checkEmpty(ctx context.Context) error {
	const remedy = "migrate or delete the host's instances, or use --force to leave them unmanaged"
	cloud, err := nova.Open(ctx, nova.Account{URL: s.cloud.IdentityURL(), User: s.cloud.ActingUser("nova"),
		Password: s.secrets.Of("nova"), Project: "service",
		UserDomain: "Default", ProjectDomain: "Default", Region: s.cloud.Region, Endpoint: "internalURL"})
	for _, name := range s.omittedHosts {
		count := 0
		if err == nil {
			count, err = cloud.CountInstances(ctx, name)
		}
		if err != nil {
			return failure.Newf(failure.Unsafe, "cannot determine whether %s has instances: %v; nothing was changed", name, err).WithRemedy(remedy)
		}
		if count > 0 {
			return failure.Newf(failure.Unsafe, "%s still has %s; nothing was changed", name, words.Plural(count, "instance")).WithRemedy(remedy)
		}
	}
	return nil
}

// pruneComputes removes the compute hosts that the description no longer lists.
func (dep *Deployer) pruneComputes(ctx context.Context, s *site, o Options) error {
	if !o.Prune || len(s.omittedHosts) == 0 {
		return nil
	}
	if !o.Force && s.runs(blueprint.ComputeResource) {
		limited, cancel := context.WithTimeout(ctx, ssh.DefaultTimeout)
		defer cancel()
		if err := s.checkEmpty(limited); err != nil {
			return err
		}
	}
	dep.Infof("stop and remove the compute hosts %s", strings.Join(s.omittedHosts, ", "))
	obsolete := s.cloud.ObsoleteComputeObjects(s.root)
	if err := dep.releaseHosts(ctx, s, obsolete); err != nil {
		return err
	}
	// Connections go last, so that the services on their nodes can be stopped.
	for _, connections := range []bool{false, true} {
		ids := slices.DeleteFunc(slices.Clone(obsolete), func(id string) bool {
			r := intent.Resource(s.root, id)
			return r == nil || intent.Outermost(r).Elem.ID() != id || slices.Contains(s.omittedHosts, id) != connections
		})
		if len(ids) > 0 {
			if err := dep.stopResources(ctx, s, ids); err != nil {
				return err
			}
		}
	}
	if len(obsolete) > 0 {
		if err := dep.operator.Delete(ctx, obsolete); err != nil {
			return err
		}
	}
	if slices.Contains(obsolete, blueprint.Evacuator) {
		if err := dep.Client().Tell(ctx, ops.KeepSecrets{Secrets: []ops.Secret{{Resource: blueprint.Evacuator, Parameter: "password", Gone: true}}}); err != nil {
			return err
		}
	}
	dep.Infof("Nova and Neutron still list these hosts; remove them with \"openstack compute service delete\" and \"openstack network agent delete\"")
	s.omittedHosts = nil
	return dep.awaitCluster(ctx, s)
}

// releaseHosts stops the services on the omitted compute nodes, and no longer records their fencing.
func (dep *Deployer) releaseHosts(ctx context.Context, s *site, leaving []string) error {
	if err := dep.setDigest(ctx, s, "", s.omittedHosts...); err != nil {
		return err
	}
	_, err := dep.Update(ctx, func(root *cib.Elem) ([]cib.Edit, error) {
		if diff := cib.DiffUnversioned(root, stopRecordingFencing(root, s.omittedHosts, leaving)); diff != nil {
			return []cib.Edit{{Op: cib.OpPatch, Elem: diff}}, nil
		}
		return nil, nil
	})
	return err
}

// setDigest sets or deletes the digest of compute nodes, and waits until the cluster has started or
// stopped their services.
func (dep *Deployer) setDigest(ctx context.Context, s *site, digest string, nodes ...string) error {
	_, err := dep.Update(ctx, func(root *cib.Elem) ([]cib.Edit, error) {
		differing := slices.DeleteFunc(slices.Clone(nodes), func(name string) bool { return readDigest(root, name) == digest })
		return change.SetNodeAttribute(root, differing, blueprint.ComputeAttribute, digest)
	})
	if err != nil {
		return err
	}
	return dep.awaitCluster(ctx, s)
}
