// Package client asks a running node through its API socket. Every method returns
// an *ops.Problem if the node refused, and an error that wraps ErrNoDaemon if nobody
// answers.
package client

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"unicode"

	"mainstay/cib"
	"mainstay/internal/api/apiserver"
	"mainstay/jsonread"
	"mainstay/ops"
)

// Socket is where a node's API listens unless told otherwise.
const Socket = "/run/mainstay/api.sock"

// ErrNoDaemon says that no node daemon answers on this machine.
var ErrNoDaemon = errors.New("cannot connect to the node daemon on this machine")

// ErrNoRoute says that the daemon does not know a request, because it is of an older release.
var ErrNoRoute = errors.New("the node daemon does not support this request; restart it if it was upgraded")

// Client talks to one node. It is safe for concurrent use.
type Client struct {
	http   *http.Client
	socket string
	name   string
	as     string // whose permissions count, "" for the asker's own
	force  bool
	said   string // command line that the requests are a part of
	agent  *Agent // nil: the caller is not an agent

	approve func(context.Context, ops.Request) error // may be nil
	warn    func(text string)                        // may be nil
}

// New makes a client of the node behind a socket ("" is Socket); name is the
// program's, which changes are recorded with.
func New(socket, name string) *Client {
	if socket == "" {
		socket = Socket
	}
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		var d net.Dialer
		return d.DialContext(ctx, "unix", socket)
	}
	return &Client{http: &http.Client{Transport: &http.Transport{DialContext: dial}}, socket: socket, name: name}
}

// Through makes a client of a node that is reached in another way than by its socket.
func Through(way http.RoundTripper, name string) *Client {
	return &Client{http: &http.Client{Transport: way}, name: name}
}

// As makes a client whose requests have the permissions of another user; nodes heed
// that if root or hacluster asks.
func (c *Client) As(user string) *Client {
	other := *c
	other.as = user
	return &other
}

// Forced makes a client whose changes are made also where there is no quorum.
func (c *Client) Forced(force bool) *Client {
	other := *c
	other.force = force
	return &other
}

// WithWarnings makes a client that reports each forced change that was made without quorum.
func (c *Client) WithWarnings(warn func(text string)) *Client {
	other := *c
	other.warn = warn
	return &other
}

// Said makes a client that tells the node which command line it works for.
func (c *Client) Said(line string) *Client {
	other := *c
	other.said = line
	return &other
}

// Guarded makes a client that sends only the requests for which approve returns nil.
func (c *Client) Guarded(approve func(context.Context, ops.Request) error) *Client {
	other := *c
	other.approve = approve
	return &other
}

// Approve passes a request to the client's guard, if it has one. Do always does this. A caller
// that announces a request before it sends it calls Approve first.
func (c *Client) Approve(ctx context.Context, r ops.Request) error {
	if c.approve == nil {
		return nil
	}
	return c.approve(ctx, r)
}

// Close ends connections that are kept for the next request; the client may go on
// being used.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// Text is an answer as the node wrote it.
type Text []byte

// Do asks the node for something; A is the type of the answer that ops.Routes has, or Text.
func Do[A any](ctx context.Context, c *Client, r ops.Request) (A, error) {
	var answer A
	if err := c.Approve(ctx, r); err != nil {
		return answer, err
	}
	way, err := ops.RouteOf(r)
	if err != nil {
		return answer, err
	}
	path, query := way.Path, url.Values{}
	for _, p := range ops.Params(r) {
		switch {
		case p.Path:
			path = strings.ReplaceAll(path, "{"+p.Name+"}", url.PathEscape(p.Value))
		case p.Value != "":
			query.Set(p.Name, p.Value)
		}
	}
	if len(query) > 0 {
		path += "?" + query.Encode()
	}
	var body any
	if way.Body() {
		body = r
	}
	return answer, c.json(ctx, way.Method, path, body, &answer)
}

// Tell is Do for what has no answer but that it was done.
func (c *Client) Tell(ctx context.Context, r ops.Request) error {
	_, err := Do[struct{}](ctx, c, r)
	return err
}

// CIB fetches the whole document.
func (c *Client) CIB(ctx context.Context) (*cib.Elem, error) {
	return c.Query(ctx, "", "")
}

// Query fetches a section, or what an XPath selects, as the node has it.
func (c *Client) Query(ctx context.Context, scope, xpath string) (*cib.Elem, error) {
	return Do[*cib.Elem](ctx, c, ops.ReadCIB{Scope: scope, XPath: xpath})
}

// Agreed is Query as a linearizable read; it needs quorum.
func (c *Client) Agreed(ctx context.Context, scope, xpath string) (*cib.Elem, error) {
	return Do[*cib.Elem](ctx, c, ops.ReadCIB{Scope: scope, XPath: xpath, Agreed: true})
}

// Edit changes the CIB. The base, if not nil, must still be the configuration's
// version.
func (c *Client) Edit(ctx context.Context, edits []cib.Edit, base *cib.Version) (cib.Version, error) {
	done, err := c.Submit(ctx, ops.Edit{Edits: edits, Base: base})
	if err != nil {
		return cib.Version{}, err
	}
	return cib.ParseVersion(done.Version)
}

