package openstack

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/conf"
	"mainstay/internal/api/failure"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/node"
	"mainstay/internal/text/bounded"
)

// appliedFile is in the state directory.
const appliedFile = "openstack-applied.json"

// applied is the last applied description with the files that it names. The operator may have
// those on one controller only, or have changed them since.
type applied struct {
	Description string            `json:"description"`
	Inputs      map[string]string `json:"inputs"`
}

func (a applied) parse() (*blueprint.Cloud, error) {
	cloud, problems := blueprint.Parse([]byte(a.Description), node.CloudFile)
	if conf.Failed(problems) {
		return nil, failure.Newf(failure.Invalid, "the recorded description is invalid: %v", problems).
			WithRemedy("install the release of Mainstay that applied it, or a later one")
	}
	return cloud, nil
}

func (dep *Deployer) recordApplied(s *site) error {
	text, err := json.Marshal(applied{string(s.text), dep.inputs})
	if err == nil {
		err = hostfs.Save(dep.statePath(appliedFile), text, 0o600)
	}
	if err != nil {
		return fmt.Errorf("record the description for backups: %w", err)
	}
	return nil
}

func (dep *Deployer) readApplied() (a applied, cloud *blueprint.Cloud, err error) {
	text, err := bounded.ReadFile(dep.statePath(appliedFile))
	if errors.Is(err, fs.ErrNotExist) {
		return a, nil, failure.Newf(failure.NotConfigured, "this node has no record of a cloud").
			WithRemedy("use a controller, and run \"mainstay openstack apply --all\" first")
	}
	if err == nil {
		err = json.Unmarshal(text, &a)
	}
	if err != nil {
		return a, nil, failure.Newf(failure.NoInput, "read %s: %w", dep.statePath(appliedFile), err).
			WithRemedy("run the command as root; \"mainstay openstack apply --all\" replaces a damaged file")
	}
	cloud, err = a.parse()
	return a, cloud, err
}

// loadApplied is loadSite for a recorded description.
func (dep *Deployer) loadApplied(ctx context.Context, a applied) (*site, error) {
	cloud, err := a.parse()
	if err != nil {
		return nil, err
	}
	maps.Copy(dep.inputs, a.Inputs)
	for _, name := range cloud.Certificate { // the cluster's copy is used even if it has expired
		delete(dep.inputs, name)
	}
	dep.inputs[dep.statePath(node.CloudFile)], dep.remote = a.Description, true
	return dep.loadSite(ctx, dep.statePath(node.CloudFile), Options{Force: true}, true)
}

// transformCIB replaces the configuration with a function of itself.
func (dep *Deployer) transformCIB(ctx context.Context, transform func(*cib.Elem) (*cib.Elem, error)) error {
	_, err := dep.Update(ctx, func(root *cib.Elem) ([]cib.Edit, error) {
		after, err := transform(root)
		if err != nil {
			return nil, err
		}
		if diff := cib.DiffUnversioned(root, after); diff != nil {
			return []cib.Edit{{Op: cib.OpPatch, Elem: diff}}, nil
		}
		return nil, nil
	})
	return err
}
