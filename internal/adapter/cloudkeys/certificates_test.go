package cloudkeys

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"os"
	"strings"
	"testing"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/pure/pki"
)

func TestGeneratedCertificateIsRenewed(t *testing.T) {
	nodes := newControllers(t, t.TempDir(), 2)
	settings := Settings{Names: map[string][]string{blueprint.PublicCertificate: {"cloud.example.org", "203.0.113.5"}}}
	other, err := nodes[1].Certificates(seed, settings)
	must(t, err)
	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM([]byte(other[blueprint.AuthorityFile]))
	n, previous := nodes[0], ""
	put(t, n.path(blueprint.PublicCertificate), "")
	for _, c := range []struct {
		day, generation int
		renewed         bool
	}{{0, 0, true}, {59, 0, false}, {61, 0, true}, {61, 1, true}, {62, 1, false}, {500, 1, true}} {
		n.Now, settings.Generation = start.AddDate(0, 0, c.day), c.generation
		must(t, n.SetSettings(t.Context(), settings))
		must(t, n.Maintain(t.Context(), false))
		text, err := os.ReadFile(n.path(blueprint.PublicCertificate))
		must(t, err)
		leaf, err := parseLeaf(string(text))
		must(t, err)
		for _, name := range settings.Names[blueprint.PublicCertificate] {
			if _, err := leaf.Verify(x509.VerifyOptions{Roots: trusted, DNSName: name, CurrentTime: n.Now}); err != nil {
				t.Errorf("%+v: %v", c, err)
			}
		}
		if (string(text) != previous) != c.renewed {
			t.Errorf("%+v: renewed is %t", c, !c.renewed)
		}
		previous = string(text)
	}
	if own, _ := n.Certificates(seed, settings); own[blueprint.AuthorityFile] != other[blueprint.AuthorityFile] {
		t.Error("the nodes derive different CA certificates")
	}
}

func issueParts(t *testing.T, at time.Time) (certificate, key, chain string) {
	ca, err := deriveAuthority([]byte("operator"))
	must(t, err)
	text, err := ca.issue(describeServer([]string{"*.example.org"}), 0, at)
	must(t, err)
	i := strings.Index(text, "-----BEGIN PRIVATE")
	return text[:i], text[i:], ca.CertificatePEM
}

func issueRSA(t *testing.T, bits int, usage []x509.ExtKeyUsage) string {
	key, err := rsa.GenerateKey(rand.Reader, bits)
	must(t, err)
	template := &x509.Certificate{DNSNames: []string{"cloud.example.org"}, NotBefore: start, NotAfter: start.Add(validity), ExtKeyUsage: usage}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	must(t, err)
	return pki.EncodePEM("CERTIFICATE", der) + pki.EncodePEM("RSA PRIVATE KEY", x509.MarshalPKCS1PrivateKey(key))
}

func TestParseCertificate(t *testing.T) {
	certificate, key, chain := issueParts(t, start)
	old, oldKey, _ := issueParts(t, start.AddDate(-1, 0, 0))
	for _, text := range []string{certificate + chain + key, key + chain + certificate + certificate, "Bag Attributes\r\n" + strings.ReplaceAll(certificate+key+chain, "\n", "\r\n")} {
		if got, err := ParseCertificate([]byte(text), "cloud.example.org", start); err != nil || got != certificate+chain+key {
			t.Errorf("%v\n%s", err, got)
		}
	}
	stranger, err := deriveAuthority(seed)
	must(t, err)
	for want, text := range map[string]string{
		"no valid certificate of the issuer": certificate + key + stranger.CertificatePEM, "has 1024 bits": issueRSA(t, 1024, nil),
		"incompatible key usage": issueRSA(t, 2048, []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}),
		"no certificate":         key, "no private key": certificate, "belongs to none": certificate + oldKey, "valid only from": old + oldKey,
		"is encrypted": certificate + strings.ReplaceAll(key, "PRIVATE", "ENCRYPTED PRIVATE"),
	} {
		if _, err := ParseCertificate([]byte(text), "cloud.example.org", start); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
	if _, err := ParseCertificate([]byte(certificate+key), "cloud.example.com", start); err == nil {
		t.Error("accepted a certificate for another host")
	}
	if !IsOlder(old+oldKey, certificate+key) || IsOlder(certificate+key, old+oldKey) || IsOlder(old+oldKey, "") {
		t.Error("IsOlder is wrong")
	}
}

func TestExpiryIsReported(t *testing.T) {
	n := newControllers(t, t.TempDir(), 1)[0]
	certificate, key, _ := issueParts(t, start)
	must(t, n.SetSettings(t.Context(), Settings{Certificate: certificate + key}))
	must(t, n.Maintain(t.Context(), false))
	n.Now = start.Add(validity - warnBefore + time.Hour)
	if err := n.Maintain(t.Context(), false); err == nil || !strings.Contains(err.Error(), "expires on 2030-04-01") {
		t.Errorf("got %v", err)
	}
}

func TestSilentSystemdIsAnError(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("PATH", dir)
	for script, want := range map[string][2]bool{"echo active": {true, false}, "echo inactive; exit 3": {false, false}, "exit 1": {false, true}} {
		must(t, os.WriteFile(dir+"/systemctl", []byte("#!/bin/sh\n"+script+"\n"), 0o700))
		if active, err := isHAProxyActive(t.Context()); active != want[0] || (err != nil) != want[1] {
			t.Errorf("%q: active %t, error %v", script, active, err)
		}
	}
}

func TestFindMissingIssuer(t *testing.T) {
	certificate, key, chain := issueParts(t, start)
	for text, want := range map[string]bool{certificate + key: true, certificate + chain + key: false, issueRSA(t, 2048, nil): false} {
		if got := FindMissingIssuer(text, start); (got != "") != want {
			t.Errorf("got %q for\n%s", got, text)
		}
	}
}
