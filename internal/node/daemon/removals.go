package daemon

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"mainstay/internal/adapter/wire"
	"mainstay/internal/api/failure"
	"mainstay/internal/host/hostfs"
)

// Files in the state directory.
const (
	removedNodesName = "removed-nodes"
	// retiredName identifies the configuration file with which this node learned of its removal.
	retiredName = "retired"
)

// removalFiles implements node.Removals.
type removalFiles struct {
	cfg   Config
	queue func(work func())
	stamp string // of the configuration file at the start
	nodes []wire.Peer
}

func openRemovals(cfg Config, queue func(work func())) *removalFiles {
	r := &removalFiles{cfg: cfg, queue: queue, stamp: stampConfigFile(cfg)}
	text, err := os.ReadFile(filepath.Join(cfg.StateDir, removedNodesName))
	if err == nil {
		err = json.Unmarshal(text, &r.nodes)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		cfg.Log.Warn("cannot read the list of removed nodes; this node will not tell them to shut down", "error", err)
	}
	return r
}

// List implements node.Removals.
func (r *removalFiles) List() []wire.Peer { return r.nodes }

// Save implements node.Removals.
func (r *removalFiles) Save(nodes []wire.Peer) {
	r.nodes = nodes
	text, _ := json.Marshal(nodes) // numbers and strings cannot fail
	r.write(removedNodesName, text)
}

// Retire implements node.Removals.
func (r *removalFiles) Retire() { r.write(retiredName, []byte(r.stamp)) }

func (r *removalFiles) write(name string, text []byte) {
	r.queue(func() {
		if err := hostfs.WriteFile(filepath.Join(r.cfg.StateDir, name), text, 0o600); err != nil {
			r.cfg.Log.Warn("cannot record the removal of a node; disable its mainstay.service", "error", err)
		}
	})
}

// stampConfigFile uses the time, because a node that joins again may receive the same text.
func stampConfigFile(cfg Config) string {
	info, err := os.Stat(cfg.configPath())
	if err != nil {
		return "unknown"
	}
	return fmt.Sprintln(info.ModTime().UnixNano(), info.Size())
}

// CheckNotRetired fails on a removed node, until it has received another configuration file.
func CheckNotRetired(cfg Config) error {
	path := filepath.Join(cfg.StateDir, retiredName)
	if stamp, err := os.ReadFile(path); err != nil || string(stamp) != stampConfigFile(cfg) {
		return nil
	}
	return failure.Newf(failure.NotConfigured, "this node was removed from its cluster").
		WithRemedy("run \"systemctl disable mainstay\", or return with \"mainstay join --force TOKEN\"; "+
			"if it is in the cluster's nodelist again, delete %s", path)
}
