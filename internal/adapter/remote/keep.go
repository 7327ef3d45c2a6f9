package remote

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"mainstay/journal"
	"mainstay/lrm"
)

// A remote node's process may end at any moment, and the next one goes on as if nothing had
// happened: what it was told counts as heard, and what it has to tell leaves, only when
// both are in a file. It is good until the machine boots, or the container starts anew: the
// services end then, too.

// Records is where that is kept.
type Records interface {
	// Load returns nil if nothing is stored.
	Load() ([]byte, error)
	// Store leaves nothing behind if it fails: old records would be worse than none.
	Store([]byte) error
}

// File keeps records under a name. They need not survive a power cut, so no disk is waited for.
type File string

// Load implements Records.
func (f File) Load() ([]byte, error) {
	text, err := os.ReadFile(string(f))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return text, err
}

// Store implements Records.
func (f File) Store(text []byte) error {
	name := string(f)
	err := os.WriteFile(name+".new", text, 0o600)
	if err == nil {
		err = os.Rename(name+".new", name)
	}
	if err != nil {
		_ = os.Remove(name) // there may be none
	}
	return err
}

// kept is the content of that file.
type kept struct {
	Boot    string // in which it was written
	Node    string // what the cluster calls this one
	ID      string // of the session
	Term    uint64
	Drains  bool
	Session saved
	LRM     lrm.Kept
	Journal journal.State `json:",omitempty"`
	// Released says that the members do not count on the watchdog.
	Released   bool       `json:",omitempty"`
	Attached   bool       `json:",omitempty"`
	Unverified unverified `json:",omitempty"`
}

// keep stores what the loop did since the last time. Only then do news leave, and agents start.
func (s *Server) keep() {
	for s.changed {
		s.changed = false
		s.session.add(s.news...)
		s.news = nil
		s.store()
		s.session.release(s.done)
		starts := s.starts
		s.starts = nil
		for _, x := range starts {
			s.start(x)
		}
	}
}

func (s *Server) store() {
	k := kept{Boot: s.cfg.Boot, Journal: s.history, Released: s.released, Attached: s.attached, Unverified: s.unverified}
	if s.lrm != nil {
		s.lrm.TakeChanged() // the whole state is stored each time
		k.Node, k.ID, k.Term, k.Drains, k.Session, k.LRM = s.name, s.id, s.term, s.drains, s.session.save(s.done), s.lrm.Keep()
	}
	text, err := json.Marshal(k)
	if err == nil {
		err = s.cfg.Records.Store(text)
	}
	if err != nil {
		s.cfg.Log.Error("cannot save state; it will be lost if this process restarts", "error", err)
	}
}

// resume takes up what the process before this one kept. Queued operations wait for the member
// that ordered them.
func (s *Server) resume() error {
	text, err := s.cfg.Records.Load()
	if text == nil && err == nil && s.cfg.Restarted {
		return errors.New("the state saved by the previous process is missing")
	} else if text == nil && err == nil {
		return nil
	}
	var k kept
	if err == nil {
		err = json.Unmarshal(text, &k)
	}
	if err != nil {
		return fmt.Errorf("read the state saved by the previous process: %w", err)
	}
	if k.Boot != s.cfg.Boot && s.cfg.Restarted {
		return errors.New("the state saved by the previous process belongs to another boot")
	} else if k.Boot != s.cfg.Boot {
		return nil // nothing of that time is left
	}
	if s.history = cmp.Or(k.Journal, journal.Complete); k.Node == "" {
		return nil // no member had connected
	}
	s.called(k.Node)
	if s.lrm, err = lrm.Resume(s.executor(), s.cfg.Host.Now(), k.LRM); err != nil {
		return err
	}
	s.session, s.id, s.term, s.done = k.Session.restore(), k.ID, k.Term, k.Session.Heard
	s.begun, s.left, s.drains, s.released = k.LRM.Waiting(), s.cfg.Host.Now(), k.Drains, k.Released
	s.attached, s.unverified = k.Attached && s.cfg.Watchdog, k.Unverified
	s.cfg.Log.Info("resumed from the state saved by the previous process", "event", "resumed", "node", k.Node, "begun", len(s.begun))
	return nil
}

// again queues the previous process's waiting operations if the member that ordered them is back.
// Another member knows nothing of them, and gets the history instead.
func (s *Server) again(known bool) {
	for _, o := range s.begun {
		if known && o.Key != "" {
			s.step(o)
		}
	}
	s.begun = nil
}
