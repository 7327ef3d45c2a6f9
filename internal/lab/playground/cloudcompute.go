package playground

import (
	"context"
	"strings"

	"mainstay/blueprint"
	"mainstay/packaging"
)

// Controllers returns the nodes that run the control plane.
func (c *cloud) Controllers() []factNode { return c.Nodes[:len(c.Nodes)-c.computes] }

// Computes returns the nodes that only run instances.
func (c *cloud) Computes() []factNode { return c.Nodes[len(c.Nodes)-c.computes:] }

// Migrates reports whether the cloud has several hosts for instances.
func (c *cloud) Migrates() bool {
	return c.Has("nova") && (c.computes > 1 || c.computes == 0 && !c.Passive && len(c.Nodes) > 1)
}

// countInstances returns on how many nodes a generated clone should run.
func (c *cloud) countInstances(clone string) int {
	if c.computes > 0 && (clone == blueprint.ComputeResource || strings.HasPrefix(clone, "compute-")) {
		return c.computes
	}
	return len(c.Controllers())
}

// makeRemote leaves a node with systemd as "mainstay join --remote" would. It already has the key.
func (p *plan) makeRemote() {
	const unit = "mainstay-remote.service"
	p.Files = append(p.Files, file{Path: "/lib/systemd/system/" + unit, Mode: 0o644, Text: packaging.Remote(packaging.Program)})
	p.Install = append(p.Install, []string{"/bin/sh", "-ec", "systemctl disable mainstay.service; systemctl enable " + unit + "; rm /etc/mainstay/cluster.conf"})
	p.Payload = []string{unitStarter, unit}
}

// configureComputes hands their settings to the compute nodes, which run no ssh server.
func (r *Room) configureComputes(ctx context.Context) error {
	for _, n := range r.cloud.Computes() {
		bundle, err := r.Exec(ctx, nodeName(1), "mainstay", "openstack", "export-compute", cloudDescription, n.Name)
		if err != nil {
			return err
		}
		if _, err := r.ExecInput(ctx, n.Name, bundle, "mainstay", "openstack", "import-compute", "-"); err != nil {
			return err
		}
	}
	return nil
}
