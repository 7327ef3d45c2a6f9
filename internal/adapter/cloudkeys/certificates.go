package cloudkeys

import (
	"bytes"
	"context"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/pure/pki"
)

// warnBefore is how long before its end the operator's certificate is reported.
const warnBefore = 14 * 24 * time.Hour

// reloadTimeout is longer than systemd's own limit for a reload.
const reloadTimeout = 2 * time.Minute

func parseLeaf(text string) (*x509.Certificate, error) {
	pair, err := tls.X509KeyPair([]byte(text), []byte(text))
	return pair.Leaf, err
}

// ParseCertificate validates the operator's PEM files for a host, whatever their order. It
// returns the certificate, its chain and its key as HAProxy expects them.
func ParseCertificate(text []byte, host string, now time.Time) (string, error) {
	var chain []string
	key := ""
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		encoded := pki.EncodePEM(block.Type, block.Bytes)
		switch {
		case block.Type == "CERTIFICATE" && !slices.Contains(chain, encoded):
			chain = append(chain, encoded)
		case block.Type == "ENCRYPTED PRIVATE KEY" || block.Headers["DEK-Info"] != "":
			return "", errors.New("the private key is encrypted; decrypt it with \"openssl pkey\"")
		case strings.HasSuffix(block.Type, "PRIVATE KEY"):
			key = encoded
		}
	}
	if len(chain) == 0 {
		return "", errors.New("no certificate in PEM format found")
	}
	if key == "" {
		return "", errors.New("no private key in PEM format found")
	}
	for i, own := range chain {
		leaf, err := parseLeaf(own + key)
		if err != nil {
			continue
		}
		issuers := strings.Join(slices.Delete(chain, i, i+1), "")
		if err := checkCertificate(leaf, issuers, host, now); err != nil {
			return "", err
		}
		return own + issuers + key, nil
	}
	return "", errors.New("the private key belongs to none of the certificates")
}

// checkCertificate rejects what HAProxy or its clients would. It trusts the given issuers, because
// the clients' CAs are not known.
func checkCertificate(leaf *x509.Certificate, issuers, host string, now time.Time) error {
	if now.After(leaf.NotAfter) || now.Before(leaf.NotBefore) {
		return fmt.Errorf("the certificate is valid only from %s to %s", leaf.NotBefore.Format(time.RFC3339), leaf.NotAfter.Format(time.RFC3339))
	}
	if key, ok := leaf.PublicKey.(*rsa.PublicKey); ok && key.N.BitLen() < 2048 {
		return fmt.Errorf("the RSA key has %d bits, but OpenSSL requires 2048", key.N.BitLen())
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM([]byte(issuers)) {
		roots.AddCert(leaf)
	}
	_, err := leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: host, CurrentTime: now})
	if errors.As(err, new(x509.HostnameError)) {
		return fmt.Errorf("the certificate's subject alternative names are [%s], not %s", strings.Join(listNames(leaf), ", "), host)
	}
	if errors.As(err, new(x509.UnknownAuthorityError)) {
		return fmt.Errorf("the chain has no valid certificate of the issuer %q", leaf.Issuer)
	}
	return err
}

// FindMissingIssuer returns the issuer of a parsed certificate if neither the file nor this machine's
// trust store has it. That is an intermediate CA which the operator left out, or a private root.
func FindMissingIssuer(text string, now time.Time) string {
	pair, err := tls.X509KeyPair([]byte(text), []byte(text))
	if err != nil || len(pair.Certificate) > 1 || bytes.Equal(pair.Leaf.RawIssuer, pair.Leaf.RawSubject) {
		return ""
	}
	if _, err := pair.Leaf.Verify(x509.VerifyOptions{CurrentTime: now}); err == nil {
		return ""
	}
	return pair.Leaf.Issuer.String()
}

// Describe summarizes a certificate file without its key.
func Describe(text string) string {
	leaf, err := parseLeaf(text)
	if err != nil {
		return "no valid certificate"
	}
	return fmt.Sprintf("certificate for %s, issued by %s, valid until %s", strings.Join(listNames(leaf), ", "), leaf.Issuer, leaf.NotAfter.Format(time.DateOnly))
}

func listNames(leaf *x509.Certificate) []string {
	names := slices.Clone(leaf.DNSNames)
	for _, ip := range leaf.IPAddresses {
		names = append(names, ip.String())
	}
	return names
}

