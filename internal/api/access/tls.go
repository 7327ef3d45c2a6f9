package access

import (
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
)

// pinnedName is the server name by which another cluster asks for the certificate that the
// cluster's authority issued, also where browsers get the operator's own.
const pinnedName = "cluster.mainstay.invalid"

// Serving is the TLS configuration of a console. Issued is what Authority.Issue made; own, if not
// empty, is the operator's certificate with its key.
func Serving(issued, own []byte) (*tls.Config, error) {
	ours, err := tls.X509KeyPair(issued, issued)
	if err != nil {
		return nil, err
	}
	shown := ours
	if len(own) > 0 {
		if shown, err = tls.X509KeyPair(own, own); err != nil {
			return nil, err
		}
	}
	authority, err := x509.ParseCertificate(ours.Certificate[len(ours.Certificate)-1])
	if err != nil {
		return nil, err
	}
	// Naming the authority keeps browsers from offering other certificates. The daemon judges a
	// certificate at the login, where the page can tell why one is refused.
	clients := x509.NewCertPool()
	clients.AddCert(authority)
	return &tls.Config{MinVersion: tls.VersionTLS13, ClientAuth: tls.RequestClientCert, ClientCAs: clients,
		GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
			if hello.ServerName == pinnedName {
				return &ours, nil
			}
			return &shown, nil
		}}, nil
}

// fingerprint names an authority by its key: its certificate changes with the list of nodes.
func fingerprint(authority *x509.Certificate) string {
	return fmt.Sprintf("%x", sha256.Sum256(authority.RawSubjectPublicKeyInfo))
}

// Pinned is the TLS configuration of a client that talks to the nodes of one cluster alone.
func Pinned(pin string) *tls.Config {
	return &tls.Config{MinVersion: tls.VersionTLS13, ServerName: pinnedName,
		InsecureSkipVerify: true, // the check below takes the place of the system's authorities
		VerifyConnection: func(s tls.ConnectionState) error {
			chain := s.PeerCertificates
			if len(chain) != 2 || fingerprint(chain[1]) != pin {
				return errors.New("the certificate does not match the share token; create a new share token if that cluster's authentication key has changed")
			}
			roots := x509.NewCertPool()
			roots.AddCert(chain[1])
			_, err := chain[0].Verify(x509.VerifyOptions{Roots: roots, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}})
			return err
		}}
}

// PinnedToIssuer is Pinned for the CA that issued a node's own certificate (PEM, with the key):
// it accepts the other nodes of the same cluster.
func PinnedToIssuer(issued []byte) (*tls.Config, error) {
	ours, err := tls.X509KeyPair(issued, issued)
	if err != nil {
		return nil, err
	}
	authority, err := x509.ParseCertificate(ours.Certificate[len(ours.Certificate)-1])
	if err != nil {
		return nil, err
	}
	return Pinned(fingerprint(authority)), nil
}
