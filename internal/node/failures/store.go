// Package failures records the evidence of failed operations, and replicates it to all members.
//
// The evidence can contain anything that a service logs, so it stays out of the CIB. It is sent at
// once rather than on request, because the node of a failed stop is about to be fenced. No decision
// depends on it, and no recovery waits for it.
package failures

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"mainstay/engine"
	"mainstay/internal/node/bus"
	"mainstay/internal/node/platform"
	"mainstay/internal/node/workqueue"
	"mainstay/internal/text/redact"
	"mainstay/member"
	"mainstay/ops"
)

const (
	topicName = "failures"

	maxRecords  = 200
	maxPerPlace = 5 // of one resource on one node, so that a crash loop displaces nothing else
	// resendInterval paces the records for a member that has missed them.
	resendInterval = 50 * time.Millisecond
	// journalWait is how long after a failure a reader waits for its journal lines.
	journalWait = 3 * time.Second
)

// Store is this member's copy of the records.
type Store struct {
	bus   *bus.Bus
	dir   string
	topic *bus.Topic[message]

	outgoing, disk workqueue.Queue

	mu        sync.Mutex
	entries   []entry // newest first
	arrivals  bus.Arrivals
	requested map[string]bool // in this membership
}

type entry struct {
	ops.FailureRecord
	id       string
	received time.Time // zero if it was read from disk
}

// message has a record, the IDs that its sender has, or those that it wants from one member.
type message struct {
	Record *ops.FailureRecord `json:"record,omitempty"`
	Have   []string           `json:"have,omitempty"`
	Want   []string           `json:"want,omitempty"`
	From   member.NodeID      `json:"from,omitempty"`
}

// Open returns a Store with the records that earlier daemons left in a directory.
func Open(b *bus.Bus, dir string) *Store {
	s := &Store{bus: b, dir: dir, requested: map[string]bool{}}
	s.topic = bus.Open(b, topicName, s.handle)
	b.Follow(s.offer)
	names, err := b.ListFiles(dir)
	if err != nil {
		b.Log.Warn("cannot read the evidence of earlier failures", "directory", dir, "error", err)
	}
	for _, name := range names {
		var f ops.FailureRecord
		if text, err := b.ReadFile(filepath.Join(dir, name)); err == nil && json.Unmarshal(text, &f) == nil {
			s.add(entry{FailureRecord: f, id: identify(f)})
		}
		if name != identify(f) { // damaged by a power failure
			s.removeFile(name)
		}
	}
	return s
}

func identify(f ops.FailureRecord) string {
	sum := sha256.Sum256(fmt.Appendln(nil, f.Node, f.Key(), f.At.UnixNano()))
	return fmt.Sprintf("%x", sum[:8])
}

// Publish sends a record of this node or of a remote node to all members. It does not block.
func (s *Store) Publish(node string, f ops.FailureRecord) {
	s.outgoing.TryAdd(func() { s.publish(node, f) })
}

// publish redacts the passwords of other resources, which may have left the CIB when the record is read.
func (s *Store) publish(node string, f ops.FailureRecord) {
	var secrets redact.Redactor
	secrets.Learn(s.bus.State().CIB)
	f = limit(f.MapText(secrets.Text))
	f.Node = node
	s.mu.Lock()
	defer s.mu.Unlock()
	s.store(f) // a membership change can lose the message
	s.topic.Send(message{Record: &f})
}

func (s *Store) find(id string) int {
	return slices.IndexFunc(s.entries, func(e entry) bool { return e.id == id })
}

func (s *Store) offer(state engine.State) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.arrivals.Observe(state) {
		return
	}
	clear(s.requested)
	var m message
	for _, e := range s.entries {
		m.Have = append(m.Have, e.id)
	}
	if m.Have != nil {
		s.topic.Send(m)
	}
}

func (s *Store) handle(from member.NodeID, m message) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if m.Record != nil {
		s.store(*m.Record)
	}
	var want []string
	for _, id := range m.Have {
		if at := s.find(id); from != s.bus.Self && !s.requested[id] && (at < 0 || s.entries[at].Pending) {
			want, s.requested[id] = append(want, id), true
		}
	}
	if want != nil {
		s.topic.Send(message{Want: want, From: from})
	}
	for i, id := range m.Want {
		if at := s.find(id); at >= 0 && m.From == s.bus.Self {
			f := s.entries[at].FailureRecord
			s.bus.AfterFunc(time.Duration(i)*resendInterval, func() { s.topic.Send(message{Record: &f}) })
		}
	}
}

func (s *Store) store(f ops.FailureRecord) {
	id := identify(f)
	if !s.add(entry{f, id, s.bus.Now()}) {
		return
	}
	s.disk.TryAdd(func() { // while the disk hangs, the record is in memory and on the other members
		if err := s.bus.WriteUnsynced(filepath.Join(s.dir, id), bus.Encode(f)); err != nil {
			s.bus.Log.Warn("cannot store the evidence of a failure", "directory", s.dir, "error", err)
		}
	})
}

// add reports whether an entry is kept as a new one, or completes a pending one.
func (s *Store) add(e entry) bool {
	if at := s.find(e.id); at >= 0 {
		if e.Pending || !s.entries[at].Pending {
			return false
		}
		s.entries[at] = e
		return true
	}
	all := append(s.entries, e)
	slices.SortFunc(all, func(a, b entry) int { return cmp.Or(b.At.Compare(a.At), strings.Compare(a.id, b.id)) })
	s.entries = all[:0]
	counts := map[[2]string]int{}
	for _, x := range all {
		place := [2]string{x.Node, x.Resource}
		if counts[place]++; counts[place] > maxPerPlace || len(s.entries) == maxRecords {
			s.removeFile(x.id)
		} else {
			s.entries = append(s.entries, x)
		}
	}
	return s.find(e.id) >= 0
}

func (s *Store) removeFile(name string) {
	s.disk.TryAdd(func() { _ = s.bus.RemoveFile(filepath.Join(s.dir, name)) }) // the next daemon tries again
}

// List returns all records, newest first. It waits briefly for the journal of a unit that has just failed.
func (s *Store) List(ctx context.Context) []ops.FailureRecord {
	for asked := s.bus.Now(); ; {
		list, waiting := []ops.FailureRecord{}, false
		s.mu.Lock()
		for _, e := range s.entries {
			list = append(list, e.FailureRecord)
			waiting = waiting || e.Pending && !e.received.After(asked) && s.bus.Now().Sub(e.received) < journalWait
		}
		s.mu.Unlock()
		if !waiting || !platform.Sleep(ctx, s.bus, journalWait/50, nil) {
			return list
		}
	}
}