// Submit sends a change with the identity of this client.
func (c *Client) Submit(ctx context.Context, request ops.Edit) (ops.Edited, error) {
	request.Client, request.Force = c.name, c.force
	if c.agent != nil {
		request.Agent, request.Record, request.About = true, c.agent.Record, c.agent.About
	}
	return Do[ops.Edited](ctx, c, request)
}

// Status fetches the state of the cluster and of the node asked.
func (c *Client) Status(ctx context.Context) (*ops.Status, error) {
	return Do[*ops.Status](ctx, c, ops.ReadStatus{})
}

// Node fetches the state of the node's daemon.
func (c *Client) Node(ctx context.Context) (*ops.State, error) {
	return Do[*ops.State](ctx, c, ops.ReadNode{})
}

// Attributes fetches transient node attributes; empty strings mean any.
func (c *Client) Attributes(ctx context.Context, node, name string) ([]ops.Attribute, error) {
	return Do[[]ops.Attribute](ctx, c, ops.ReadAttributes{Node: node, Name: name})
}

// Fence has a node fenced and returns when that has ended.
func (c *Client) Fence(ctx context.Context, f ops.Fence) (ops.Fencing, error) {
	f.Client = c.name
	return Do[ops.Fencing](ctx, c, f)
}

// ConfigFile fetches the configuration that the node uses.
func (c *Client) ConfigFile(ctx context.Context) (ops.ConfigFile, error) {
	return Do[ops.ConfigFile](ctx, c, ops.ReadConfig{})
}

// History fetches the transitions that are kept, newest first.
func (c *Client) History(ctx context.Context) ([]ops.Transition, error) {
	return Do[[]ops.Transition](ctx, c, ops.ReadHistory{})
}

// Transition fetches one transition by its key or number, "0" for the latest. It has input
// and graph if the node planned it.
func (c *Client) Transition(ctx context.Context, key string) (*ops.Transition, error) {
	return Do[*ops.Transition](ctx, c, ops.ReadTransition{Key: key})
}

// json sends a request and decodes the answer, which may be XML, into out.
func (c *Client) json(ctx context.Context, method, path string, in, out any) error {
	body, err := c.do(ctx, method, path, in)
	if err != nil {
		return err
	}
	defer body.Close()
	switch out := out.(type) {
	case *Text:
		*out, err = io.ReadAll(body)
	case **cib.Elem:
		var doc []byte
		if doc, err = io.ReadAll(body); err == nil {
			*out, err = cib.Parse(doc)
		}
	default:
		err = jsonread.From(body, out)
	}
	if err != nil {
		return fmt.Errorf("read the response to %s %s: %w", method, path, err)
	}
	return nil
}

// do sends a request; the caller closes the body.
func (c *Client) do(ctx context.Context, method, path string, in any) (io.ReadCloser, error) {
	var body io.Reader
	if in != nil {
		var text bytes.Buffer
		to := json.NewEncoder(&text)
		to.SetEscapeHTML(false) // XML would be twice as large
		if err := to.Encode(in); err != nil {
			return nil, fmt.Errorf("encode %s %s: %w", method, path, err)
		}
		body = &text
	}
	req, err := http.NewRequestWithContext(ctx, method, "http://node"+path, body)
	if err != nil {
		return nil, err
	}
	if c.as != "" {
		req.Header.Set(apiserver.ActAs, c.as)
	}
	if c.said != "" && method != http.MethodGet {
		req.Header.Set(apiserver.Did, strings.Map(blankControl, strings.ToValidUTF8(c.said, "?")))
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return nil, c.unreachable(err)
	}
	if resp.StatusCode == http.StatusOK {
		if c.warn != nil && resp.Header.Get(apiserver.WithoutQuorum) != "" {
			c.warn("--force applied this change without quorum; " +
				"if another partition has quorum, its configuration replaces the change when they merge")
		}
		return resp.Body, nil
	}
	defer resp.Body.Close()
	p := &ops.Problem{}
	if err := json.NewDecoder(resp.Body).Decode(p); err != nil || p.Msg == "" {
		if resp.StatusCode == http.StatusNotFound {
			return nil, fmt.Errorf("%s %s: the node returned %s: %w", method, path, resp.Status, ErrNoRoute)
		}
		return nil, fmt.Errorf("%s %s: the node returned %s", method, path, resp.Status)
	}
	return nil, p
}

// blankControl replaces the characters that a header cannot carry.
func blankControl(r rune) rune {
	if unicode.IsControl(r) {
		return ' '
	}
	return r
}

// unreachable names the socket when nobody listens there.
func (c *Client) unreachable(err error) error {
	var op *net.OpError
	if errors.As(err, &op) && op.Op == "dial" {
		if errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) {
			return err
		}
		return fmt.Errorf("%w (%s: %w)", ErrNoDaemon, c.socket, errors.Unwrap(op.Err))
	}
	return err
}
