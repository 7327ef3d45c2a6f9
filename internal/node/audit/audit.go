// Package audit replicates the audit log to all cluster nodes and stores it on disk. The same
// messages carry the console's shared state: whether it is enabled, ended sessions, and credentials.
package audit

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
	"mainstay/internal/node/bus"
	"mainstay/internal/node/linefile"
	"mainstay/internal/node/workqueue"
	"mainstay/member"
	"mainstay/ops"
)

// Log is this node's copy of the audit log. The node that serves a request multicasts its entry.
// A node that joins receives only the most recent entries.
type Log struct {
	file                 string
	log                  *slog.Logger
	bus                  *bus.Bus
	entries, credentials *bus.Topic[json.RawMessage] // raw, so that the file keeps the fields of later releases
	queue                *workqueue.Queue

	// OnSessionEnded is called for each console session that has ended. It must not block.
	OnSessionEnded func(session string)
	// OnConsoleOpened is called on the work queue when the console is first enabled.
	OnConsoleOpened func()

	// registry is the console's, which has a file of its own; nil without a console.
	registry *access.Registry

	mu       sync.Mutex
	list     []ops.Deed // oldest first
	lines    int        // in the file
	isOpen   bool       // the console is
	over     []string   // sessions that ended
	wasDC    bool       // in the last synced state
	arrivals bus.Arrivals
}

const (
	maxEntries    = 1000
	maxShared     = 50 // how many a member that joins gets
	entryTopic    = "deeds"
	registryTopic = "registry"
	registryFile  = "console.json"
	fileName      = "deeds.jsonl"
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

// Config is what a Log needs from the daemon.
type Config struct {
	Dir   string // state directory
	Log   *slog.Logger
	Bus   *bus.Bus
	Queue *workqueue.Queue // for disk writes
}

// New returns an empty Log. Set its callbacks, then call Load.
func New(c Config) *Log {
	l := &Log{file: filepath.Join(c.Dir, fileName), log: c.Log, queue: c.Queue, bus: c.Bus,
		OnSessionEnded: func(string) {}, OnConsoleOpened: func() {}}
	l.entries = bus.Open(c.Bus, entryTopic, l.handleEntry)
	l.credentials = bus.Open(c.Bus, registryTopic, l.handleCredentials)
	c.Bus.Follow(l.follow)
	return l
}

// Load reads the entries that earlier daemons stored. It skips a line truncated by a power failure.
func (l *Log) Load() {
	text, err := os.ReadFile(l.file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		l.log.Warn("cannot read the audit log", "file", l.file, "error", err)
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
func (l *Log) take(e entry) {
	if e.Ended != "" {
		e.Over = append(e.Over, e.Ended)
	}
	for _, session := range e.Over {
		l.OnSessionEnded(session)
		if !slices.Contains(l.over, session) {
			l.over = append(l.over, session)
		}
	}
	l.over = l.over[max(0, len(l.over)-maxEntries):]
	if e.Open && !l.isOpen {
		l.isOpen = true
		l.queue.Add(l.OnConsoleOpened)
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
	if more := len(l.list) - maxEntries; more > 0 {
		l.list = slices.Clone(l.list[more:])
	}
}

// Record adds a user's action to the log on all members.
func (l *Log) Record(d ops.Deed) { l.tell(entry{Deed: &d}) }

// EndSession ends a console session on all members.
func (l *Log) EndSession(session string) { l.tell(entry{Ended: session}) }

// tell has all members keep an entry, this one too.
func (l *Log) tell(e entry) { l.entries.Send(bus.Encode(e)) }

// OpenConsoles enables the console on all members, unless it is enabled already.
func (l *Log) OpenConsoles() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.isOpen {
		l.tell(entry{Open: true})
	}
}

// follow sends recent entries and the credentials to nodes that join. It runs on the event loop.
func (l *Log) follow(s engine.State) {
	l.mu.Lock()
	defer l.mu.Unlock()
	joined := l.arrivals.Observe(s)
	if joined && l.registry != nil { // every member: the coordinator may be the node that has rejoined
		l.queue.Add(l.registry.Share)
	}
	isDC := s.Coordinator == l.bus.Self
	offers := joined && (isDC || l.wasDC) // the new DC may be the node that has rejoined
	if s.Synced {
		l.wasDC = isDC
	}
	if offers && (l.isOpen || len(l.list) > 0) {
		l.tell(entry{Open: l.isOpen, Missed: l.list[max(0, len(l.list)-maxShared):], Over: l.over[max(0, len(l.over)-maxShared):]})
	}
}

func (l *Log) handleCredentials(_ member.NodeID, text json.RawMessage) {
	if l.registry != nil {
		l.queue.Add(func() { l.merge(text) })
	}
}

func (l *Log) handleEntry(_ member.NodeID, text json.RawMessage) {
	var e entry
	if json.Unmarshal(text, &e) != nil {
		return // of another program, or of a later version
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.take(e)
	l.lines++
	line := append(slices.Clone(text), '\n')
	replace := l.lines > 2*maxEntries
	if replace {
		line, l.lines = l.whole(), 1
	}
	queued := l.queue.TryAdd(func() {
		if err := linefile.Write(l.file, line, replace); err != nil {
			l.log.Warn("cannot write the audit log", "file", l.file, "error", err)
		}
	})
	if !queued {
		l.lines = 2 * maxEntries // the next write replaces the file
	}
}

// OpenRegistry reads the console's credentials and starts replicating them.
func (l *Log) OpenRegistry() *access.Registry {
	var err error
	l.registry, err = access.OpenRegistry(filepath.Join(filepath.Dir(l.file), registryFile), time.Now,
		func(list []access.Record) { l.credentials.Send(bus.Encode(list)) })
	if err != nil {
		l.log.Warn("cannot read the console credentials; they will be restored from the other nodes", "event", "console", "error", err)
	}
	return l.registry
}

// merge takes over records of a member's registry.
func (l *Log) merge(text []byte) {
	var list []access.Record
	err := json.Unmarshal(text, &list)
	if err == nil {
		err = l.registry.Merge(list)
	}
	if err != nil {
		l.log.Warn("cannot save a change to the console credentials", "event", "console", "error", err)
	}
}

// whole is the file as it begins anew: one line.
func (l *Log) whole() []byte {
	text, err := json.Marshal(entry{Open: l.isOpen, Missed: l.list, Over: l.over})
	if err != nil {
		panic(err) // strings and times
	}
	return append(text, '\n')
}

// Read returns the entries that match q, newest first.
func (l *Log) Read(q ops.ReadLog) []ops.Deed {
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
