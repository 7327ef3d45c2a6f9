package daemon

import (
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"

	"mainstay/engine"
	"mainstay/internal/adapter/remote"
)

// noteFiles has a file for each note in the run directory. That is memory, so the loop does not wait.
type noteFiles struct {
	dir string
	log *slog.Logger
}

// All implements node.Notes.
func (n noteFiles) All() []engine.Running {
	var out []engine.Running
	names, _ := fs.Glob(os.DirFS(n.dir), "*.json") // the pattern is sound
	for _, name := range names {
		var r engine.Running
		path := filepath.Join(n.dir, name)
		text, err := os.ReadFile(path)
		if err == nil {
			err = json.Unmarshal(text, &r)
		}
		if err != nil || n.path(r.Order.Rsc) != path {
			n.log.Warn("ignoring a corrupt state file", "file", path, "error", err)
			continue
		}
		out = append(out, r)
	}
	return out
}

// Set implements node.Notes.
func (n noteFiles) Set(x engine.Note) {
	if err := n.set(x); err != nil {
		n.log.Warn("cannot save resource state for a daemon restart", "resource", x.Rsc, "error", err)
	}
}

func (n noteFiles) set(x engine.Note) error {
	if x.Running == nil {
		return os.RemoveAll(n.path(x.Rsc))
	}
	text, err := json.Marshal(x.Running)
	if err = errors.Join(err, os.MkdirAll(n.dir, 0o700)); err != nil {
		return err
	}
	return remote.File(n.path(x.Rsc)).Store(text)
}

func (n noteFiles) path(rsc string) string { return filepath.Join(n.dir, url.PathEscape(rsc)+".json") }
