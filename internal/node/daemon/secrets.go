package daemon

import (
	"cmp"
	"context"
	"regexp"
	"sync"

	"mainstay/engine"
	"mainstay/internal/adapter/secret"
	"mainstay/ops"
)

// cipher finds in a corosync.conf that an installed Corosync encrypts its messages;
// unless told so, it does not.
var cipher = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(?m)^\s*(crypto_cipher:\s*aes|secauth:\s*(on|yes))`)
})

// private tells whether nobody but the members can read their messages.
func (f *configFile) private() bool {
	if engine.OnCorosync(f.conf) {
		return cipher().Match(f.text)
	}
	return f.newest() != nil
}

// keepSecrets has all members keep secrets; an empty list stands for all that this node has.
func (c *Cluster) keepSecrets(ctx context.Context, list []ops.Secret) error {
	if !c.file.Load().private() {
		return &ops.Problem{Kind: ops.Failed, Msg: "cannot distribute secrets: cluster traffic is not encrypted",
			Remedy: "set totem.crypto_cipher in the configuration file, or run the command with --local on each node"}
	}
	return c.secrets.Store(ctx, list)
}

func (c Config) secretStore() secret.Store { return secret.Store{Dir: cmp.Or(c.SecretDir, secret.Dir)} }
