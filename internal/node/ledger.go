package node

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"mainstay/engine"
	"mainstay/internal/api/access"
	"mainstay/member"
	"mainstay/ops"
)

// ledger keeps what users did, on all members: whoever did it tells the others among the
// messages of programs. A member that was away lacks what was done meanwhile.
type ledger struct {
	file   string
	log    *slog.Logger
	send   func(payload []byte)
	chores *chores
	// ended is told of sessions that were ended, opened that somebody made the first link
	// into the console.
	ended  func(session string)
	opened func()
	// registry is the console's, which has a file of its own; nil without a console.
	registry *access.Registry

	mu     sync.Mutex
	list   []ops.Deed // oldest first
	lines  int        // in the file
	isOpen bool       // the console is
	over   []string   // sessions that ended
	view   []member.NodeID
}

const (
	ledgerLength = 1000
	ledgerShare  = 50 // how many a member that joins gets
	ledgerMark   = "deeds\n"
	registryMark = "registry\n"
	registryFile = "console.json"
	ledgerFile   = "deeds.jsonl"
)

// entry is a line of the file, and a message.
type entry struct {
	Deed  *ops.Deed `json:"deed,omitempty"`
	Ended string    `json:"ended,omitempty"` // a session
	Open  bool      `json:"open,omitempty"`  // the console is, from now on
	// Missed and Over are for a member that was away: deeds, and sessions that ended.
	Missed []ops.Deed `json:"missed,omitempty"`
	Over   []string   `json:"over,omitempty"`
}

func newLedger(c *Cluster) *ledger {
	return &ledger{file: filepath.Join(c.config.StateDir, ledgerFile), log: c.config.Log, chores: &c.chores,
		send: func(payload []byte) { c.host.Inject(Multicast{payload}) }, ended: func(string) {}, opened: func() {}}
}

// load reads what an earlier daemon kept. A line that a power cut left half written is
// passed over.
func (l *ledger) load() {
	text, err := os.ReadFile(l.file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		l.log.Warn("what users did earlier cannot be read", "file", l.file, "error", err)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	lines := bufio.NewScanner(bytes.NewReader(text))
	lines.Buffer(nil, len(text)+1)
	for lines.Scan() {
		var e entry
		if l.lines++; json.Unmarshal(lines.Bytes(), &e) == nil {
			l.take(e)
		}
	}
}

// take adds an entry to what is in memory.
func (l *ledger) take(e entry) {
	if e.Ended != "" {
		e.Over = append(e.Over, e.Ended)
	}
	for _, session := range e.Over {
		l.ended(session)
		if !slices.Contains(l.over, session) {
			l.over = append(l.over, session)
		}
	}
	l.over = l.over[max(0, len(l.over)-ledgerLength):]
	if e.Open && !l.isOpen {
		l.isOpen = true
		l.chores.do(l.opened)
	}
	if e.Deed != nil {
		e.Missed = append(e.Missed, *e.Deed)
	}
	for _, d := range e.Missed {
		if !slices.Contains(l.list, d) {
			l.list = append(l.list, d)
		}
	}
	slices.SortStableFunc(l.list, func(a, b ops.Deed) int { return a.At.Compare(b.At) })
	if more := len(l.list) - ledgerLength; more > 0 {
		l.list = slices.Clone(l.list[more:])
	}
}

// tell has all members keep an entry, this one too.
func (l *ledger) tell(e entry) { l.multicast(ledgerMark, e) }

func (l *ledger) multicast(mark string, v any) {
	text, err := json.Marshal(v)
	if err != nil {
		panic(err) // strings and times
	}
	l.send(append([]byte(mark), text...))
}

// open has all members open their consoles, if they are not open.
func (l *ledger) open() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.isOpen {
		l.tell(entry{Open: true})
	}
}

// follow tells members that join what they missed. The loop calls it.
func (l *ledger) follow(s engine.State, self member.NodeID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !s.Synced {
		return
	}
	joined := slices.ContainsFunc(s.View.Members, func(m member.NodeID) bool { return !slices.Contains(l.view, m) })
	l.view = slices.Clone(s.View.Members)
	if joined && l.registry != nil { // every member: the coordinator may be the one that was away
		l.chores.do(l.registry.Share)
	}
	if joined && s.Coordinator == self && (l.isOpen || len(l.list) > 0) {
		l.tell(entry{Open: l.isOpen, Missed: l.list[max(0, len(l.list)-ledgerShare):], Over: l.over[max(0, len(l.over)-ledgerShare):]})
	}
}

// deliver takes a member's message. The loop calls it.
func (l *ledger) deliver(payload []byte) {
	if text, ours := bytes.CutPrefix(payload, []byte(registryMark)); ours && l.registry != nil {
		text = slices.Clone(text)
		l.chores.do(func() { l.merge(text) })
		return
	}
	text, ours := bytes.CutPrefix(payload, []byte(ledgerMark))
	var e entry
	if !ours || json.Unmarshal(text, &e) != nil {
		return // of another program, or of a later version
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.take(e)
	l.lines++
	line := append(slices.Clone(text), '\n')
	anew := l.lines > 2*ledgerLength
	if anew {
		line, l.lines = l.whole(), 1
	}
	queued := l.chores.doOptional(func() {
		if err := put(l.file, line, anew); err != nil {
			l.log.Warn("what users did is not on the disk", "file", l.file, "error", err)
		}
	})
	if !queued {
		l.lines = 2 * ledgerLength // the next write replaces the file
	}
}

// openRegistry reads the console's registry, and keeps it equal to those of the other members.
func (l *ledger) openRegistry() *access.Registry {
	var err error
	l.registry, err = access.OpenRegistry(filepath.Join(filepath.Dir(l.file), registryFile), time.Now, func(list []access.Record) { l.multicast(registryMark, list) })
	if err != nil {
		l.log.Warn("the console's credentials cannot be read; the other members will tell them", "event", "console", "error", err)
	}
	return l.registry
}

// merge takes over records of a member's registry.
func (l *ledger) merge(text []byte) {
	var list []access.Record
	err := json.Unmarshal(text, &list)
	if err == nil {
		err = l.registry.Merge(list)
	}
	if err != nil {
		l.log.Warn("a change of the console's credentials is not on the disk", "event", "console", "error", err)
	}
}

// whole is the file as it begins anew: one line.
func (l *ledger) whole() []byte {
	text, err := json.Marshal(entry{Open: l.isOpen, Missed: l.list, Over: l.over})
	if err != nil {
		panic(err) // strings and times
	}
	return append(text, '\n')
}

// read answers who did what, newest first.
func (l *ledger) read(q ops.ReadLog) []ops.Deed {
	l.mu.Lock()
	defer l.mu.Unlock()
	limit := q.Limit
	if limit == 0 {
		limit = 100
	}
	out := []ops.Deed{}
	for _, d := range slices.Backward(l.list) {
		about := q.Resource == "" || slices.ContainsFunc(strings.FieldsFunc(d.Did+" "+d.Changed, func(r rune) bool { return strings.ContainsRune(" \"'=;,()[]", r) }),
			func(word string) bool { return word == q.Resource })
		if about && (q.User == "" || d.User == q.User) && len(out) < limit {
			out = append(out, d)
		}
	}
	return out
}
