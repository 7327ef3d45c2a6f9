package console

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"mainstay/ops"
)

// hub passes the daemon's events on to all pages of a user, over one stream.
type hub struct {
	mu     sync.Mutex
	pages  []chan ops.Event
	past   []ops.Event // the last ones that have an id
	cancel context.CancelFunc
	ready  chan struct{} // closed when nothing is missed any more
}

const (
	kept      = 1000 // events that a page may have missed
	lag       = 256  // events that a slow page may lag behind
	keepAlive = 4 * time.Second
	most      = 200 // streams of one user
)

// join adds a page; after is the last event that it saw. The first page opens the stream.
func (h *hub) join(ctx context.Context, v *view, c caller, after string) (ch chan ops.Event, ready <-chan struct{}, missed bool, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.pages) >= most {
		return nil, nil, false, &ops.Problem{Kind: ops.Unavailable, Msg: fmt.Sprintf("too many open console tabs: the limit is %d per user", most), Remedy: "close some tabs"}
	}
	if h.cancel == nil {
		h.past = nil // nobody has listened since
	}
	var past []ops.Event
	if after != "" {
		at := slices.IndexFunc(h.past, func(e ops.Event) bool { return e.ID == after })
		if missed = at < 0; !missed {
			past = h.past[at+1:]
		}
	}
	ch = make(chan ops.Event, len(past)+lag)
	for _, e := range past {
		ch <- e
	}
	h.pages = append(h.pages, ch)
	if h.cancel == nil {
		life, cancel := context.WithCancel(context.WithoutCancel(ctx))
		begun := make(chan struct{})
		h.cancel, h.ready = cancel, begun
		go h.follow(life, v, c, sync.OnceFunc(func() { close(begun) }))
	}
	return ch, h.ready, missed, nil
}

// leave takes a page out; the last one closes the stream.
func (h *hub) leave(ch chan ops.Event) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.pages = slices.DeleteFunc(h.pages, func(o chan ops.Event) bool { return o == ch })
	if len(h.pages) == 0 && h.cancel != nil {
		h.cancel()
		h.cancel = nil
	}
}

// follow reads the daemon's stream and passes it on. When it breaks, the pages' streams end,
// too: they come again, with a session that is judged anew.
func (h *hub) follow(ctx context.Context, v *view, c caller, ready func()) {
	defer ready()
	err := c.client().Watch(ctx, func(e ops.Event) bool {
		if e.Kind == "" {
			ready()
			return true
		}
		v.happened()
		h.tell(e)
		return ctx.Err() == nil
	})
	if p := (*ops.Problem)(nil); errors.As(err, &p) && p.Kind == ops.Denied {
		ready()
		<-ctx.Done() // who may see a part only hears of nothing, and looks from time to time
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if ctx.Err() != nil {
		return // nobody is left, or a newer stream has taken over
	}
	for _, ch := range h.pages {
		close(ch)
	}
	h.pages, h.cancel = nil, nil
}

func (h *hub) tell(e ops.Event) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if e.ID != "" {
		h.past = append(h.past, e)
		if more := len(h.past) - kept; more > kept/10 {
			h.past = slices.Clone(h.past[more:])
		}
	}
	for _, ch := range h.pages {
		select {
		case ch <- e:
		default: // the page asks for the whole state anyway
		}
	}
}

// serveEvents streams what happens to a page until it leaves.
func (s *server) serveEvents(w http.ResponseWriter, r *http.Request, u *user) error {
	last := r.Header.Get("Last-Event-ID")
	ch, ready, missed, err := u.view.events.join(r.Context(), u.view, u.caller, last)
	if err != nil {
		return err
	}
	defer u.view.events.leave(ch)
	select {
	case <-ready:
	case <-r.Context().Done():
		return nil
	}
	w.Header().Set("Content-Type", "text/event-stream")
	out := http.NewResponseController(w)
	fmt.Fprintf(w, "event: hello\ndata: {\"missed\":%t}\n\n", missed)
	tick := time.NewTicker(keepAlive)
	defer tick.Stop()
	for out.Flush() == nil {
		select {
		case <-r.Context().Done():
			return nil
		case <-s.life.Done():
			return nil
		case <-tick.C:
			if _, err := s.user(r); denied(err) {
				return nil // the session has ended
			}
			// An event, not a comment: scripts do not see comments.
			fmt.Fprint(w, "event: hello\ndata: {}\n\n")
		case e, ok := <-ch:
			if !ok {
				return nil
			}
			data, err := json.Marshal(e)
			if err != nil {
				return nil // strings and times
			}
			if e.ID != "" {
				fmt.Fprintf(w, "id: %s\n", e.ID)
			}
			fmt.Fprintf(w, "event: %s\ndata: %s\n\n", e.Kind, data)
		}
	}
	return nil
}
