package cloudkeys

import (
	"crypto/rand"
	"crypto/x509"
	"fmt"
	"net"
	"strconv"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/pure/pki"
)

// The validity of a generated certificate, and how long before its end it is renewed.
const (
	validity    = 90 * 24 * time.Hour
	renewBefore = 30 * 24 * time.Hour
)

// authority is the cloud's own CA. It is derived from the seed, so that every controller can
// issue its own certificates, and no private key needs to be copied.
type authority struct{ *pki.Identity }

func deriveAuthority(seed []byte) (*authority, error) {
	secrets := blueprint.Secrets{Seed: seed}
	name := fmt.Sprintf("Mainstay OpenStack CA %x", secrets.Key("tls.name")[:4])
	ca, err := pki.Issue(pki.DescribeAuthority(name), secrets.Key("tls.authority"), nil)
	return &authority{ca}, err
}

// describeServer returns the template of a certificate for host names and addresses.
func describeServer(names []string) x509.Certificate {
	template := x509.Certificate{KeyUsage: x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}}
	for _, name := range names {
		if ip := net.ParseIP(name); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, name)
		}
	}
	return template
}

// describeMember returns the template for a server that is also a client of its peers. Galera's
// state transfer identifies the joining server by its common name, and Erlang looks for a node's
// address among the DNS names.
func describeMember(addresses []string) x509.Certificate {
	template := describeServer(addresses)
	template.Subject.CommonName, template.DNSNames = addresses[0], addresses
	template.ExtKeyUsage = append(template.ExtKeyUsage, x509.ExtKeyUsageClientAuth)
	return template
}

// issue returns a new certificate and its key.
func (a *authority) issue(template x509.Certificate, generation int, now time.Time) (string, error) {
	template.Subject.Organization, template.Subject.SerialNumber = []string{"OpenStack"}, strconv.Itoa(generation)
	template.NotBefore = now.Add(-24 * time.Hour) // for clients whose clocks are behind
	template.NotAfter = now.Add(validity)
	secret := make([]byte, 32)
	rand.Read(secret)
	issued, err := pki.Issue(template, secret, a.Identity)
	if err != nil {
		return "", err
	}
	return issued.CertificatePEM + issued.KeyPEM, nil
}

// listCertifiedAddresses returns the addresses in a member's certificate of this CA, even if it has expired.
func (a *authority) listCertifiedAddresses(text string) []string {
	leaf, err := parseLeaf(text)
	if err != nil || leaf.CheckSignatureFrom(a.Certificate) != nil {
		return nil
	}
	return leaf.DNSNames
}

// isCurrent reports whether text is a certificate of this CA that needs no renewal.
func (a *authority) isCurrent(text string, names []string, generation int, now time.Time) bool {
	leaf, err := parseLeaf(text)
	if err != nil || leaf.CheckSignatureFrom(a.Certificate) != nil {
		return false
	}
	for _, name := range names {
		if leaf.VerifyHostname(name) != nil {
			return false
		}
	}
	return leaf.NotBefore.Before(now) && leaf.NotAfter.Sub(now) > renewBefore && leaf.Subject.SerialNumber == strconv.Itoa(generation)
}
