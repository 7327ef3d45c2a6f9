package shipped

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"time"

	"mainstay/agent"
)

// healthy judges a running service by its own sockets and its own answers. Answers of
// others, a token of Keystone above all, say nothing about it.
func (r *resource) healthy(ctx context.Context, pids []int) error {
	s := r.service
	if s.galera {
		return r.synced(ctx, pids)
	}
	if s.duty != nil {
		return s.duty(r, ctx)
	}
	if s.port == 0 && s.listens == "" && len(s.peers) == 0 {
		return nil
	}
	open := sockets(pids)
	for _, name := range s.peers {
		port, err := r.port(name)
		if err != nil {
			return err
		}
		if port == 0 || name == brokerPort && agent.IsTrue(r.param("zeromq")) {
			continue
		}
		if !slices.ContainsFunc(open, func(s socket) bool { return s.state == established && int(s.remote.Port()) == port }) {
			return failf(agent.GenericError, "%s is running, but none of its processes is connected to port %d (%s)", r.name, port, name)
		}
	}
	if s.listens != "" {
		port, err := r.port(s.listens)
		if err != nil {
			return err
		}
		_, err = r.address(open, port)
		return err
	}
	if s.port == 0 {
		return nil
	}
	return r.answers(ctx, open)
}

// address is where the service's own processes take connections to a port.
func (r *resource) address(open []socket, port int) (netip.AddrPort, error) {
	for _, s := range open {
		if s.state != listening || int(s.local.Port()) != port {
			continue
		}
		switch s.local.Addr() {
		case netip.IPv4Unspecified():
			return netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), s.local.Port()), nil
		case netip.IPv6Unspecified():
			return netip.AddrPortFrom(netip.IPv6Loopback(), s.local.Port()), nil
		}
		return s.local, nil
	}
	return netip.AddrPort{}, failf(agent.GenericError, "%s is running but not listening on port %d", r.name, port)
}

// answers asks the service for a page. Any answer will do but one that tells of a fault
// inside: without a token many pages are refused.
func (r *resource) answers(ctx context.Context, open []socket) error {
	page := r.param("url")
	if page == "" {
		at, err := r.address(open, r.service.port)
		if err != nil {
			return err
		}
		page = "http://" + at.String() + r.service.path
	}
	if err := r.ask(ctx, http.MethodGet, page, nil); err != nil || !r.service.tokens {
		return err
	}
	body, err := r.login()
	if err != nil || body == nil {
		return err
	}
	at, err := url.Parse(page)
	if err != nil {
		return failf(agent.NotConfigured, "invalid url: %v", err)
	}
	at.Path, at.RawQuery = "/v3/auth/tokens", ""
	return r.ask(ctx, http.MethodPost, at.String(), body)
}

// ask sends a request. Its errors never hold what was sent.
func (r *resource) ask(ctx context.Context, method, page string, body []byte) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	q, err := http.NewRequestWithContext(ctx, method, page, bytes.NewReader(body))
	if err != nil {
		return failf(agent.NotConfigured, "invalid url: %v", err)
	}
	q.Header.Set("Content-Type", "application/json")
	client := http.Client{
		Transport:     &http.Transport{DisableKeepAlives: true}, // and no proxy: it is this node that is asked
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	a, err := client.Do(q)
	if err != nil {
		var where *url.Error
		if errors.As(err, &where) {
			err = where.Err
		}
		if errors.Is(err, context.DeadlineExceeded) {
			err = errors.New("timed out")
		}
		return failf(agent.GenericError, "%s is running but not responding at %s: %v", r.name, page, err)
	}
	defer a.Body.Close()
	if a.StatusCode >= http.StatusInternalServerError {
		return failf(agent.GenericError, "%s returned %s for %s", r.name, a.Status, page)
	}
	return nil
}

// login is the request for a token, which shows that Keystone reaches its database; nil
// without credentials. It goes to this node's Keystone, wherever os_auth_url leads, and
// a refused password is no fault of the service.
func (r *resource) login() ([]byte, error) {
	name, password, project := r.param("os_username"), r.param("os_password"), r.param("os_tenant_name")
	if name == "" || password == "" || project == "" {
		return nil, nil
	}
	type object = map[string]any
	domain := object{"id": "default"}
	body, err := json.Marshal(object{"auth": object{
		"identity": object{"methods": []string{"password"}, "password": object{"user": object{"name": name, "password": password, "domain": domain}}},
		"scope":    object{"project": object{"name": project, "domain": domain}},
	}})
	if err != nil {
		return nil, fmt.Errorf("token request: %w", err)
	}
	return body, nil
}
