package node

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

	"github.com/google/renameio/v2"

	"mainstay/engine"
	"mainstay/member"
	"mainstay/ops"
)

// chronicle is the history of what all coordinators did, the same on every member: the
// coordinator tells each transition that has ended among the messages of programs, and
// a member that joins gets what it missed. All who were there keep the state that a transition
// was planned from (seen).
type chronicle struct {
	file   string
	self   string
	log    *slog.Logger
	send   func(payload []byte)
	chores *chores

	mu    sync.Mutex
	list  []ops.Transition // by the time at which they started
	lines int              // in the file
	told  time.Time        // when the newest transition that was told to others began
	view  []member.NodeID
	leads bool // this node is the coordinator
	seen  seen
}

const (
	// chronicleLength is how many transitions are kept, in memory and on disk.
	chronicleLength = 1000
	// chronicleShare is how many of them a member that joins gets.
	chronicleShare = 100
	// chronicleAtOnce is how many go in one message, which must not grow too large.
	chronicleAtOnce = 10
	// decisionsTold is how many decisions of one transition are told to others.
	decisionsTold = 200
	// chronicleMark begins a payload with news of it.
	chronicleMark = "history\n"
	chronicleFile = "history.jsonl"
)

// news is what members tell each other.
type news struct {
	Transitions []ops.Transition `json:",omitempty"`
	Began       []began          `json:",omitempty"`
	// Ask is for those of the newest that the sender does not have; it names what it has.
	Ask  bool     `json:",omitempty"`
	Have []string `json:",omitempty"`
}

func newChronicle(c *Cluster) *chronicle {
	h := &chronicle{file: filepath.Join(c.config.StateDir, chronicleFile), self: c.static.self, log: c.config.Log, chores: &c.chores,
		send: func(payload []byte) { c.host.Inject(Multicast{payload}) }, seen: seen{dir: filepath.Join(c.config.StateDir, "seen"), chores: &c.chores}}
	if err := h.load(); err != nil {
		h.log.Warn("the history of earlier transitions cannot be read", "file", h.file, "error", err)
	}
	return h
}

// load reads what an earlier daemon kept. A line that a power cut left half written is
// passed over.
func (h *chronicle) load() error {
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
func (h *chronicle) add(t ops.Transition) bool {
	at, known := slices.BinarySearchFunc(h.list, t, func(a, b ops.Transition) int {
		return cmp.Or(a.Started.Compare(b.Started), strings.Compare(a.Key, b.Key))
	})
	if known {
		return false
	}
	h.list = slices.Insert(h.list, at, t)
	if more := len(h.list) - chronicleLength; more > 0 {
		h.list = slices.Clone(h.list[more:])
	}
	return true
}

// follow tells the others what has ended on this node, and asks for what was missed when
// the view has new members. The loop calls it.
func (h *chronicle) follow(s engine.State, tell func(*engine.Transition) ops.Transition, self member.NodeID) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !s.Synced {
		return
	}
	h.leads = s.Coordinator == self
	out := news{Began: h.seen.follow(s, tell)}
	for _, t := range s.Transitions {
		if t.Started.After(h.told) && !t.Ended.IsZero() {
			out.Transitions = append(out.Transitions, short(tell(t)))
			h.told = t.Started
		}
	}
	if joined := slices.ContainsFunc(s.View.Members, func(m member.NodeID) bool { return !slices.Contains(h.view, m) }); joined && h.leads {
		out.Ask, out.Have = true, h.have()
	}
	h.view = slices.Clone(s.View.Members)
	if out.Transitions != nil || out.Began != nil || out.Ask {
		h.multicast(out)
	}
}

// short leaves out what makes a transition large.
func short(t ops.Transition) ops.Transition {
	if more := len(t.Summary) - decisionsTold; more > 0 {
		t.Summary = append(slices.Clone(t.Summary[:decisionsTold]), fmt.Sprintf("and %d more", more))
	}
	return t
}

// share is what members tell each other when one joins.
func (h *chronicle) share() []ops.Transition { return h.list[max(0, len(h.list)-chronicleShare):] }

func (h *chronicle) have() []string {
	var out []string
	for _, t := range h.share() {
		out = append(out, name(t))
	}
	return out
}

// name tells a transition from others with its key: a node that lost its disk counts anew.
func name(t ops.Transition) string { return t.Key + " " + t.Started.Format(time.RFC3339Nano) }

func (h *chronicle) multicast(n news) {
	payload, err := json.Marshal(n)
	if err != nil {
		panic(err) // strings, numbers and times
	}
	h.send(append([]byte(chronicleMark), payload...))
}

// deliver takes a member's message. The loop calls it.
func (h *chronicle) deliver(payload []byte) {
	text, ours := bytes.CutPrefix(payload, []byte(chronicleMark))
	var n news
	if !ours || json.Unmarshal(text, &n) != nil {
		return // of another program, or of a later version
	}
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
			h.seen.take(b)
		}
	}
	if !n.Ask {
		return
	}
	missing := slices.DeleteFunc(slices.Clone(h.share()), func(t ops.Transition) bool { return slices.Contains(n.Have, name(t)) })
	for some := range slices.Chunk(missing, chronicleAtOnce) {
		h.multicast(news{Transitions: some})
	}
	have := h.have()
	if !h.leads && slices.ContainsFunc(n.Have, func(x string) bool { return !slices.Contains(have, x) }) {
		h.multicast(news{Ask: true, Have: have})
	}
}

// write has transitions put on the disk. A lost line costs a line of history, so none is
// waited for; the file begins anew when half of it is out of date.
func (h *chronicle) write(fresh []ops.Transition) {
	h.lines += len(fresh)
	list, anew := fresh, h.lines > 2*chronicleLength
	if anew {
		list, h.lines = slices.Clone(h.list), len(h.list)
	}
	queued := h.chores.doOptional(func() {
		var text bytes.Buffer
		for _, t := range list {
			if err := json.NewEncoder(&text).Encode(t); err != nil {
				panic(err) // strings, numbers and times
			}
		}
		if err := put(h.file, text.Bytes(), anew); err != nil {
			h.log.Warn("the history is not on the disk", "file", h.file, "error", err)
		}
	})
	if !queued {
		h.lines = 2*chronicleLength + 1 // the next write replaces the file
	}
}

// put adds lines to a file, or begins it anew with them.
func put(file string, text []byte, anew bool) error {
	if anew {
		return renameio.WriteFile(file, text, 0o640)
	}
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o640)
	if err != nil {
		return err
	}
	_, err = f.Write(text)
	return errors.Join(err, f.Close())
}

// all returns the transitions, newest first, with those of this node that have not ended.
func (h *chronicle) all(own []ops.Transition) []ops.Transition {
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

// find returns the newest transition that a key or a number names.
func find(list []ops.Transition, key string) (ops.Transition, bool) {
	number, err := strconv.Atoi(key)
	at := slices.IndexFunc(list, func(t ops.Transition) bool { return t.Key == key || err == nil && (number == 0 || t.Number == number) })
	if at < 0 {
		return ops.Transition{}, false
	}
	return list[at], true
}
