package remote

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"
)

// How long a link may be silent, and how often each end says that it is there.
const (
	beat    = 500 * time.Millisecond
	silence = 3 * time.Second
)

// frame is one line on a link. Body has a number, and Ack is the number of the last that
// came from the other end.
type frame struct {
	Hello *hello          `json:",omitempty"`
	Seq   uint64          `json:",omitempty"`
	Ack   uint64          `json:",omitempty"`
	Body  json.RawMessage `json:",omitempty"`
}

// hello begins a link. A member says for which start of the connection it speaks; the
// remote node answers whether it knows that one, or that another member has taken the connection over.
type hello struct {
	Node    string `json:",omitempty"` // what the cluster calls the remote node
	Session string
	Term    uint64 `json:",omitempty"` // the number of the ring in which it was ordered
	Again   bool   `json:",omitempty"` // its link broke
	Known   bool   `json:",omitempty"`
	Moved   bool   `json:",omitempty"`
	// Drains says that the cluster moves the node's services away when it asks to leave.
	Drains bool `json:",omitempty"`
	// Attach says that the member detaches the node when it stops the connection, which an older
	// one does not. In the response, it says that the node's watchdog needs that.
	Attach bool `json:",omitempty"`
	// Knock asks for no connection, only whether the node is there and not one that Leaves.
	Knock  bool `json:",omitempty"`
	Leaves bool `json:",omitempty"`
	// Tolerance is the cluster's stall tolerance; an older member has none.
	Tolerance time.Duration `json:",omitempty"`
}

// session is what one end has said and heard. It outlives its links: what did not
// arrive is said again on the next one.
type session struct {
	mu      sync.Mutex
	unheard []frame // said, and not acknowledged
	said    uint64
	free    uint64 // the last that may leave
	heard   uint64
	settled uint64 // the last that need not be said again by the other end
	wake    chan struct{}
}

func newSession() *session { return &session{wake: make(chan struct{}, 1)} }

// say has messages leave for the other end; it does not wait.
func (s *session) say(bodies ...any) {
	s.add(bodies...)
	s.release(0)
}

// add queues messages that may not leave yet.
func (s *session) add(bodies ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, b := range bodies {
		text, err := json.Marshal(b)
		if err != nil {
			panic("remote: cannot encode message: " + err.Error())
		}
		s.said++
		s.unheard = append(s.unheard, frame{Seq: s.said, Body: text})
	}
}

// release lets what was added leave, and acknowledges what was heard up to a number.
func (s *session) release(settled uint64) {
	s.mu.Lock()
	more := s.free != s.said
	s.free, s.settled = s.said, max(s.settled, settled)
	s.mu.Unlock()
	if !more {
		return // the next beat acknowledges
	}
	select {
	case s.wake <- struct{}{}:
	default: // somebody has rung already
	}
}

// saved is a session in a file.
type saved struct {
	Said, Heard uint64
	Unheard     []frame `json:",omitempty"`
}

// save tells what the next process needs, if what was heard up to a number is dealt with.
func (s *session) save(settled uint64) saved {
	s.mu.Lock()
	defer s.mu.Unlock()
	return saved{s.said, settled, slices.Clone(s.unheard)}
}

func (s saved) restore() *session {
	out := newSession()
	out.unheard, out.said, out.free, out.heard, out.settled = s.Unheard, s.Said, s.Said, s.Heard, s.Heard
	return out
}

// restart numbers anew what was not heard, for an end that begins from nothing.
func (s *session) restart() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.said, s.heard, s.settled = 0, 0, 0
	for i := range s.unheard {
		s.said++
		s.unheard[i].Seq = s.said
	}
	s.free = s.said
}

// after lists what is to be said next, and acknowledges what was heard.
func (s *session) after(sent uint64) (out []frame, ack uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, f := range s.unheard {
		if f.Seq > sent && f.Seq <= s.free {
			f.Ack = s.settled
			out = append(out, f)
		}
	}
	return out, s.settled
}

// take notes a frame, and tells whether its body is new.
func (s *session) take(f frame) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for len(s.unheard) > 0 && s.unheard[0].Seq <= f.Ack {
		s.unheard = s.unheard[1:]
	}
	if f.Body == nil || f.Seq != s.heard+1 {
		return false
	}
	s.heard = f.Seq
	return true
}

// write says on a link what there is to say, until the link or ctx ends.
func (s *session) write(ctx context.Context, c net.Conn) error {
	tick := time.NewTimer(untilBeat())
	defer tick.Stop()
	for sent := uint64(0); ; {
		frames, ack := s.after(sent)
		if len(frames) == 0 {
			frames = []frame{{Ack: ack}}
		}
		var text bytes.Buffer
		for _, f := range frames {
			if err := json.NewEncoder(&text).Encode(f); err != nil {
				return err
			}
			sent = max(sent, f.Seq)
		}
		if err := c.SetWriteDeadline(time.Now().Add(silence)); err != nil {
			return err
		}
		if _, err := text.WriteTo(c); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-s.wake:
		case <-tick.C:
			tick.Reset(untilBeat())
		}
	}
}

// untilBeat is the time to the next beat. All links beat at the same instants of the wall clock:
// a member with hundreds of them then wakes once for all, which is most of what a beat costs.
func untilBeat() time.Duration { return beat - time.Duration(time.Now().UnixNano())%beat }

// carry speaks on a link until it breaks, and hands on what comes in; who takes it says when
// it is settled. The reader is the one that the greeting was read with.
func (s *session) carry(ctx context.Context, c net.Conn, from *json.Decoder, deliver func(uint64, json.RawMessage)) error {
	ctx, end := context.WithCancel(ctx)
	var writing sync.WaitGroup
	writing.Go(func() {
		s.write(ctx, c) // its error is that of the link, which the reader meets too
		c.Close()
	})
	defer writing.Wait()
	defer end()
	for {
		if err := c.SetReadDeadline(time.Now().Add(silence)); err != nil {
			return err
		}
		var f frame
		if err := from.Decode(&f); err != nil {
			return fmt.Errorf("connection: %w", err)
		}
		if s.take(f) {
			deliver(f.Seq, f.Body)
		}
	}
}
