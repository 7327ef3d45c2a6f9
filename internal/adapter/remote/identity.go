package remote

import (
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"math/big"
	"time"
)

// Keys are the cluster's keys, the newest first. A machine that has one is of the cluster.
type Keys func() ([][]byte, error)

// The two ends show different certificates, so that neither can be told its own.
const (
	memberEnd = "mainstay remote node: member"
	remoteEnd = "mainstay remote node: executor"
)

// private derives the private key of one end from a cluster key.
func private(key []byte, end string) (ed25519.PrivateKey, error) {
	seed, err := hkdf.Key(sha256.New, key, nil, end, ed25519.SeedSize)
	if err != nil {
		return nil, fmt.Errorf("authentication key: %w", err)
	}
	return ed25519.NewKeyFromSeed(seed), nil
}

// certificate is what an end shows: its name is nobody's concern, its key is all.
func certificate(key []byte, end string) (tls.Certificate, error) {
	own, err := private(key, end)
	if err != nil {
		return tls.Certificate{}, err
	}
	frame := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: time.Unix(0, 0), NotAfter: time.Unix(1<<32, 0)}
	der, err := x509.CreateCertificate(rand.Reader, frame, frame, own.Public(), own)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: own}, err
}

// secure is the TLS configuration of one end, which takes nobody but the other end of
// a machine that has one of the keys. Speaks are the protocols besides this package's own.
func secure(keys Keys, own, other string, speaks ...string) (*tls.Config, error) {
	known, err := keys()
	if err != nil {
		return nil, err
	}
	if len(known) == 0 {
		return nil, errors.New("remote nodes require an authentication key, but this cluster has none")
	}
	cert, err := certificate(known[0], own)
	if err != nil {
		return nil, err
	}
	shared := known[0]
	return &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{cert}, ClientAuth: tls.RequireAnyClientCert, NextProtos: speaks,
		SessionTicketsDisabled: true, // none could be used: each link has a configuration of its own
		InsecureSkipVerify:     true, // no authority signs these; the key itself is looked at:
		VerifyConnection: func(s tls.ConnectionState) error {
			for _, key := range known {
				if want, err := private(key, other); err == nil && len(s.PeerCertificates) > 0 && want.Public().(ed25519.PublicKey).Equal(s.PeerCertificates[0].PublicKey) {
					shared = key
					return nil
				}
			}
			return errors.New("the peer uses a different authentication key")
		},
		// During a rotation, either end may lack the newest key. The member names its newest, the
		// remote node shows that one if it has it, and the member answers with the one that was shown.
		ServerName: markOf(known[:1]),
		GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
			for _, key := range known[1:] {
				if markOf([][]byte{key}) == hello.ServerName {
					cert, err := certificate(key, own)
					return &cert, err
				}
			}
			return &cert, nil
		},
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			cert, err := certificate(shared, own)
			return &cert, err
		},
	}, nil
}
