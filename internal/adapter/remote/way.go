package remote

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"mainstay/ops"
)

// The member that holds the connection answers the questions of users and agents on a remote
// node: the remote node calls it, and it opens a second link, on which it is the HTTP server
// and the remote node the client. The link ends when nobody has asked for a while.

// asking is the protocol of such a link, as TLS names it.
const asking = "h2"

const (
	// unasked is how long a link for questions is kept when there are none.
	unasked = time.Minute
	// recall is how often a member is called that does not come: the connection may be on
	// its way to another one.
	recall = time.Second
	// unanswered is how long somebody who asks waits for a member at most. It is longer than
	// a connection takes to move.
	unanswered = patience + 2*time.Second
)

// way leads from a remote node's users to the member that holds its connection.
type way struct {
	call  func() // asks that member for a link
	http  *http.Transport
	links chan net.Conn // brought by a member, for who waits
	alone chan struct{} // says that there is no member to call

	tolerance atomic.Int64 // a time.Duration

	mu      sync.Mutex
	present net.Conn // the link in use
}

func newWay(call func()) *way {
	w := &way{call: call, links: make(chan net.Conn), alone: make(chan struct{}, 1)}
	w.http = &http.Transport{DialTLSContext: w.dial, ForceAttemptHTTP2: true, IdleConnTimeout: unasked}
	return w
}

// timeout includes the time for which the cluster waits for a member that hangs.
func (w *way) timeout() time.Duration { return unanswered + time.Duration(w.tolerance.Load()) }

// RoundTrip implements http.RoundTripper. A request whose body can be had again goes to the
// next member if the present one leaves before it answers.
func (w *way) RoundTrip(r *http.Request) (*http.Response, error) {
	for end := time.Now().Add(w.timeout()); ; {
		answer, err := w.http.RoundTrip(r)
		var told *ops.Problem
		if err == nil || r.GetBody == nil || r.Context().Err() != nil || errors.As(err, &told) || time.Now().After(end) {
			return answer, err
		}
		body, again := r.GetBody()
		if again != nil {
			return nil, err
		}
		r = r.Clone(r.Context())
		r.Body = body
	}
}

// dial waits for a link that a member brings.
func (w *way) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	ctx, end := context.WithTimeout(ctx, w.timeout())
	defer end()
	again := time.NewTicker(recall)
	defer again.Stop()
	select {
	case <-w.alone: // it was said to somebody before
	default:
	}
	for {
		w.call()
		select {
		case c := <-w.links:
			return c, nil
		case <-again.C:
		case <-w.alone:
			return nil, &ops.Problem{Kind: ops.Unavailable, Msg: "no cluster node is connected to this remote node",
				Remedy: "run \"mainstay explain NODE\" on a cluster node, where NODE is this machine's name in the cluster"}
		case <-ctx.Done():
			return nil, &ops.Problem{Kind: ops.Unavailable, Msg: "the cluster node connected to this remote node is not responding",
				Remedy: "run the command on a cluster node; all cluster nodes must run a release that accepts requests from remote nodes"}
		}
	}
}

// nobody tells who waits that there is no member to call.
func (w *way) nobody() {
	select {
	case w.alone <- struct{}{}:
	default: // it is said already
	}
}

// bring takes a link from a member; nobody may be waiting any more.
func (w *way) bring(ctx context.Context, c net.Conn) error {
	if err := c.SetDeadline(time.Time{}); err != nil {
		return err
	}
	w.mu.Lock()
	w.present = c
	w.mu.Unlock()
	select {
	case w.links <- c:
		return nil
	case <-ctx.Done():
	case <-time.After(recall):
	}
	return c.Close()
}

// cut ends the link in use: the member at its other end has the connection no more, or is
// out of reach. Those who wait for its answer learn that at once.
func (w *way) cut() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.present != nil {
		w.present.Close()
		w.present = nil
	}
}

// answer opens a link for the questions of a remote node's users, and answers them until
// nobody asks or ctx ends.
func (l *Links) answer(ctx context.Context, x *link) {
	if l.API == nil || !x.answering.CompareAndSwap(false, true) {
		return
	}
	defer x.answering.Store(false)
	c, err := l.open(ctx, x, l.Keys, asking)
	if err != nil {
		l.Log.Warn("cannot serve API requests from a remote node", "node", x.node, "error", err)
		return
	}
	at := &single{conn: c, end: make(chan struct{})}
	s := &http.Server{Handler: l.API(x.node), ErrorLog: slog.NewLogLogger(l.Log.Handler(), slog.LevelDebug),
		ConnState: func(_ net.Conn, state http.ConnState) {
			if state == http.StateClosed {
				at.Close()
			}
		}}
	defer context.AfterFunc(ctx, func() { s.Close() })()
	_ = s.Serve(at) // it ends with the link
}

// single is a listener to which one connection comes.
type single struct {
	conn net.Conn
	once sync.Once
	end  chan struct{}
}

// Accept implements net.Listener.
func (s *single) Accept() (net.Conn, error) {
	if c := s.conn; c != nil {
		s.conn = nil
		return c, nil
	}
	<-s.end
	return nil, io.EOF
}

// Close implements net.Listener.
func (s *single) Close() error {
	s.once.Do(func() { close(s.end) })
	return nil
}

// Addr implements net.Listener.
func (s *single) Addr() net.Addr { return &net.TCPAddr{} }
