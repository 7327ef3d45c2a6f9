package notifier

import (
	"encoding/json"
	"errors"
	"io/fs"
	"path/filepath"
	"sync/atomic"
	"time"

	"mainstay/internal/node/bus"
	"mainstay/internal/pure/incident"
)

const (
	fileName   = "incidents.json"
	writeRetry = time.Minute
)

// store keeps the incidents on disk. Only the newest state waits, so a hung disk piles nothing up.
type store struct {
	bus     *bus.Bus
	dir     string
	unsaved atomic.Pointer[[]incident.Incident] // while it is set, a flush is running or scheduled
}

func (s *store) load() (list []incident.Incident) {
	text, err := s.bus.ReadFile(filepath.Join(s.dir, fileName))
	if err == nil {
		err = json.Unmarshal(text, &list)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // the other members have the same records
		s.bus.Log.Warn("ignoring a corrupt state file", "file", fileName, "error", err)
		return nil
	}
	return list
}

func (s *store) save(list []incident.Incident) {
	if s.unsaved.Swap(&list) == nil {
		s.bus.Go(s.flush)
	}
}

func (s *store) flush() {
	for {
		list := s.unsaved.Load()
		if err := s.bus.WriteFile(filepath.Join(s.dir, fileName), bus.Encode(list)); err != nil {
			s.bus.Log.Warn("cannot save the incidents", "event", "notification", "error", err)
			s.bus.AfterFunc(writeRetry, s.flush)
			return
		}
		if s.unsaved.CompareAndSwap(list, nil) {
			return
		}
	}
}
