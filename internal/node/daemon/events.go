package daemon

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	"mainstay/engine"
	"mainstay/ops"
)

// watchers are the clients that follow what happens.
type watchers struct {
	mu   sync.Mutex
	next int
	all  map[int]chan ops.Event
	run  string      // begins the ids of this daemon's events
	last int         // number of the last event that has one
	past []ops.Event // the last of those, oldest first
}

const (
	// watchBuffer is how many events a slow reader may lag behind before it misses some.
	watchBuffer = 256
	// watchPast is how many events a watcher that comes back can have missed.
	watchPast = 1000
)

func newWatchers(started time.Time) *watchers {
	return &watchers{all: map[int]chan ops.Event{}, run: strconv.FormatInt(started.UnixNano(), 36)}
}

// Watch implements web.Cluster.
func (c *Cluster) Watch(ctx context.Context, after string) (string, <-chan ops.Event) {
	w := c.watch
	w.mu.Lock()
	defer w.mu.Unlock()
	missed, known := w.since(after)
	if !known {
		after = w.id(w.last)
	}
	ch := make(chan ops.Event, len(missed)+watchBuffer)
	for _, e := range missed {
		ch <- e
	}
	w.next++
	id := w.next
	w.all[id] = ch
	context.AfterFunc(ctx, func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		delete(w.all, id)
		close(ch)
	})
	return after, ch
}

// awaitEvent returns when anything has happened, or a time is over.
func (c *Cluster) awaitEvent(ctx context.Context, limit time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	_, events := c.Watch(ctx, "")
	<-events
}

func (w *watchers) id(number int) string { return fmt.Sprintf("%s-%d", w.run, number) }

// since lists the events after the one with an id, if they are all known.
func (w *watchers) since(id string) ([]ops.Event, bool) {
	number, ours := strings.CutPrefix(id, w.run+"-")
	n, err := strconv.Atoi(number)
	if gone := w.last - len(w.past); !ours || err != nil || n < gone || n > w.last {
		return nil, false
	}
	return w.past[len(w.past)-(w.last-n):], true
}

// tell passes events on without waiting for anybody. A change without an event of
// its own is told as a change of the CIB.
func (w *watchers) tell(self string, events []engine.Event) {
	w.mu.Lock()
	defer w.mu.Unlock()
	out := []ops.Event{{Kind: ops.EventCIB, Node: self}}
	for _, e := range events {
		if e.Kind == "" {
			continue
		}
		w.last++
		out = append(out, ops.Event{At: e.At.Wall, Kind: kindOf(e.Kind), Node: self, Text: e.Text, Warning: e.Level >= engine.Warning, ID: w.id(w.last)})
	}
	w.past = append(w.past, out[1:]...)
	w.past = w.past[max(0, len(w.past)-watchPast):]
	for _, ch := range w.all {
		for _, e := range out {
			select {
			case ch <- e:
			default:
			}
		}
	}
}

func kindOf(kind string) ops.EventKind {
	switch kind {
	case "view", "synced", "goodbye":
		return ops.EventView
	case "planned", "transition", "operation":
		return ops.EventTransition
	case "quorum":
		return ops.EventQuorum
	case "link":
		return ops.EventLink
	case "fence", "fenced":
		return ops.EventFence
	case "alarm":
		return ops.EventAlarm
	}
	return ops.EventCIB
}
