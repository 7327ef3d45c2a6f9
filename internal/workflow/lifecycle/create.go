package lifecycle

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"

	"mainstay/conf"
	"mainstay/engine"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/face"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/node/daemon"
	"mainstay/internal/workflow/provision"
	"mainstay/ops"
)

// nodeFiles is what Create sends to each node, on the standard input of "mainstay cluster receive".
type nodeFiles struct {
	Node   string
	Config string
	Key    []byte
	Force  bool // replace an existing configuration
	DryRun bool
}

// Create writes a new cluster's configuration file and a new key on all of its nodes, and starts
// nothing. self is the name of this host. No node is changed unless all of them accept the files.
func (c *Controller) Create(ctx context.Context, self string, config []byte, force bool) error {
	cfg, problems := conf.Parse(config, "the new configuration")
	if conf.Failed(problems) {
		return face.Failf(face.BadConfig, "the configuration would be invalid: %v", problems)
	}
	var nodes []ops.Node
	for _, n := range cfg.Nodes {
		nodes = append(nodes, ops.Node{Name: n.Name, Addrs: n.Addrs})
	}
	for _, key := range [][]byte{nil, setup.NewKey()} { // a dry run, then the real one
		var errs []error
		for _, n := range nodes {
			files := nodeFiles{Node: n.Name, Config: string(config), Key: key, Force: force, DryRun: key == nil}
			errs = append(errs, c.sendFiles(ctx, n, n.Name == self, files))
		}
		if err := failure("set up", errs...); err != nil {
			if key == nil {
				return fmt.Errorf("%w\nno node was changed", err)
			}
			return fmt.Errorf("%w\nthe other nodes were configured; repeat the command with --force", err)
		}
	}
	return nil
}

func (c *Controller) sendFiles(ctx context.Context, n ops.Node, local bool, files nodeFiles) error {
	if local {
		if err := c.installFiles(ctx, files); err != nil {
			return fmt.Errorf("%s: %s", n.Name, face.Describe(err))
		}
		return nil
	}
	input, err := json.Marshal(files)
	if err != nil {
		return fmt.Errorf("encode the files for %s: %w", n.Name, err)
	}
	out, err := c.runOn(ctx, n, 0, string(input), face.Program, "cluster", "receive")
	c.Printf("%s", out)
	return err
}

// Receive installs the files that Create sent from another node.
func (c *Controller) Receive(ctx context.Context, from io.Reader) error {
	var files nodeFiles
	if err := json.NewDecoder(from).Decode(&files); err != nil {
		return face.Failf(face.BadData, "invalid input: %v; this command is used by \"mainstay pcs cluster setup\"", err)
	}
	return c.installFiles(ctx, files)
}

func (c *Controller) installFiles(ctx context.Context, files nodeFiles) error {
	cfg, problems := conf.Parse([]byte(files.Config), "the new configuration")
	if conf.Failed(problems) || !files.DryRun && len(files.Key) == 0 {
		return face.Failf(face.BadConfig, "the configuration is invalid or has no key: %v", problems)
	}
	self, err := daemon.FindSelf(cfg, c.Getenv("MAINSTAY_NAME"))
	if err != nil {
		return face.Failf(face.NoHost, "%v", err)
	}
	o := c.localOptions()
	switch o.Force = files.Force; {
	case self.Name != files.Node:
		return face.Failf(face.NoHost, "this host would join as %s, not as %s\n  remedy: check the node names and addresses", self.Name, files.Node)
	case !c.isDaemonGone(ctx):
		return face.Failf(face.Exists, "a node daemon is running\n  remedy: stop the existing cluster with \"mainstay cluster stop --all\"")
	case !o.Force && (hostfs.Exists(o.ConfigFile()) || hostfs.Exists(o.KeyFile())):
		return face.Failf(face.Exists, "%s already has a cluster configuration\n  remedy: use --force to overwrite it", filepath.Dir(o.ConfigFile()))
	case files.DryRun:
		return nil
	}
	if saved := filepath.Join(o.State, engine.CIBFile); hostfs.Exists(saved) {
		c.Printf("%s: keeping the resource configuration in %s; to start without it, empty that directory first\n", files.Node, saved)
	}
	return provision.New(c.Session).WriteFiles(o, files.Config, files.Key)
}
