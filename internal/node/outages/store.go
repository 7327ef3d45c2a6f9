package outages

import (
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"mainstay/availability"
	"mainstay/internal/node/linefile"
	"mainstay/internal/node/workqueue"
)

const (
	logFile        = "availability.json"
	checkpointFile = "availability.checkpoint"
	// checkpointStep is the least progress, in milliseconds, that is worth a write.
	checkpointStep = int64(availability.SampleInterval/time.Millisecond) / 2
)

// store writes the log when a resource's state has changed, and otherwise only a checkpoint.
type store struct {
	dir   string
	log   *slog.Logger
	queue *workqueue.Queue

	revision   int
	checkpoint availability.Checkpoint

	mu      sync.Mutex
	waiting map[string][]byte // the newest content of each file, so that a hung disk piles nothing up
	failed  bool              // the last write of the log
}

func (s *store) load() *availability.Recorder {
	return availability.Restore(readFile[availability.Saved](s, logFile), readFile[availability.Checkpoint](s, checkpointFile))
}

// readFile returns the zero value for a file that is missing or unusable.
func readFile[T any](s *store, name string) T {
	var value, zero T
	text, err := os.ReadFile(filepath.Join(s.dir, name))
	if err == nil {
		err = json.Unmarshal(text, &value)
	}
	if err == nil {
		return value
	}
	if !errors.Is(err, fs.ErrNotExist) {
		s.log.Warn("ignoring a corrupt state file", "file", name, "error", err)
	}
	return zero
}

func (s *store) isStale(r *availability.Recorder) bool {
	return r.Revision() != s.revision || s.checkpoint.At != 0 && r.Last()-s.checkpoint.Until >= checkpointStep
}

func (s *store) save(r *availability.Recorder) {
	s.mu.Lock()
	failed := s.failed
	s.mu.Unlock()
	if r.Revision() != s.revision || failed {
		saved := r.Save()
		s.revision, s.checkpoint = r.Revision(), availability.Checkpoint{At: saved.At, Until: saved.At}
		s.write(logFile, saved)
	} else if s.checkpoint.At != 0 {
		s.checkpoint.Until = r.Last()
		s.write(checkpointFile, s.checkpoint)
	}
}

func (s *store) write(name string, value any) {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err) // strings and integers
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.waiting == nil {
		s.waiting = map[string][]byte{}
	}
	if s.waiting[name] == nil {
		s.queue.Add(func() { s.flush(name) })
	}
	s.waiting[name] = text
}

func (s *store) flush(name string) {
	s.mu.Lock()
	text := s.waiting[name]
	delete(s.waiting, name)
	s.mu.Unlock()
	err := linefile.Write(filepath.Join(s.dir, name), text, true)
	if err != nil {
		s.log.Warn("cannot write the availability record", "file", name, "error", err)
	}
	if name == logFile {
		s.mu.Lock()
		s.failed = err != nil
		s.mu.Unlock()
	}
}
