package console

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"time"

	"mainstay/cib"
	"mainstay/internal/api/apiserver"
	"mainstay/internal/api/client"
	"mainstay/ops"
)

// node is the way to the daemon: one connection that this process inherited. When it breaks,
// the daemon is gone.
type node struct {
	http.Transport
	once sync.Once
	mu   sync.Mutex
	conn net.Conn
	gone chan struct{}
}

func newNode(conn net.Conn) *node {
	n := &node{gone: make(chan struct{})}
	n.conn = &watched{conn, n}
	n.DialContext = func(ctx context.Context, _, _ string) (net.Conn, error) {
		n.mu.Lock()
		c := n.conn
		n.conn = nil
		n.mu.Unlock()
		if c != nil {
			return c, nil
		}
		select { // there is no second one: who wants it gets the first, or none any more
		case <-ctx.Done():
		case <-n.gone:
		}
		return nil, errors.New("lost the connection to the node daemon")
	}
	n.Protocols = new(http.Protocols)
	n.Protocols.SetUnencryptedHTTP2(true)
	return n
}

// greet makes the first request, which opens the connection for all.
func (n *node) greet(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, askTime)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://node/v1/session", nil)
	if err != nil {
		return err
	}
	answer, err := n.RoundTrip(r)
	if err != nil {
		return fmt.Errorf("cannot contact the node daemon: %w", err)
	}
	return answer.Body.Close()
}

func (n *node) end() { n.once.Do(func() { close(n.gone) }) }

// watched is a connection that tells when the other end is gone.
type watched struct {
	net.Conn
	node *node
}

// Read implements io.Reader.
func (w *watched) Read(b []byte) (int, error) {
	n, err := w.Conn.Read(b)
	if err != nil {
		w.node.end()
	}
	return n, err
}

// caller is a user's session as the daemon gets it.
type caller struct {
	node        *node
	token, from string
	did         string // command line that a change is a part of
}

// RoundTrip implements http.RoundTripper.
func (c caller) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Authorization", "Bearer "+c.token)
	r.Header.Set(apiserver.From, c.from)
	r.Header.Set(apiserver.Did, c.did)
	r.Header.Del("Cookie")
	return c.node.RoundTrip(r)
}

// client asks the daemon in the session's name.
func (c caller) client() *client.Client { return client.Through(c, "console") }

// get fetches something raw; tag is the ETag of what is there already, and there is no answer
// if that is still the same.
func (c caller) get(ctx context.Context, path, tag string) (body []byte, newTag string, err error) {
	ctx, cancel := context.WithTimeout(ctx, askTime)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://node"+path, nil)
	if err != nil {
		return nil, "", err
	}
	if tag != "" {
		r.Header.Set("If-None-Match", tag)
	}
	answer, err := c.RoundTrip(r)
	if err != nil {
		return nil, "", errAway(err)
	}
	defer answer.Body.Close()
	if answer.StatusCode == http.StatusNotModified {
		return nil, tag, nil
	}
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		return nil, "", err
	}
	if answer.StatusCode != http.StatusOK {
		p := &ops.Problem{}
		if json.Unmarshal(text, p) != nil || p.Msg == "" {
			p = ops.Problemf(ops.Unavailable, "unexpected response from the node daemon: %s", answer.Status)
		}
		if answer.StatusCode == http.StatusUnauthorized {
			return nil, "", &stranger{p}
		}
		return nil, "", p
	}
	return text, answer.Header.Get("ETag"), nil
}

// errAway says that the daemon does not answer, unless it is the asker who left.
func errAway(err error) error {
	if refusal := apiserver.Oversized(err); refusal != nil {
		return refusal
	}
	if errors.Is(err, context.Canceled) {
		return err
	}
	return &ops.Problem{Kind: ops.Unavailable, Msg: fmt.Sprintf("the node daemon is not responding: %v", err), Remedy: "open the console on another node"}
}

// askTime is how long the daemon may take for a question.
const askTime = 10 * time.Second

// stranger is the problem that nobody is logged in.
type stranger struct{ *ops.Problem }

// Unwrap returns the problem.
func (s *stranger) Unwrap() error { return s.Problem }

// document fetches the CIB, unless it is the one of that tag.
func (c caller) document(ctx context.Context, tag string) (*cib.Elem, string, error) {
	text, now, err := c.get(ctx, "/v1/cib", tag)
	if err != nil || text == nil {
		return nil, now, err
	}
	root, err := cib.Parse(text)
	return root, now, err
}
