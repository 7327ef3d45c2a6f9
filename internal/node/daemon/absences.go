package daemon

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/internal/adapter/remote"
	"mainstay/internal/pure/evidence"
)

// absenceFile is the stored form of evidence.Absences.
type absenceFile struct {
	evidence.Absences
	// HandedOverAt is the monotonic time at which an upgrade took them from a daemon that stores none.
	HandedOverAt time.Duration `json:",omitempty"`
}

// handoverLifetime keeps the file of an upgrade that was killed from being used later.
const handoverLifetime = time.Minute

// absencePath is outside the directory of notes, in which an upgrade takes every write for an operation.
func (n noteFiles) absencePath() string { return filepath.Join(filepath.Dir(n.dir), "absent.json") }

// Absences implements node.Notes.
func (n noteFiles) Absences() evidence.Absences {
	var f absenceFile
	text, err := os.ReadFile(n.absencePath())
	if err == nil {
		err = json.Unmarshal(text, &f)
	}
	if slices.ContainsFunc(f.States, func(e *cib.Elem) bool { return e.Name() != "node_state" }) {
		err = errors.New("an entry is not a node_state")
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		n.log.Warn("cannot read the saved state of absent nodes; they may be fenced",
			"file", n.absencePath(), "error", err)
	}
	isHandover := f.HandedOverAt != 0 && readMonotonicClock()-f.HandedOverAt < handoverLifetime
	if err != nil || !isHandover && !n.daemonStoresAbsences() {
		return evidence.Absences{}
	}
	return f.Absences
}

// daemonStoresAbsences reports whether the last daemon kept the file up to date. An older release
// ignores it, but rewrites the file of attributes.
func (n noteFiles) daemonStoresAbsences() bool {
	var f attributeFile
	text, err := os.ReadFile(n.attributePath())
	return err == nil && json.Unmarshal(text, &f) == nil && f.StoresAbsences
}

// SaveAbsences implements node.Notes. A file that cannot be updated is deleted, because the next
// daemon would believe it.
func (n noteFiles) SaveAbsences(a evidence.Absences) {
	if err := n.writeAbsences(absenceFile{Absences: a}); err != nil {
		n.log.Warn("cannot save the state of absent nodes; a restarted daemon may fence them",
			"error", errors.Join(err, os.RemoveAll(n.absencePath())))
	}
}

func (n noteFiles) writeAbsences(f absenceFile) error {
	text, err := json.Marshal(f)
	if err != nil {
		return err
	}
	return remote.File(n.absencePath()).Store(text)
}

// StoresAbsences reports whether the daemon with a run directory leaves the state of absent nodes to
// its successor. Release 0.1.0 and earlier builds do not.
func StoresAbsences(runDir string) bool { return notesIn(runDir).daemonStoresAbsences() }

// HandOverAbsences stores that state for such a daemon, which is about to be killed.
func HandOverAbsences(runDir string, a evidence.Absences) (undo func(), err error) {
	n := notesIn(runDir)
	return func() { _ = os.Remove(n.absencePath()) }, n.writeAbsences(absenceFile{a, readMonotonicClock()})
}

func notesIn(runDir string) noteFiles { return noteFiles{dir: filepath.Join(runDir, "running")} }
