package daemon

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"mainstay/internal/adapter/remote"
	"mainstay/replica"
)

// unstoredPath is outside the directory of notes for the same reason as absencePath.
func (n noteFiles) unstoredPath() string { return filepath.Join(filepath.Dir(n.dir), "unstored.json") }

// Unstored implements node.Notes.
func (n noteFiles) Unstored() (u replica.Unstored) {
	text, err := os.ReadFile(n.unstoredPath())
	if err == nil {
		err = json.Unmarshal(text, &u)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		n.log.Warn("cannot read the changes that the previous daemon could not store; using the saved CIB",
			"file", n.unstoredPath(), "error", err)
		return replica.Unstored{}
	}
	return u
}

// SaveUnstored implements node.Notes.
func (n noteFiles) SaveUnstored(u replica.Unstored) {
	if err := n.writeUnstored(u); err != nil {
		n.log.Warn("cannot keep unstored changes for a daemon restart; free up space in the run directory",
			"file", n.unstoredPath(), "error", err)
	}
}

func (n noteFiles) writeUnstored(u replica.Unstored) error {
	if u.File == nil && len(u.Proofs) == 0 {
		return os.RemoveAll(n.unstoredPath())
	}
	text, err := json.Marshal(u)
	if err != nil {
		return err
	}
	return remote.File(n.unstoredPath()).Store(text)
}
