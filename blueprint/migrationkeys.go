package blueprint

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/binary"
	"encoding/pem"
	"math/big"
	"time"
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

func encodePEM(kind string, der []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
}

func (s Secrets) deriveKey(name string) (key *ecdsa.PrivateKey, text string) {
	scalar := s.Key(name)
	scalar[0] &= 0x7f // below the order of the curve
	key = must(ecdsa.ParseRawPrivateKey(elliptic.P256(), scalar))
	return key, encodePEM("PRIVATE KEY", must(x509.MarshalPKCS8PrivateKey(key)))
}

// issueMigrationCertificate returns a host's certificate as a client and server, in PEM format.
// libvirt gives full control to any client of its CA, so that CA signs nothing else.
func (s Secrets) issueMigrationCertificate(n Node) (authority, certificate, key string) {
	from, until := time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC), time.Date(2099, 1, 1, 0, 0, 0, 0, time.UTC)
	signer, _ := s.deriveKey("migration.authority")
	ca := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "Mainstay migration CA"}, NotBefore: from, NotAfter: until,
		SubjectKeyId: s.Key("migration.authority.id")[:20], IsCA: true, BasicConstraintsValid: true, MaxPathLenZero: true, KeyUsage: x509.KeyUsageCertSign}
	own, key := s.deriveKey("migration.host." + n.Name)
	// No key usage: libvirt would require key encipherment, which an ECDSA key cannot have.
	host := &x509.Certificate{SerialNumber: new(big.Int).SetBytes(s.Key("migration.serial." + n.Name + " " + n.Address.String())[:16]),
		Subject: pkix.Name{CommonName: n.Name}, NotBefore: from, NotAfter: until, BasicConstraintsValid: true,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}}
	host.IPAddresses = append(host.IPAddresses, n.Address.AsSlice())
	sign := func(subject *x509.Certificate, holder *ecdsa.PrivateKey) string {
		return encodePEM("CERTIFICATE", must(x509.CreateCertificate(nil, subject, ca, holder.Public(), signer))) // nil: a deterministic signature
	}
	return sign(ca, signer), sign(host, own), key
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
