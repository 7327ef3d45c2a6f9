package confsync

import (
	"encoding/json"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"time"
)

const (
	// lineageFile is in the state directory. It is optional.
	lineageFile = "config-lineage.json"
	// spareFile is next to the configuration file while the state directory cannot be written.
	spareFile = "." + lineageFile

	retryInterval = 10 * time.Second
)

// lineageStore keeps the saved lineage in step with the file on disk. If they differed, the next daemon
// would take the file for a local edit, and neither pass it on nor replace it.
type lineageStore struct {
	Config
	latest *lineage // belongs to the queue
}

// load returns nil if there is no lineage.
func (s *lineageStore) load() (l lineage, isSpare bool) {
	l = s.read(filepath.Join(s.StateDir, lineageFile))
	spare := s.read(filepath.Join(s.ConfigDir(), spareFile))
	if len(spare) > 0 && (len(l) == 0 || spare.head().Number > l.head().Number) {
		return spare, true
	}
	return l, false
}

func (s *lineageStore) read(path string) (l lineage) {
	saved, err := s.Bus.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(saved, &l)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		s.Log.Warn("cannot read the history of the configuration file; ignoring it", "file", path, "error", err)
		return nil
	}
	return l
}

// save does not block.
func (s *lineageStore) save(l lineage) {
	s.Queue(func() {
		s.latest = &l
		if err := s.writeOrRetry(&l); err != nil {
			s.Log.Warn("cannot save the history of the configuration file", "error", err)
		}
	})
}

func (s *lineageStore) writeOrRetry(l *lineage) error {
	if l != s.latest || s.isFileBehind(*l) {
		return nil
	}
	err := s.write(*l)
	if err != nil {
		retry := func() { _ = s.writeOrRetry(l) } // the first failure was logged
		s.Bus.AfterFunc(retryInterval, func() { s.Queue(retry) })
	}
	return err
}

// isFileBehind reports whether the disk still has an earlier revision, because the newest could not be written.
func (s *lineageStore) isFileBehind(l lineage) bool {
	text, _, err := s.ReadFile()
	digest := digestOf(text)
	return err == nil && digest != l.head().Digest &&
		slices.ContainsFunc(l, func(r revision) bool { return r.Digest == digest })
}

func (s *lineageStore) write(l lineage) error {
	text, err := json.Marshal(l)
	if err != nil {
		return err
	}
	spare := filepath.Join(s.ConfigDir(), spareFile)
	//wait: the queue runs this on another goroutine
	if err = s.Bus.WriteFile(filepath.Join(s.StateDir, lineageFile), text); err == nil {
		//wait: the queue runs this on another goroutine
		_ = s.Bus.RemoveFile(spare) // there is rarely one, and load ignores an older one
	} else if !s.Passive {
		//wait: the queue runs this on another goroutine
		return s.Bus.WriteFile(spare, text)
	}
	return err
}
