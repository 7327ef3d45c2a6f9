package openstack

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"mainstay/blueprint"
	"mainstay/conf"
	"mainstay/internal/adapter/cloudkeys"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/api/failure"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/text/textfile"
	"mainstay/internal/workflow"
	"mainstay/ops"
)

// openKeys returns the keys of this node, or of the image below root.
func (dep *Deployer) openKeys(root string) cloudkeys.Node {
	n := cloudkeys.Node{Root: root, Secrets: cmp.Or(dep.Getenv("MAINSTAY_SECRETS"), secret.Dir), Now: dep.Now()}
	if root == "" {
		n.Replicate = func(ctx context.Context, q ops.KeepSecrets) error { return dep.Client().Tell(ctx, q) }
	}
	return n
}

func adviseSync(err error) error {
	return failure.Newf(failure.BadConfig, "%v", err).WithRemedy("run \"cibsecret sync\" on another controller node")
}

// loadSeed reads the seed of all passwords. With create, it stores one if the cloud is new.
func (dep *Deployer) loadSeed(ctx context.Context, s *site, o Options, create bool) ([]byte, error) {
	stored, err := s.keys.Seed()
	if err != nil {
		return nil, adviseSync(err)
	}
	seed, err := dep.readSeedFile(o.Seed)
	switch {
	case err != nil:
		return nil, err
	case stored != nil && seed != nil && !bytes.Equal(stored, seed):
		return nil, failure.Newf(failure.Unsafe, "this node already has a seed, which differs from the one in %s", o.Seed).
			WithRemedy("omit --seed to keep the node's passwords; to use another seed, start from a fresh image")
	case stored == nil && seed == nil && s.deployed && s.below == "" && create:
		return nil, failure.Newf(failure.NotConfigured, "the OpenStack passwords were already generated, but are missing on this node").
			WithRemedy("run \"cibsecret sync\" on a node where \"mainstay openstack apply\" has run")
	case !create && stored == nil:
		return seed, nil
	case !create:
		return stored, nil
	}
	if seed == nil {
		if seed = stored; seed == nil {
			seed = []byte(rand.Text() + rand.Text())
		}
		if err := dep.saveSeedFile(o, seed, stored == nil); err != nil {
			return nil, err
		}
	}
	if stored != nil {
		return stored, nil
	}
	if s.below != "" { // the secret store would make these directories private
		if err := os.MkdirAll(s.path("/var/lib"), 0o755); err != nil {
			return nil, failure.Wrap(failure.CannotWrite, err)
		}
	}
	if err := s.keys.SetSeed(ctx, seed); err != nil {
		return nil, err
	}
	return s.keys.Seed() // another node may have been quicker
}

// readSeedFile returns nil if no file is named, or if it does not exist yet.
func (dep *Deployer) readSeedFile(name string) ([]byte, error) {
	if _, err := os.Stat(name); name == "" || errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	text, err := dep.readPrivate(name, "seed")
	if text = bytes.TrimSpace(text); err == nil && len(text) < 32 {
		err = failure.Newf(failure.Invalid, "%s: a seed needs at least 32 characters", name).
			WithRemedy("delete the file to have a seed generated")
	}
	return text, err
}

func (dep *Deployer) saveSeedFile(o Options, seed []byte, generated bool) error {
	if o.Seed == "" {
		if generated && o.Root != "" {
			dep.Warn(fmt.Sprintf("generated a new seed for %s, so its passwords and keys differ from those of other images", o.Root),
				"pass the same --seed FILE for every controller, starting with this one")
		}
		return nil
	}
	if err := hostfs.Save(o.Seed, append(bytes.Clone(seed), '\n'), 0o600); err != nil {
		return failure.Wrap(failure.CannotWrite, err)
	}
	dep.Infof("wrote the seed to %s", o.Seed)
	return nil
}

