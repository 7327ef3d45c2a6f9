package openstack

import (
	"context"
	"strings"

	"mainstay/blueprint"
	"mainstay/internal/api/failure"
	"mainstay/ops"
)

// listKeyHolders returns the controllers on which the cluster maintains the keys.
func (dep *Deployer) listKeyHolders(ctx context.Context) ([]string, error) {
	root, err := dep.Store.CIB(ctx)
	if err != nil {
		return nil, err
	}
	nodes := dep.activeOn(root, blueprint.KeysResource)
	if len(nodes) == 0 {
		return nil, failure.Newf(failure.NotConfigured, "the resource %s does not run on any node", blueprint.KeysResource).
			WithRemedy("deploy the cloud, or update it with \"mainstay openstack apply --all FILE\"")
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
		return failure.From(err).WithOutcome("the keys were not rotated")
	}
	if err := dep.openKeys("").RotateKeys(ctx); err != nil {
		return err
	}
	if _, err := dep.runTask(ctx, nodes, sync); err != nil {
		return err
	}
	dep.Infof("rotated the Fernet keys on %s", strings.Join(nodes, ", "))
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
	case keys.HasMemberCertificates():
	case len(settings.Names) == 0:
		return failure.Newf(failure.NotConfigured, "the cloud does not use TLS").WithRemedy("set the key \"tls\" in its description")
	case len(settings.Names) == 1 && settings.Certificate != "":
		return failure.Newf(failure.NotConfigured, "the cloud uses only your own certificate").
			WithRemedy("replace its file, and run \"mainstay openstack apply --all FILE\"")
	}
	settings.Generation++
	if err := keys.SetSettings(ctx, settings); err != nil {
		return err
	}
	if _, err := dep.runTask(ctx, nodes, ops.DeployCloud{Task: ops.DeploySync}); err != nil {
		return err
	}
	dep.Infof("renewed the generated certificates on %s", strings.Join(nodes, ", "))
	return nil
}
