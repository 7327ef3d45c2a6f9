package daemon

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/google/renameio/v2"

	"mainstay/internal/host"
	"mainstay/internal/node"
)

// booted is the file of the run directory that tells boots of the machine apart: it
// lasts as long as the machine runs.
const booted = "booted"

// bootOf names this boot of the machine; it tells whether an earlier daemon ran in it.
func bootOf(runDir string, r host.Rand) (string, bool) {
	if old, err := os.ReadFile(filepath.Join(runDir, booted)); err == nil {
		return string(old), true
	}
	return node.NewUUID(r), false
}

// markBoot says to later daemons of this boot that one ran. One that could not start
// must not say so: what the cluster remembers of the machine is of an earlier boot.
func markBoot(runDir, boot string) {
	// Without the mark a restarted daemon only forgets its node's attributes.
	_ = renameio.WriteFile(filepath.Join(runDir, booted), []byte(boot), 0o644)
}

// unmarkBoot has the next daemon take the machine for one that has just booted.
func unmarkBoot(cfg Config) {
	if err := os.Remove(filepath.Join(cfg.RunDir, booted)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		cfg.Log.Error("cannot record that this node left the cluster; restart it only while the other nodes are online", "error", err)
	}
}