// readPrivate reads a file that only its owner may access.
func (dep *Deployer) readPrivate(name, what string) ([]byte, error) {
	_, sent := dep.inputs[name]
	text, err := dep.readInput(name)
	if err != nil || sent {
		return text, err
	}
	if info, err := os.Stat(name); err != nil || info.Mode()&0o077 != 0 {
		return nil, failure.Newf(failure.Unsafe, "%s: the %s file is accessible to group or others", name, what).
			WithRemedy("chmod 600 %s", name)
	}
	return text, nil
}

// ownPasswords reads the file of passwords that its operator has already.
func (dep *Deployer) ownPasswords(c *blueprint.Cloud) (map[string]string, error) {
	text, err := dep.readPrivate(c.Own, "password")
	if err != nil {
		return nil, err
	}
	own, problems := c.Passwords(text, c.Own)
	for _, p := range problems {
		dep.Progress(ProblemEvent(p))
	}
	if conf.Failed(problems) {
		return nil, failure.Newf(failure.Invalid, "%s: invalid password file; nothing was changed", c.Own)
	}
	return own, nil
}

// resolveSettings completes the description with the cloud's defaults and the operator's certificate.
func (dep *Deployer) resolveSettings(s *site, o Options) error {
	if err := dep.resolveInternalTLS(s, o); err != nil {
		return err
	}
	stored, err := s.keys.Settings()
	if err != nil {
		return adviseSync(err)
	}
	s.previous = stored
	defaults := stored.Defaults
	if !s.deployed {
		defaults = s.cloud.NewDefaults()
	}
	s.settings = cloudkeys.Settings{Defaults: s.cloud.ApplyDefaults(defaults), Generation: stored.Generation}
	implicit := s.cloud.ReplyQueues == ""
	s.settings.ReplyQueues = s.cloud.ChooseReplyQueues(s.deployed, stored.ReplyQueues)
	if implicit && s.below != "" && !s.deployed && s.settings.ReplyQueues == blueprint.QuorumQueues {
		dep.Warn("this image gets quorum queues for replies, which do not work beside classic ones", "set reply_queues in the description: to quorum for a new cloud, and otherwise to the type that the cloud uses")
	}
	s.settings.Names = s.cloud.CertificateNames()
	if len(s.cloud.Certificate) == 0 {
		return nil
	}
	names := strings.Join(s.cloud.Certificate, ", ")
	var text []byte
	for _, name := range s.cloud.Certificate {
		part, err := dep.readInput(name)
		if errors.Is(err, fs.ErrNotExist) && stored.Certificate != "" {
			if !dep.remote {
				dep.Warnf("%s does not exist on this node; keeping the certificate that the cluster has", name)
			}
			s.settings.Certificate = stored.Certificate
			return nil
		}
		if binary := (*textfile.Error)(nil); errors.As(err, &binary) {
			return failure.Newf(failure.Invalid, "%s is not in PEM format", name).
				WithRemedy("convert it, for example with \"openssl x509 -inform der\" or \"openssl pkcs12 -nodes\"")
		}
		if err != nil {
			return err
		}
		text = append(append(text, part...), '\n')
	}
	if s.settings.Certificate, err = cloudkeys.ParseCertificate(text, s.cloud.PublicHost(), dep.Now()); err != nil {
		return failure.Newf(failure.Invalid, "%s: %v", names, err).
			WithRemedy("list PEM files with a valid certificate for %s, its chain and its key", s.cloud.PublicHost())
	}
	if issuer := cloudkeys.FindMissingIssuer(s.settings.Certificate, dep.Now()); issuer != "" && !dep.remote {
		dep.Progress(workflow.Event{Level: workflow.Warning, Subject: names, Text: fmt.Sprintf("the certificate of the issuer %q is missing, so clients may reject the connection", issuer),
			Remedy: "add the file with the chain to the key \"certificate\""})
	}
	if cloudkeys.IsOlder(s.settings.Certificate, stored.Certificate) && !o.Force {
		return failure.Newf(failure.Unsafe, "%s: the certificate is older than the one in use", names).
			WithRemedy("copy the current certificate to this node, or use --force to install this one")
	}
	return nil
}
