package shipped

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"slices"

	"mainstay/agent"
)

// endpoint is an HTTP server that the agent sends requests to.
type endpoint struct {
	url   url.URL
	tls   *tls.Config
	owned bool // the service's own processes listen there
}

// reply is a response whose body has been read.
type reply struct {
	*http.Response
	body []byte
}

// maxReply is large enough for any page that a check reads.
const maxReply = 1 << 20

// findEndpoint returns the page that the monitor requests.
func (d *daemon) findEndpoint(open []socket) (endpoint, error) {
	page := d.param("url")
	if page == "" {
		return d.findLocalEndpoint(open)
	}
	u, err := url.Parse(page)
	if err != nil {
		return endpoint{}, failf(agent.NotConfigured, "invalid url: %v", errors.Unwrap(err))
	}
	e := endpoint{url: *u, owned: isOwned(u, open)}
	e.tls, err = d.configureTLS(e.owned)
	return e, err
}

func (d *daemon) findLocalEndpoint(open []socket) (endpoint, error) {
	at, err := d.address(open, d.spec.Port)
	if err != nil {
		return endpoint{}, err
	}
	e := endpoint{url: url.URL{Scheme: "http", Host: at.String()}, owned: true}.at(d.spec.HealthPath)
	if d.param("ca_file") != "" || d.param("server_name") != "" {
		e.url.Scheme = "https"
	}
	e.tls, err = d.configureTLS(true)
	return e, err
}

// isOwned reports whether a URL leads to one of the listening sockets. Host names other than
// localhost do not count, because they can resolve to anything.
func isOwned(u *url.URL, open []socket) bool {
	host, port := u.Hostname(), u.Port()
	if host == "localhost" {
		host = "127.0.0.1"
	}
	if port == "" {
		port = map[string]string{"http": "80", "https": "443"}[u.Scheme]
	}
	at, err := netip.ParseAddrPort(net.JoinHostPort(host, port))
	return err == nil && slices.ContainsFunc(open, func(s socket) bool {
		return s.state == listening && (s.local == at || s.local.Port() == at.Port() && s.local.Addr().IsUnspecified() && isLocal(at.Addr()))
	})
}

func isLocal(ip netip.Addr) bool {
	all, _ := net.InterfaceAddrs() // without them, only loopback addresses count
	return ip.IsLoopback() || slices.ContainsFunc(all, func(a net.Addr) bool {
		p, err := netip.ParsePrefix(a.String())
		return err == nil && p.Addr() == ip
	})
}

// configureTLS verifies any other server fully. The service's own socket already proves who
// answers, and its certificate seldom names the local address, so there only the parameters
// ask for verification.
func (d *daemon) configureTLS(owned bool) (*tls.Config, error) {
	roots, err := readAuthorities(d.param("ca_file"))
	if err != nil {
		return nil, err
	}
	c := &tls.Config{RootCAs: roots, ServerName: d.param("server_name")}
	c.InsecureSkipVerify = owned && c.ServerName == ""
	if c.InsecureSkipVerify && roots != nil {
		c.VerifyConnection = func(s tls.ConnectionState) error {
			options := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool()}
			for _, cert := range s.PeerCertificates[1:] {
				options.Intermediates.AddCert(cert)
			}
			if _, err := s.PeerCertificates[0].Verify(options); err != nil {
				return &tls.CertificateVerificationError{Err: err}
			}
			return nil
		}
	}
	return c, nil
}

// readAuthorities returns nil, which selects the system's authorities, if file is "". An
// unusable file is no reason to restart a running service.
func readAuthorities(file string) (*x509.CertPool, error) {
	if file == "" {
		return nil, nil
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, failf(agent.Degraded, "cannot read the CA file: %v", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(text) {
		return nil, failf(agent.Degraded, "the CA file %s contains no PEM certificate", file)
	}
	return roots, nil
}

// at returns another page of the same server. The path may have a query.
func (e endpoint) at(path string) endpoint {
	if ref, err := url.Parse(path); err == nil {
		e.url.Path, e.url.RawPath, e.url.RawQuery = ref.Path, "", ref.RawQuery
	}
	return e
}

// isTrusted reports whether the server may receive credentials.
func (e endpoint) isTrusted() bool {
	return e.owned || e.url.Scheme == "https" && !e.tls.InsecureSkipVerify
}

// send makes one request, a POST if it has a body. Errors contain nothing that was sent, and no
// client port, so that the same fault always has the same reason.
func (e endpoint) send(ctx context.Context, header http.Header, body []byte) (reply, error) {
	method := http.MethodGet
	if body != nil {
		method = http.MethodPost
	}
	q, err := http.NewRequestWithContext(ctx, method, e.url.String(), bytes.NewReader(body))
	if err != nil {
		return reply{}, errors.New("invalid URL")
	}
	if header != nil {
		q.Header = header.Clone()
	}
	q.Header.Set("Content-Type", "application/json")
	client := http.Client{
		Transport:     &http.Transport{DisableKeepAlives: true, TLSClientConfig: e.tls}, // and no proxy
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	a, err := client.Do(q)
	if err != nil {
		return reply{}, simplify(err)
	}
	defer a.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(a.Body, maxReply)) // most callers need only the status
	return reply{a, text}, nil
}

var errTimedOut = errors.New("timed out")

func simplify(err error) error {
	var request *url.Error
	var network *net.OpError
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return errTimedOut
	case errors.As(err, &network):
		return network.Err
	case errors.As(err, &request):
		return request.Err
	}
	return err
}

func isCertificateError(err error) bool {
	var bad *tls.CertificateVerificationError
	return errors.As(err, &bad)
}
