package loops

import (
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/internal/pure/fenceloop"
	"mainstay/replica"
)

// writeTimeout ends the attempts to store a change, which would be outdated by then.
const writeTimeout = 10 * time.Minute

// store holds the records in the CIB, and the changes that have not reached it. Only the DC writes
// them, but every member keeps them, because the DC may be the node that was fenced.
type store struct {
	records []fenceloop.Record
	pending []write
	changed bool // since the last flush
}

type write struct {
	old, new fenceloop.Record
	deadline time.Duration
}

// load reads the CIB. Any change of a record ends its write, because the members' clocks differ.
func (s *store) load(root *cib.Elem) {
	s.records = fenceloop.List(root)
	s.pending = slices.DeleteFunc(s.pending, func(w write) bool { return fenceloop.Find(s.records, w.old.Key) != w.old })
}

func (s *store) get(key fenceloop.Key) fenceloop.Record {
	for _, w := range s.pending {
		if w.new.Key == key {
			return w.new
		}
	}
	return fenceloop.Find(s.records, key)
}

// listKeys may list a key twice.
func (s *store) listKeys() (keys []fenceloop.Key) {
	for _, r := range s.records {
		keys = append(keys, r.Key)
	}
	for _, w := range s.pending {
		keys = append(keys, w.new.Key)
	}
	return keys
}

func (s *store) put(now time.Duration, r fenceloop.Record) {
	s.pending = slices.DeleteFunc(s.pending, func(w write) bool { return w.new.Key == r.Key })
	if old := fenceloop.Find(s.records, r.Key); old != r {
		s.pending, s.changed = append(s.pending, write{old, r, now + writeTimeout}), true
	}
}

func (s *store) flush(f cluster.Facts) effect.List {
	s.pending, s.changed = slices.DeleteFunc(s.pending, func(w write) bool { return f.Now > w.deadline }), false
	var edits []cib.Edit
	for _, w := range s.pending {
		edits = append(edits, w.new.Edits(f.CIB)...)
	}
	if len(edits) == 0 || !f.IsDC() {
		return nil
	}
	return effect.List{effect.Submit{Update: replica.Update{Edits: replica.WireEdits(edits), Client: "coordinator"}}}
}
