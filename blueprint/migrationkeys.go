package blueprint

import (
	"crypto/ecdsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/binary"
	"math/big"

	"mainstay/internal/pure/pki"
)

// The keys and certificates for migrations are functions of the seed. Every controller therefore
// renders the same bundle for a compute node, and nothing expires on a host that is never updated.

// must returns the result of an operation that cannot fail for a derived P-256 key.
func must[T any](result T, err error) T {
	if err != nil {
		panic(err)
	}
	return result
}

func (s Secrets) deriveKey(name string) (*ecdsa.PrivateKey, string) {
	key, text, err := pki.DeriveKey(s.Key(name))
	return must(key, err), text
}

// issueMigrationCertificate returns a host's certificate as a client and server, in PEM format.
// libvirt gives full control to any client of its CA, so that CA signs nothing else.
func (s Secrets) issueMigrationCertificate(n Node) (authority, certificate, key string) {
	template := pki.DescribeAuthority("Mainstay migration CA")
	template.SubjectKeyId = s.Key("migration.authority.id")[:20]
	ca := must(pki.Issue(template, s.Key("migration.authority"), nil))
	// No key usage: libvirt would require key encipherment, which an ECDSA key cannot have.
	host := x509.Certificate{SerialNumber: new(big.Int).SetBytes(s.Key("migration.serial." + n.Name + " " + n.Address.String())[:16]),
		Subject: pkix.Name{CommonName: n.Name}, BasicConstraintsValid: true,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}}
	host.IPAddresses = append(host.IPAddresses, n.Address.AsSlice())
	own := must(pki.Issue(host, s.Key("migration.host."+n.Name), ca))
	return ca.CertificatePEM, own.CertificatePEM, own.KeyPEM
}

// deriveSSHKey returns a private key, and its public key in the format of authorized_keys.
func (s Secrets) deriveSSHKey(name string) (private, public string) {
	const algorithm = "ecdsa-sha2-nistp256"
	key, private := s.deriveKey(name)
	var blob []byte // RFC 5656, section 3.1
	for _, field := range []string{algorithm, "nistp256", string(must(key.PublicKey.Bytes()))} {
		blob = append(binary.BigEndian.AppendUint32(blob, uint32(len(field))), field...)
	}
	return private, algorithm + " " + base64.StdEncoding.EncodeToString(blob)
}
