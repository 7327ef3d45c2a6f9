package shipped

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"net/netip"
	"slices"

	"mainstay/agent"
	"mainstay/blueprint"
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

// answers requests a page. Any status below 500 is healthy, because many pages are refused
// without a token. A request may take all the time that is left: it waits behind those of the
// clients, and a restart of an API that is merely busy would overload the others.
func (r *resource) answers(ctx context.Context, open []socket) error {
	e, err := r.findEndpoint(open)
	if err != nil {
		return err
	}
	if err := r.checkPage(ctx, &e); err != nil {
		return err
	}
	if !e.isTrusted() && (r.service.tokens || r.wantsDeepCheck()) {
		if e, err = r.findLocalEndpoint(open); err != nil || r.checkPage(ctx, &e) != nil {
			fmt.Fprintf(r.Err, "%s: sending no credentials: url is neither the service's own address nor verified HTTPS\n", r.name)
			return nil
		}
	}
	r.trusted = &e
	return r.checkLogin(ctx, e.at(tokensPath))
}

// checkPage switches e to HTTPS if the service turns out to serve that. Debian's init scripts
// enable it as soon as they find a certificate.
func (r *resource) checkPage(ctx context.Context, e *endpoint) error {
	a, err := e.send(ctx, nil, nil)
	if e.owned && e.url.Scheme == "http" && (err != nil && ctx.Err() == nil || err == nil && a.StatusCode == http.StatusBadRequest) {
		secure := *e
		secure.url.Scheme = "https"
		if b, secureErr := secure.send(ctx, nil, nil); secureErr == nil || isCertificateError(secureErr) {
			*e, a, err = secure, b, secureErr
		}
	}
	if !isCertificateError(err) {
		return r.judgePage(*e, a, err)
	}
	// A restart does not renew a certificate, so only a service that is also broken has failed.
	anonymous := *e
	anonymous.url.User, anonymous.tls = nil, &tls.Config{InsecureSkipVerify: true, ServerName: e.tls.ServerName}
	a, again := anonymous.send(ctx, nil, nil)
	if failed := r.judgePage(anonymous, a, again); failed != nil {
		return failed
	}
	return failf(agent.Degraded, "%s: %v; check the certificate, ca_file and server_name", e.url.Redacted(), err)
}

func (r *resource) judgePage(e endpoint, a reply, err error) error {
	switch {
	case err != nil: // a generic error, which keeps its cause
		return fmt.Errorf("%s is running but not responding at %s: %w", r.name, e.url.Redacted(), err)
	case a.StatusCode >= http.StatusInternalServerError:
		return failf(agent.GenericError, "%s returned %s for %s", r.name, a.Status, e.url.Redacted())
	}
	return nil
}

// checkLogin requests a token from a Keystone resource that has credentials, which shows that it
// reaches its database. A refused password is no fault of the service.
func (r *resource) checkLogin(ctx context.Context, e endpoint) error {
	domain := blueprint.Domain{ID: "default"}
	account := blueprint.ServiceAccount{User: r.param("os_username"), Password: r.param("os_password"), Project: r.param("os_tenant_name"),
		UserDomain: domain, ProjectDomain: domain}
	if !r.service.tokens || account.User == "" || account.Password == "" || account.Project == "" {
		return nil
	}
	body, err := encodeLogin(account)
	if err != nil {
		return err
	}
	a, err := e.send(ctx, nil, body)
	return r.judgePage(e, a, err)
}
