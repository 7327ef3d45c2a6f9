package daemon

import (
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"mainstay/cib"
	"mainstay/internal/adapter/remote"
	"mainstay/journal"
)

// Files in the run directory.
const (
	journalName = "journal"
	// handoverName has the history of a daemon without a journal, which a planned upgrade took from it.
	handoverName = "handover.xml"
	// runsName is the directory with the results of supervised agents.
	runsName = "runs"
)

// journalFile stores the operation journal in the run directory. That is memory, so the loop does not wait.
type journalFile struct {
	runDir   string
	stateDir string
	log      *slog.Logger
	content  []byte // what the file should hold
	broken   bool   // the last write failed
	// upgraded is called after the first write if the previous daemon had no journal. Its files
	// are consumed by then, so even a start that fails later must count.
	upgraded func()
}

func newJournalFile(cfg Config, boot string) *journalFile {
	f := &journalFile{runDir: cfg.RunDir, stateDir: cfg.StateDir, log: cfg.Log}
	if ranWithoutJournal(cfg.RunDir) {
		f.upgraded = func() { markBoot(cfg, boot) }
	}
	return f
}

func (f *journalFile) path() string { return filepath.Join(f.runDir, journalName) }

// Previous implements node.Journal.
func (f *journalFile) Previous() journal.Previous {
	if !ranWithoutJournal(f.runDir) {
		file, err := os.ReadFile(f.path())
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			f.log.Error("cannot read the operation journal", "error", err)
		}
		boot, _ := rememberedBoot(f.stateDir)
		return journal.Previous{File: file, Final: boot == stoppedBoot}
	}
	previous := journal.Previous{Legacy: true}
	text, err := os.ReadFile(filepath.Join(f.runDir, handoverName))
	if err == nil {
		previous.History, err = cib.Parse(text)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		f.log.Warn("cannot read the history of the previous daemon; using the other nodes' records and probes", "error", err)
	}
	return previous
}

// Write implements node.Journal. A journal that cannot be updated is deleted, because the next
// daemon would believe an outdated one. Later writes try to replace it.
func (f *journalFile) Write(w journal.Write) {
	if w.Final {
		if err := rememberBoot(f.stateDir, stoppedBoot); err != nil {
			f.log.Warn("cannot record the clean shutdown; do not delete the run directory before the next boot", "error", err)
		}
	}
	offset := int64(len(f.content))
	f.content = w.Apply(f.content)
	if !w.Replace && !f.broken && f.append(w, offset) == nil {
		return
	}
	err := remote.File(f.path()).Store(f.content)
	if err != nil && !f.broken {
		f.log.Error("cannot write the operation journal; a restarted daemon would depend on the other nodes' records", "error", err)
	}
	if f.broken = err != nil; f.upgraded != nil {
		f.upgraded()
		f.upgraded = nil
	}
}

func (f *journalFile) append(w journal.Write, offset int64) error {
	file, err := os.OpenFile(f.path(), os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	defer file.Close()
	if info, err := file.Stat(); err != nil || info.Size() != offset {
		return errors.New("the file was changed by another program")
	}
	if _, err = file.WriteAt(w.Data, offset); err == nil {
		_, err = file.WriteAt(w.Header, 0)
	}
	return err
}
