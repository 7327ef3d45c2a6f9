package ovsdb

import (
	"bufio"
	"context"
	"crypto/fips140"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
)

// TLS names the PEM files with which a server authenticates itself, its peers and its clients. The
// zero value means plain TCP.
type TLS struct {
	Certificate string // with its key
	Authority   string
}

// scheme begins the addresses of the servers.
func (t TLS) scheme() string {
	if t.Certificate == "" {
		return "tcp:"
	}
	return "ssl:"
}

func (t TLS) listServerFlags() []string {
	if t.Certificate == "" {
		return nil
	}
	return []string{"--private-key=" + t.Certificate, "--certificate=" + t.Certificate, "--ca-cert=" + t.Authority}
}

type dialer interface {
	DialContext(ctx context.Context, network, address string) (net.Conn, error)
}

// newDialer returns a dialer for the clients' port.
func (t TLS) newDialer() (dialer, error) {
	if t.Certificate == "" {
		return new(net.Dialer), nil
	}
	own, err := tls.LoadX509KeyPair(t.Certificate, t.Certificate)
	if err != nil {
		return nil, fmt.Errorf("load the certificate %s: %w", t.Certificate, err)
	}
	text, err := os.ReadFile(t.Authority)
	if err != nil {
		return nil, fmt.Errorf("load the CA certificate: %w", err)
	}
	trusted := x509.NewCertPool()
	if !trusted.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("%s contains no certificate in PEM format", t.Authority)
	}
	return &tls.Dialer{Config: &tls.Config{Certificates: []tls.Certificate{own}, RootCAs: trusted}}, nil
}

// changeScheme gives the Raft addresses in a stopped server's file the configured scheme.
//
// Open vSwitch can do so only by creating a new cluster from one copy, which may be outdated. Here
// every server keeps its ID, log and vote. To Raft, servers with different schemes are merely
// partitioned, so no order of conversions and crashes loses a committed change.
func (s *store) changeScheme() error {
	return s.replace(func(_ content, next string) error {
		in, err := os.Open(s.file())
		if err != nil {
			return err
		}
		defer in.Close()
		out, err := os.OpenFile(next, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o640)
		if err != nil {
			return err
		}
		fips140.WithoutEnforcement(func() { err = copyWithScheme(out, in, s.tls.scheme()) })
		return errors.Join(err, out.Close())
	})
}

// copyWithScheme copies a clustered file, without an incomplete last record.
func copyWithScheme(out io.Writer, in io.Reader, scheme string) error {
	replacer := strings.NewReplacer(`"tcp:`, `"`+scheme, `"ssl:`, `"`+scheme)
	for r := (&recordReader{in: bufio.NewReader(in)}); ; {
		var record map[string]json.RawMessage
		if err := r.next(&record); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		for _, field := range []string{"local_address", "prev_servers", "servers"} {
			if addresses, found := record[field]; found {
				record[field] = json.RawMessage(replacer.Replace(string(addresses)))
			}
		}
		text, err := formatRecord(clusteredFormat, record)
		if err == nil {
			_, err = out.Write(text)
		}
		if err != nil {
			return err
		}
	}
}
