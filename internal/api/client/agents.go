package client

import (
	"bytes"
	"errors"
	"io"
	"net"
	"net/http"
	"syscall"
	"time"

	"mainstay/internal/api/apiserver"
)

// Agent describes a caller that is a resource agent, or a handler like DRBD's.
type Agent struct {
	// RestartWait is how long a request waits for a daemon that is being restarted.
	RestartWait time.Duration
	// Record and About are as in ops.Edit.
	Record bool
	About  string
}

// ForAgent makes a client whose requests are an agent's. With nil it returns c.
func (c *Client) ForAgent(a *Agent) *Client {
	if a == nil {
		return c
	}
	other := *c
	other.agent, other.http = a, &http.Client{Transport: agentTransport{c.http, a.RestartWait}}
	return &other
}

// agentTransport marks requests, and carries them across a restart of the daemon. Operations keep
// running meanwhile, and would otherwise fail or take the error for a missing attribute.
type agentTransport struct {
	*http.Client
	limit time.Duration
}

const redialInterval = 50 * time.Millisecond

// RoundTrip implements http.RoundTripper.
func (t agentTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	var body []byte
	if r.Body != nil {
		defer r.Body.Close()
		var err error
		if body, err = io.ReadAll(r.Body); err != nil {
			return nil, err
		}
	}
	var firstFailure time.Time
	for missing := 0; ; {
		response, err := t.try(r, body)
		if firstFailure.IsZero() {
			firstFailure = time.Now()
		}
		// A daemon that was stopped removes its socket. One that starts replaces it in an instant.
		if errors.Is(err, syscall.ENOENT) {
			missing++
		}
		if err == nil || missing > 2 || time.Since(firstFailure) >= t.limit || !mayRepeat(r, body, err) {
			return response, err
		}
		select {
		case <-time.After(redialInterval):
		case <-r.Context().Done():
			return nil, err
		}
	}
}

// try reads the whole response, because the daemon can be killed in the middle of it.
func (t agentTransport) try(r *http.Request, body []byte) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set(apiserver.AgentHeader, "1")
	if r.Body != nil {
		r.Body = io.NopCloser(bytes.NewReader(body))
	}
	response, err := t.Transport.RoundTrip(r)
	if err != nil || response.Header.Get("Content-Type") == "text/event-stream" {
		return response, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, err
	}
	response.Body = io.NopCloser(bytes.NewReader(text))
	return response, nil
}

// mayRepeat reports whether a failed request was not sent, or is harmless if carried out twice.
func mayRepeat(r *http.Request, body []byte, err error) bool {
	if op := new(net.OpError); errors.As(err, &op) && op.Op == "dial" {
		return errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, syscall.ENOENT)
	}
	increments := bytes.Contains(body, []byte("++")) || bytes.Contains(body, []byte("+="))
	return r.Method == http.MethodGet || !increments && (r.URL.Path == "/v1/attributes" || r.URL.Path == "/v1/cib")
}
