// Package pki issues the certificates of a generated cloud. Its signatures are deterministic, so
// controllers that derive the same keys also derive the same files.
package pki

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"math/big"
	"slices"
	"time"
)

// Identity is a certificate with its key.
type Identity struct {
	Certificate *x509.Certificate
	// CertificatePEM and KeyPEM are the contents of its files.
	CertificatePEM, KeyPEM string

	key *ecdsa.PrivateKey
}

// EncodePEM returns one PEM block.
func EncodePEM(kind string, der []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
}

// DeriveKey turns 32 secret bytes into a P-256 key, which it also returns in PEM format.
func DeriveKey(secret []byte) (*ecdsa.PrivateKey, string, error) {
	scalar := slices.Clone(secret)
	scalar[0] &= 0x7f // below the order of the curve
	key, err := ecdsa.ParseRawPrivateKey(elliptic.P256(), scalar)
	if err != nil {
		return nil, "", fmt.Errorf("derive a key: %w", err)
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	return key, EncodePEM("PRIVATE KEY", der), err
}

// DescribeAuthority returns the template of a CA that signs no other CA.
func DescribeAuthority(name string) x509.Certificate {
	return x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: name},
		IsCA: true, BasicConstraintsValid: true, MaxPathLenZero: true, KeyUsage: x509.KeyUsageCertSign}
}

// Issue certifies the key that derives from secret. Without an issuer, the certificate is
// self-signed. Without NotAfter, it outlasts the cloud. The default serial number follows from the key.
func Issue(template x509.Certificate, secret []byte, issuer *Identity) (*Identity, error) {
	key, keyPEM, err := DeriveKey(secret)
	if err != nil {
		return nil, err
	}
	if template.NotAfter.IsZero() {
		template.NotBefore = time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
		template.NotAfter = time.Date(2099, 1, 1, 0, 0, 0, 0, time.UTC)
	}
	if template.SerialNumber == nil {
		sum := sha256.Sum256(secret)
		template.SerialNumber = new(big.Int).SetBytes(sum[:16])
	}
	if issuer == nil {
		issuer = &Identity{Certificate: &template, key: key}
	}
	der, err := x509.CreateCertificate(nil, &template, issuer.Certificate, key.Public(), issuer.key)
	if err != nil {
		return nil, fmt.Errorf("create the certificate of %s: %w", template.Subject, err)
	}
	certificate, err := x509.ParseCertificate(der)
	return &Identity{certificate, EncodePEM("CERTIFICATE", der), keyPEM, key}, err
}
