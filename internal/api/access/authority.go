package access

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net"
	"slices"
	"time"
)

// Authority is the cluster's own certificate authority. Its key follows from the cluster's,
// so each node has it and none has to send it; a new cluster key makes a new authority. It is
// good for the cluster's nodes alone: who trusts it gives away nothing else.
type Authority struct {
	key     *ecdsa.PrivateKey
	cert    *x509.Certificate
	cluster string
}

// served is how long a node's certificate is good; browsers take none for longer.
const served = 800 * 24 * time.Hour

// NewAuthority makes the authority of a cluster: the same one wherever key, name and hosts,
// which are the nodes' names and addresses, are the same.
func NewAuthority(secret []byte, cluster string, hosts []string) (*Authority, error) {
	key, err := keyFrom(secret)
	if err != nil {
		return nil, fmt.Errorf("derive the cluster's CA key: %w", err)
	}
	names, addrs := split(hosts)
	t := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "Mainstay cluster " + cluster},
		NotBefore: time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC), NotAfter: time.Date(2099, 1, 1, 0, 0, 0, 0, time.UTC),
		IsCA: true, BasicConstraintsValid: true, MaxPathLenZero: true, KeyUsage: x509.KeyUsageCertSign,
		PermittedDNSDomainsCritical: true, PermittedDNSDomains: names}
	for _, ip := range addrs {
		t.PermittedIPRanges = append(t.PermittedIPRanges, &net.IPNet{IP: ip, Mask: net.CIDRMask(8*len(ip), 8*len(ip))})
	}
	der, err := x509.CreateCertificate(rand.Reader, t, t, key.Public(), steady{key})
	if err != nil {
		return nil, fmt.Errorf("create the cluster's CA certificate: %w", err)
	}
	cert, err := x509.ParseCertificate(der)
	return &Authority{key, cert, cluster}, err
}

// steady signs the same text by the same signature each time.
type steady struct{ *ecdsa.PrivateKey }

// Sign implements crypto.Signer.
func (s steady) Sign(_ io.Reader, digest []byte, opts crypto.SignerOpts) ([]byte, error) {
	return s.PrivateKey.Sign(nil, digest, opts)
}

// keyFrom derives a key. A number that is none of the curve's is as good as impossible; the
// next is taken then.
func keyFrom(secret []byte) (*ecdsa.PrivateKey, error) {
	for i := range 8 {
		number, err := hkdf.Key(sha256.New, secret, nil, fmt.Sprintf("mainstay certificate authority %d", i), 32)
		if err != nil {
			return nil, err
		}
		if key, err := ecdsa.ParseRawPrivateKey(elliptic.P256(), number); err == nil {
			return key, nil
		}
	}
	return nil, errors.New("the authentication key does not yield a valid private key")
}

// split tells names from addresses. This machine itself is among them: consoles are reached
// through tunnels.
func split(hosts []string) (names []string, addrs []net.IP) {
	for _, h := range append(slices.Clone(hosts), "localhost", "127.0.0.1", "::1") {
		ip := net.ParseIP(h)
		if v4 := ip.To4(); v4 != nil {
			ip = v4
		}
		switch {
		case ip == nil && h != "" && !slices.Contains(names, h):
			names = append(names, h)
		case ip != nil && !slices.ContainsFunc(addrs, ip.Equal):
			addrs = append(addrs, ip)
		}
	}
	slices.Sort(names)
	slices.SortFunc(addrs, func(a, b net.IP) int { return slices.Compare(a, b) })
	return names, addrs
}

// PEM is the authority's certificate, for browsers.
func (a *Authority) PEM() []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: a.cert.Raw})
}

// Issue makes a certificate and a key for a node: PEM, the key last.
func (a *Authority) Issue(node string, hosts []string, now time.Time) ([]byte, error) {
	names, addrs := split(hosts)
	return a.issue(&x509.Certificate{Subject: pkix.Name{CommonName: node}, DNSNames: names, IPAddresses: addrs,
		NotAfter: now.Add(served), ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}}, now)
}

// IssueClient does the same for a browser or a program.
func (a *Authority) IssueClient(name string, now, until time.Time) ([]byte, error) {
	return a.issue(&x509.Certificate{Subject: pkix.Name{CommonName: name}, NotAfter: until, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}, now)
}

func (a *Authority) issue(t *x509.Certificate, now time.Time) ([]byte, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("generate a key: %w", err)
	}
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 120))
	if err != nil {
		return nil, fmt.Errorf("generate a serial number: %w", err)
	}
	t.SerialNumber, t.KeyUsage = serial, x509.KeyUsageDigitalSignature
	t.NotBefore = now.Add(-24 * time.Hour) // clocks differ
	der, err := x509.CreateCertificate(rand.Reader, t, a.cert, key.Public(), a.key)
	if err != nil {
		return nil, fmt.Errorf("create a certificate for %s: %w", t.Subject.CommonName, err)
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, fmt.Errorf("encode a key: %w", err)
	}
	out := append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), a.PEM()...)
	return append(out, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})...), nil
}
