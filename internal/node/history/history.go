// Package history replicates the transition history to all cluster nodes and stores it on disk.
package history

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/node/bus"
	"mainstay/internal/node/linefile"
	"mainstay/internal/node/workqueue"
	"mainstay/member"
	"mainstay/ops"
)

// Store is this node's copy of the history. The DC multicasts each finished transition, and a node
// that joins receives those that it missed. Nodes that were members at the time also store the
// input of a transition.
type Store struct {
	file  string
	self  string
	log   *slog.Logger
	topic *bus.Topic[news]
	queue *workqueue.Queue

	mu       sync.Mutex
	list     []ops.Transition // by the time at which they started
	lines    int              // in the file
	told     time.Time        // when the newest transition that was told to others began
	arrivals bus.Arrivals
	leads    bool // this node is the coordinator
	inputs   inputs
}

const (
	// maxTransitions is how many transitions are kept, in memory and on disk.
	maxTransitions = 1000
	// maxShared is how many of them a member that joins gets.
	maxShared = 100
	// maxPerMessage is how many go in one message, which must not grow too large.
	maxPerMessage = 10
	// maxDecisions is how many decisions of one transition are told to others.
	maxDecisions = 200

	topicName = "history"
	fileName  = "history.jsonl"
)

// news is what members tell each other.
type news struct {
	Transitions []ops.Transition `json:",omitempty"`
	Began       []began          `json:",omitempty"`
	// Ask is for those of the newest that the sender does not have; it names what it has.
	Ask  bool     `json:",omitempty"`
	Have []string `json:",omitempty"`
}

// Config is what a Store needs from the daemon.
type Config struct {
	Dir      string // state directory
	Self     string // name of this node
	Log      *slog.Logger
	Bus      *bus.Bus
	Queue    *workqueue.Queue  // for disk writes
	Compute  func(work func()) // runs a pass over the CIB
	Describe func(*engine.Transition) ops.Transition
}

// Open returns the history that earlier daemons stored. If that is unreadable, it logs a warning.
func Open(c Config) *Store {
	h := &Store{file: filepath.Join(c.Dir, fileName), self: c.Self, log: c.Log, queue: c.Queue,
		inputs: inputs{dir: filepath.Join(c.Dir, "seen"), queue: c.Queue, compute: c.Compute}}
	h.topic = bus.Open(c.Bus, topicName, h.handle)
	c.Bus.Follow(func(s engine.State) { h.follow(s, c.Describe, c.Bus.Self) })
	if err := h.load(); err != nil {
		h.log.Warn("cannot read the transition history", "file", h.file, "error", err)
	}
	return h
}

// load reads what an earlier daemon kept. A line that a power cut left half written is
// passed over.
func (h *Store) load() error {
	text, err := os.ReadFile(h.file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	lines := bufio.NewScanner(bytes.NewReader(text))
	lines.Buffer(nil, len(text)+1)
	for lines.Scan() {
		var t ops.Transition
		if h.lines++; json.Unmarshal(lines.Bytes(), &t) == nil {
			h.add(t)
		}
	}
	return err
}

// add puts a transition in its place, and tells whether it was not there.
func (h *Store) add(t ops.Transition) bool {
	at, known := slices.BinarySearchFunc(h.list, t, func(a, b ops.Transition) int {
		return cmp.Or(a.Started.Compare(b.Started), strings.Compare(a.Key, b.Key))
	})
	if known {
		return false
	}
	h.list = slices.Insert(h.list, at, t)
	if more := len(h.list) - maxTransitions; more > 0 {
		h.list = slices.Clone(h.list[more:])
	}
	return true
}

// follow multicasts the transitions that began or ended on this node. After a node joins, the DC
// also requests those that it missed. It runs on the event loop.
func (h *Store) follow(s engine.State, describe func(*engine.Transition) ops.Transition, self member.NodeID) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !s.Synced {
		return
	}
	h.leads = s.Coordinator == self
	out := news{Began: h.inputs.follow(s, describe)}
	for _, t := range s.Transitions {
		if t.Started.After(h.told) && !t.Ended.IsZero() {
			out.Transitions = append(out.Transitions, short(describe(t)))
			h.told = t.Started
		}
	}
	if h.arrivals.Observe(s) && h.leads {
		out.Ask, out.Have = true, h.have()
	}
	if out.Transitions != nil || out.Began != nil || out.Ask {
		h.topic.Send(out)
	}
}

