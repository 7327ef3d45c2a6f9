package access

import (
	"crypto/tls"
	"slices"
	"testing"

	"mainstay/cib"
	"mainstay/ops"
)

// Addresses limit the login, and the session when it goes on at another node.
func TestAddresses(t *testing.T) {
	for _, kind := range []ops.CredentialKind{ops.KindToken, ops.KindCertificate} {
		h := registered(t, nil)
		made := must(h.gates["n1"].Issue(cib.Account{Name: "root"}, ops.IssueCredential{Name: "wall", Kind: kind, From: []string{"10.0.0.7", "10.1.0.9/24", "fe80::/64"}}))
		enter := func(address string) (ops.Session, error) {
			q, from := presenting(made)
			from.Address = address
			return h.gates["n2"].LogIn(t.Context(), q, from)
		}
		for _, address := range []string{"10.0.0.7", "10.1.0.200", "::ffff:10.0.0.7", "fe80::1%eth0"} {
			_, err := h.gates["n1"].LogIn(t.Context(), ops.LogIn{Code: must(enter(address)).Codes["n1"]}, Origin{Address: "10.0.0.8"})
			refused(t, "handed over", err)
		}
		for _, address := range []string{"10.0.0.8", "10.1.1.1", "fd00::1", ""} {
			_, err := enter(address)
			refused(t, address, err)
		}
		h.gates["n2"].grant(made.ID).From = nil
		_, err := enter("10.0.0.8")
		refused(t, "an earlier release dropped the addresses", err)
	}
}

// presenting is the login with a token or a certificate.
func presenting(made ops.Issued) (ops.LogIn, Origin) {
	if made.Kind == ops.KindCertificate {
		return ops.LogIn{}, Origin{Certificate: must(tls.X509KeyPair([]byte(made.Secret), []byte(made.Secret))).Leaf.Raw}
	}
	return ops.LogIn{Code: made.Secret}, Origin{}
}

func FuzzNetworks(f *testing.F) {
	for _, text := range []string{"10.0.0.7", "10.0.0.7/8", "::/0", "::ffff:10.0.0.7", "fe80::1%eth0", ""} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if list, err := networks([]string{text}); err == nil && (len(list) != 1 || !slices.Equal(list, must(networks(list)))) {
			t.Errorf("%q becomes %q", text, list)
		}
	})
}
