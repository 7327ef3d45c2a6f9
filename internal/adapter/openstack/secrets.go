package openstack

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"

	"mainstay/blueprint"
	"mainstay/conf"
	"mainstay/intent"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/face"
	"mainstay/ops"
)

// The cloud's passwords are made of one seed, which the members keep as they keep the
// secret parameters of resources.
const (
	seedOf   = "openstack"
	seedName = "seed"
)

// loadSecrets reads the seed, or draws it if the cloud is new.
func (dep *Deployer) loadSecrets(ctx context.Context, s *site, draw bool) (blueprint.Secrets, error) {
	store := secret.Store{Dir: filepath.Join(s.below, cmp.Or(dep.Getenv("MAINSTAY_SECRETS"), secret.Dir))}
	out := blueprint.Secrets{}
	have, err := store.Get(seedOf, seedName)
	switch {
	case err == nil:
		out.Seed = have.Value
		return out, nil
	case !errors.Is(err, secret.ErrMissing):
		return out, face.Failf(face.BadConfig, "%v\n  remedy: run \"cibsecret sync\" on another controller node", err)
	case !draw:
		return out, nil
	case s.root != nil && intent.Resource(s.root, "vip") != nil:
		return out, face.Failf(face.NotConfigured, "the OpenStack passwords were already generated, but are missing on this node\n"+
			"  remedy: run \"cibsecret sync\" on a node where \"mainstay openstack apply\" has run")
	}
	seed := rand.Text() + rand.Text()
	if s.below != "" {
		err = store.Put(secret.Secret{Resource: seedOf, Parameter: seedName, Value: []byte(seed), Changed: dep.Now()})
	} else {
		err = dep.Client().Tell(ctx, ops.KeepSecrets{Secrets: []ops.Secret{{Resource: seedOf, Parameter: seedName, Value: seed}}})
	}
	if err != nil {
		return out, err
	}
	have, err = store.Get(seedOf, seedName) // another node may have been quicker
	out.Seed = have.Value
	return out, err
}

// ownPasswords reads the file of passwords that its operator has already.
func (dep *Deployer) ownPasswords(c *blueprint.Cloud) (map[string]string, error) {
	text, err := dep.Input(c.Own)
	if err != nil {
		return nil, err
	}
	if info, err := os.Stat(c.Own); err != nil || info.Mode()&0o077 != 0 {
		return nil, face.Failf(face.Unsafe, "%s: the password file is accessible to group or others\n  remedy: chmod 600 %s", c.Own, c.Own)
	}
	own, problems := c.Passwords(text, c.Own)
	for _, p := range problems {
		dep.Errorf("%s\n", FormatProblem(p))
	}
	if conf.Failed(problems) {
		return nil, face.Failf(face.BadData, "%s: invalid password file; nothing was changed", c.Own)
	}
	return own, nil
}