// short leaves out what makes a transition large.
func short(t ops.Transition) ops.Transition {
	if more := len(t.Summary) - maxDecisions; more > 0 {
		t.Summary = append(slices.Clone(t.Summary[:maxDecisions]), fmt.Sprintf("and %d more", more))
	}
	return t
}

// share is what members tell each other when one joins.
func (h *Store) share() []ops.Transition { return h.list[max(0, len(h.list)-maxShared):] }

func (h *Store) have() []string {
	var out []string
	for _, t := range h.share() {
		out = append(out, name(t))
	}
	return out
}

// name tells a transition from others with its key: a node that lost its disk counts anew.
func name(t ops.Transition) string { return t.Key + " " + t.Started.Format(time.RFC3339Nano) }

func (h *Store) handle(_ member.NodeID, n news) {
	h.mu.Lock()
	defer h.mu.Unlock()
	var fresh []ops.Transition
	for _, t := range n.Transitions {
		if h.add(t) {
			fresh = append(fresh, t)
		}
	}
	if fresh != nil {
		h.write(fresh)
	}
	for _, b := range n.Began {
		if b.Coordinator != h.self {
			h.inputs.take(b)
		}
	}
	if !n.Ask {
		return
	}
	missing := slices.DeleteFunc(slices.Clone(h.share()), func(t ops.Transition) bool { return slices.Contains(n.Have, name(t)) })
	for some := range slices.Chunk(missing, maxPerMessage) {
		h.topic.Send(news{Transitions: some})
	}
	have := h.have()
	if !h.leads && slices.ContainsFunc(n.Have, func(x string) bool { return !slices.Contains(have, x) }) {
		h.topic.Send(news{Ask: true, Have: have})
	}
}

// write has transitions put on the disk. A lost line costs a line of history, so none is
// waited for; the file is rewritten when half of it is out of date.
func (h *Store) write(fresh []ops.Transition) {
	h.lines += len(fresh)
	list, replace := fresh, h.lines > 2*maxTransitions
	if replace {
		list, h.lines = slices.Clone(h.list), len(h.list)
	}
	queued := h.queue.TryAdd(func() {
		var text bytes.Buffer
		for _, t := range list {
			if err := json.NewEncoder(&text).Encode(t); err != nil {
				panic(err) // strings, numbers and times
			}
		}
		if err := linefile.Write(h.file, text.Bytes(), replace); err != nil {
			h.log.Warn("cannot write the transition history", "file", h.file, "error", err)
		}
	})
	if !queued {
		h.lines = 2*maxTransitions + 1 // the next write replaces the file
	}
}

// List returns the stored transitions merged with own, this node's recent ones, newest first.
func (h *Store) List(own []ops.Transition) []ops.Transition {
	h.mu.Lock()
	defer h.mu.Unlock()
	out := slices.Clone(h.list)
	for _, t := range own {
		if !slices.ContainsFunc(out, func(o ops.Transition) bool { return o.Key == t.Key && o.Started.Equal(t.Started) }) {
			out = append(out, t)
		}
	}
	slices.SortStableFunc(out, func(a, b ops.Transition) int { return b.Started.Compare(a.Started) })
	return out
}

// ReadInput returns the CIB from which another node planned a transition, or nil if it is not stored.
func (h *Store) ReadInput(t ops.Transition) *cib.Elem { return h.inputs.read(t) }

// Find returns the first transition in list with the given key or number. Number 0 matches any.
func Find(list []ops.Transition, key string) (ops.Transition, bool) {
	number, err := strconv.Atoi(key)
	at := slices.IndexFunc(list, func(t ops.Transition) bool { return t.Key == key || err == nil && (number == 0 || t.Number == number) })
	if at < 0 {
		return ops.Transition{}, false
	}
	return list[at], true
}
