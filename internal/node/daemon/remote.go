package daemon

import (
	"context"
	"os"
	"time"

	"mainstay/conf"
	"mainstay/internal/adapter/remote"
	"mainstay/internal/adapter/runner"
	"mainstay/internal/host"
)

// sharing is how long remote nodes may take to store a new key until the members change over
// without them.
const sharing = 10 * time.Second

// shareKeys gives this member's remote nodes the keys that it has now. A new one is waited
// for: while this member does not use it, the old one is kept everywhere.
func (c *Cluster) shareKeys(wait bool) {
	if c.links == nil {
		return
	}
	ctx, end := context.WithTimeout(context.Background(), sharing)
	defer end()
	if !wait {
		end()
	}
	if without := c.links.ShareKeys(ctx); wait && len(without) > 0 {
		c.config.Log.Error("remote nodes did not receive the new authentication key; copy it to them, or they will be unable to reconnect", "nodes", without)
	}
}

// remotes makes the connections of a real machine. Keys are read for each link, since a
// running cluster can change them.
func remotes(cfg Config, c *conf.Config, h host.Host) *remote.Links {
	return &remote.Links{Log: cfg.Log, Hosts: cfg.HostCache, Tell: func(x any) { h.Inject(x) }, Keys: func() ([][]byte, error) { return readKeys(cfg, c) }}
}

// inside is what the containers of bundles are given. A cluster whose key stands in its
// configuration has none to give.
func inside(cfg Config, c *conf.Config) runner.Inside {
	program, err := os.Executable()
	key := keyPath(cfg, c)
	if err != nil || key == "" {
		return runner.Inside{}
	}
	return runner.Inside{Program: program, Key: key}
}
