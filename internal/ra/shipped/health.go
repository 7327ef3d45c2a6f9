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
func (d *daemon) healthy(ctx context.Context, pids []int) error {
	peers := d.spec.listPeers()
	if d.spec.Port == 0 && len(peers) == 0 {
		return nil
	}
	open := sockets(pids)
	for _, name := range peers {
		port, err := d.port(name)
		if err != nil {
			return err
		}
		if port == 0 || name == brokerPort && agent.IsTrue(d.param("zeromq")) {
			continue
		}
		if !slices.ContainsFunc(open, func(s socket) bool { return s.state == established && int(s.remote.Port()) == port }) {
			return failf(agent.GenericError, "%s is running, but none of its processes is connected to port %d (%s)", d.name, port, name)
		}
	}
	switch {
	case d.spec.servesHTTP():
		return d.answers(ctx, open)
	case d.spec.Port == 0:
		return nil
	}
	port, err := d.port(listenPort)
	if err != nil {
		return err
	}
	_, err = d.address(open, port)
	return err
}

// address is where the service's own processes take connections to a port.
func (d *daemon) address(open []socket, port int) (netip.AddrPort, error) {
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
	return netip.AddrPort{}, failf(agent.GenericError, "%s is running but not listening on port %d", d.name, port)
}

// answers requests a page. Any status below 500 is healthy, because many pages are refused
// without a token. A request may take all the time that is left: it waits behind those of the
// clients, and a restart of an API that is merely busy would overload the others.
func (d *daemon) answers(ctx context.Context, open []socket) error {
	e, err := d.findEndpoint(open)
	if err != nil {
		return err
	}
	if err := d.checkPage(ctx, &e); err != nil {
		return err
	}
	if !e.isTrusted() && (d.spec.IssuesTokens || d.wantsDeepCheck()) {
		if e, err = d.findLocalEndpoint(open); err != nil || d.checkPage(ctx, &e) != nil {
			fmt.Fprintf(d.Err, "%s: sending no credentials: url is neither the service's own address nor verified HTTPS\n", d.name)
			return nil
		}
	}
	d.trusted = &e
	return d.checkLogin(ctx, e.at(tokensPath))
}

// checkPage switches e to HTTPS if the service turns out to serve that. Debian's init scripts
// enable it as soon as they find a certificate.
func (d *daemon) checkPage(ctx context.Context, e *endpoint) error {
	a, err := e.send(ctx, nil, nil)
	if e.owned && e.url.Scheme == "http" && (err != nil && ctx.Err() == nil || err == nil && a.StatusCode == http.StatusBadRequest) {
		secure := *e
		secure.url.Scheme = "https"
		if b, secureErr := secure.send(ctx, nil, nil); secureErr == nil || isCertificateError(secureErr) {
			*e, a, err = secure, b, secureErr
		}
	}
	if !isCertificateError(err) {
		return d.judgePage(*e, a, err)
	}
	// A restart does not renew a certificate, so only a service that is also broken has failed.
	anonymous := *e
	anonymous.url.User, anonymous.tls = nil, &tls.Config{InsecureSkipVerify: true, ServerName: e.tls.ServerName}
	a, again := anonymous.send(ctx, nil, nil)
	if failed := d.judgePage(anonymous, a, again); failed != nil {
		return failed
	}
	return failf(agent.Degraded, "%s: %v; check the certificate, ca_file and server_name", e.url.Redacted(), err)
}

func (d *daemon) judgePage(e endpoint, a reply, err error) error {
	switch {
	case err != nil: // a generic error, which keeps its cause
		return fmt.Errorf("%s is running but not responding at %s: %w", d.name, e.url.Redacted(), err)
	case a.StatusCode >= http.StatusInternalServerError:
		return failf(agent.GenericError, "%s returned %s for %s", d.name, a.Status, e.url.Redacted())
	}
	return nil
}

// checkLogin requests a token from a Keystone resource that has credentials, which shows that it
// reaches its database. A refused password is no fault of the service.
func (d *daemon) checkLogin(ctx context.Context, e endpoint) error {
	domain := blueprint.Domain{ID: "default"}
	account := blueprint.ServiceAccount{User: d.param("os_username"), Password: d.param("os_password"), Project: d.param("os_tenant_name"),
		UserDomain: domain, ProjectDomain: domain}
	if !d.spec.IssuesTokens || account.User == "" || account.Password == "" || account.Project == "" {
		return nil
	}
	body, err := encodeLogin(account)
	if err != nil {
		return err
	}
	a, err := e.send(ctx, nil, body)
	return d.judgePage(e, a, err)
}
