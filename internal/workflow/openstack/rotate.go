package openstack

import (
	"context"
	"strings"

	"mainstay/blueprint"
	"mainstay/internal/face"
	"mainstay/ops"
)

// listKeyHolders returns the controllers on which the cluster maintains the keys.
func (dep *Deployer) listKeyHolders(ctx context.Context) ([]string, error) {
	root, err := dep.CIB(ctx)
	if err != nil {
		return nil, err
	}
	nodes := dep.ActiveOn(root, blueprint.KeysResource)
	if len(nodes) == 0 {
		return nil, face.Failf(face.NotConfigured, "the resource %s does not run on any node\n"+
			"  remedy: deploy the cloud, or update it with \"mainstay openstack apply --all FILE\"", blueprint.KeysResource)
	}
	return nodes, nil
}

// RotateKeys rotates the Fernet keys now. It first makes sure that every controller has the staged
// key, so that it can be repeated at any rate.
func (dep *Deployer) RotateKeys(ctx context.Context) error {
	nodes, err := dep.listKeyHolders(ctx)
	if err != nil {
		return err
	}
	sync := ops.DeployCloud{Task: ops.DeploySync}
	if _, err := dep.runTask(ctx, nodes, sync); err != nil {
		return face.Failf(face.CodeOf(err), "%s\nthe keys were not rotated", face.Describe(err))
	}
	if err := dep.openKeys("").RotateKeys(ctx); err != nil {
		return err
	}
	if _, err := dep.runTask(ctx, nodes, sync); err != nil {
		return err
	}
	dep.Printf("rotated the Fernet keys on %s\n", strings.Join(nodes, ", "))
	return nil
}

// RenewCertificates replaces the generated certificates now.
func (dep *Deployer) RenewCertificates(ctx context.Context) error {
	nodes, err := dep.listKeyHolders(ctx)
	if err != nil {
		return err
	}
	keys := dep.openKeys("")
	settings, err := keys.Settings()
	if err != nil {
		return adviseSync(err)
	}
	switch {
	case len(settings.Names) == 0:
		return face.Failf(face.NotConfigured, "the cloud does not use TLS\n  remedy: set the key \"tls\" in its description")
	case len(settings.Names) == 1 && settings.Certificate != "":
		return face.Failf(face.NotConfigured, "the cloud uses only your own certificate\n  remedy: replace its file, and run \"mainstay openstack apply --all FILE\"")
	}
	settings.Generation++
	if err := keys.SetSettings(ctx, settings); err != nil {
		return err
	}
	if _, err := dep.runTask(ctx, nodes, ops.DeployCloud{Task: ops.DeploySync}); err != nil {
		return err
	}
	dep.Printf("renewed the generated certificates on %s\n", strings.Join(nodes, ", "))
	return nil
}