// IsOlder reports whether the first of two parsed certificates was issued before the second.
func IsOlder(first, second string) bool {
	a, errA := parseLeaf(first)
	b, errB := parseLeaf(second)
	return errA == nil && errB == nil && a.NotBefore.Before(b.NotBefore)
}

// Certificates returns what this node's certificate files should contain, and the CA certificate
// if a generated certificate is among them. It keeps a generated one until it is due for renewal.
func (n Node) Certificates(seed []byte, s Settings) (map[string]string, error) {
	ca, err := deriveAuthority(seed)
	if err != nil {
		return nil, err
	}
	out := map[string]string{}
	for file, names := range s.Names {
		if file == blueprint.PublicCertificate && s.Certificate != "" {
			out[file] = s.Certificate
			continue
		}
		out[blueprint.AuthorityFile] = ca.CertificatePEM
		have, err := os.ReadFile(n.path(file))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		if out[file] = string(have); !ca.isCurrent(out[file], names, s.Generation, n.Now) {
			if out[file], err = ca.issue(describeServer(names), s.Generation, n.Now); err != nil {
				return nil, err
			}
		}
	}
	return out, nil
}

func (n Node) requireSeed() ([]byte, error) {
	seed, err := n.Seed()
	if err == nil && seed == nil {
		err = errors.New("the cloud's seed is missing on this node; run \"cibsecret sync\" on another controller")
	}
	return seed, err
}

// syncCertificates replaces the outdated certificates of this node. It creates no file; apply does.
func (n Node) syncCertificates(ctx context.Context) error {
	settings, err := n.Settings()
	if err != nil || len(settings.Names) == 0 {
		return err
	}
	seed, err := n.requireSeed()
	if err != nil {
		return err
	}
	want, err := n.Certificates(seed, settings)
	if err != nil {
		return err
	}
	for file := range settings.Names {
		have, err := os.ReadFile(n.path(file))
		if errors.Is(err, fs.ErrNotExist) || string(have) == want[file] {
			continue
		}
		if err == nil {
			err = n.replaceCertificate(ctx, file, have, []byte(want[file]))
		}
		if err != nil {
			return fmt.Errorf("renew %s: %w", file, err)
		}
	}
	return nil
}

// checkExpiry fails if the operator's certificate is about to expire.
func (n Node) checkExpiry() error {
	settings, _ := n.Settings() // syncCertificates reports the error
	if leaf, err := parseLeaf(settings.Certificate); err == nil && leaf.NotAfter.Sub(n.Now) < warnBefore {
		return fmt.Errorf("the certificate of the public address expires on %s; replace its file and run \"mainstay openstack apply --all\"", leaf.NotAfter.Format(time.DateOnly))
	}
	return nil
}

// replaceCertificate restores the old file if HAProxy does not load the new one, so that the next
// call tries again.
func (n Node) replaceCertificate(ctx context.Context, file string, old, text []byte) error {
	if err := hostfs.WriteFile(n.path(file), text, 0o600); err != nil || n.Root != "" {
		return err
	}
	if err := ReloadHAProxy(ctx); err != nil {
		return errors.Join(err, hostfs.WriteFile(file, old, 0o600))
	}
	return nil
}

// ReloadHAProxy reloads HAProxy if it runs. Its old process completes the requests in progress.
func ReloadHAProxy(ctx context.Context) error {
	if _, err := os.Stat("/run/systemd/system"); errors.Is(err, fs.ErrNotExist) {
		return nil // systemd does not run
	}
	ctx, cancel := context.WithTimeout(ctx, reloadTimeout)
	defer cancel()
	if active, err := isHAProxyActive(ctx); !active {
		return err
	}
	if out, err := exec.CommandContext(ctx, "systemctl", "reload", "haproxy").CombinedOutput(); err != nil {
		return fmt.Errorf("reload HAProxy: %w: %s", err, strings.TrimSpace(string(out)))
	}
	return nil
}

// isHAProxyActive fails if systemd reports no state. The exit code alone would not distinguish
// a stopped unit from a systemd that does not respond.
func isHAProxyActive(ctx context.Context) (bool, error) {
	out, err := exec.CommandContext(ctx, "systemctl", "is-active", "haproxy").Output()
	if err != nil && strings.TrimSpace(string(out)) == "" {
		return false, fmt.Errorf("cannot determine whether HAProxy runs: systemctl: %w", err)
	}
	return err == nil, nil
}
