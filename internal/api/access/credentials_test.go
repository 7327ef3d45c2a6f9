package access

import (
	"crypto/tls"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/internal/text/token"
	"mainstay/ops"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// registered is a house of n1 and n2 with registries. Those in away hear nothing.
func registered(t *testing.T, away map[string]bool) *house {
	h, dir := newHouse("n1", "n2"), t.TempDir()
	for name, g := range h.gates { //order: each by itself
		g.cfg.Authority = func() (*Authority, error) { return NewAuthority(h.keys[0], "shop", []string{"n1"}) }
		g.cfg.Consoles = func() map[string]string { return map[string]string{"n1": "https://n1:7630"} }
		g.cfg.Registry = must(OpenRegistry(filepath.Join(dir, name), g.cfg.Now, func(list []Record) {
			for to, other := range h.gates { //order: all of them
				if !away[to] {
					must(0, other.cfg.Registry.Merge(list))
				}
			}
		}))
	}
	return h
}

func (h *house) issue(user string, kind ops.CredentialKind) ops.Issued {
	return must(h.gates["n1"].Issue(cib.Account{Name: user, Groups: []string{"haclient"}}, ops.IssueCredential{Name: "laptop", Kind: kind, Mode: ops.ModeLook, Days: 1}))
}

// A credential is good on every node, and ends with all its sessions in each of these ways.
func TestCredentialsEnd(t *testing.T) {
	for how, end := range map[string]func(h *house, id string){ //order: each by itself
		"revoked": func(h *house, id string) { must(0, h.gates["n1"].Revoke(id)) },
		"expired": func(h *house, _ string) { h.now = h.now.Add(time.Hour) },
		"new key": func(h *house, _ string) { h.keys = [][]byte{[]byte("another key")} },
	} {
		for _, kind := range []ops.CredentialKind{ops.KindToken, ops.KindCertificate} {
			h := registered(t, nil)
			made, g := h.issue("ann", kind), h.gates["n2"]
			q, from := presenting(made)
			h.now = h.now.Add(23 * time.Hour)
			s := must(g.LogIn(t.Context(), q, from))
			handed := h.enter(t, "n1", ops.LogIn{Code: s.Codes["n1"]})
			if handed.User != "ann" || handed.Mode != ops.ModeLook || len(g.Credentials()) != 1 {
				t.Errorf("%s: %+v, %v", kind, handed.Me, g.Credentials())
			}
			end(h, made.ID)
			_, err := g.LogIn(t.Context(), q, from)
			refused(t, how+": a login", err)
			_, err = g.Visitor(handed.Token)
			refused(t, how+": the session", err)
			if list := g.Credentials(); len(list) > 0 {
				t.Errorf("%s, and still listed: %v", how, list)
			}
		}
	}
}

func TestCredentialsRefused(t *testing.T) {
	h := registered(t, nil)
	for _, user := range []string{"old", "joe"} { // expired; no longer in the group
		_, err := h.gates["n1"].LogIn(t.Context(), ops.LogIn{Code: h.issue(user, ops.KindToken).Secret}, Origin{})
		refused(t, user, err)
	}
	for _, q := range []ops.IssueCredential{{Kind: "token"}, {Name: "a\nb", Kind: "token"}, {Name: "a"}, {Name: "a", Kind: "token", Days: -1}, {Name: "a", Kind: "token", Mode: "root"},
		{Name: "a", Kind: "token", From: []string{"wall"}}, {Name: "a", Kind: "token", From: []string{""}}, {Name: "a", Kind: "token", From: []string{"10.0.0.0/33"}}} {
		if _, err := h.gates["n1"].Issue(cib.Account{Name: "root"}, q); err == nil {
			t.Errorf("%+v is issued", q)
		}
	}
}

// A member that missed a revocation does not bring the credential back, not after a restart either.
func TestRegistryMerges(t *testing.T) {
	away := map[string]bool{}
	h := registered(t, away)
	old := h.issue("ann", ops.KindToken)
	away["n2"] = true
	must(0, h.gates["n1"].Revoke(old.ID))
	next := h.issue("ann", ops.KindToken)
	clear(away)
	for _, name := range []string{"n2", "n1"} {
		c := &h.gates[name].cfg
		c.Registry = must(OpenRegistry(c.Registry.file, c.Now, c.Registry.tell))
		c.Registry.Share()
	}
	for name, g := range h.gates { //order: each by itself
		if list := g.Credentials(); len(list) != 1 || list[0].ID != next.ID {
			t.Errorf("%s has %v", name, list)
		}
		if strings.Contains(string(must(os.ReadFile(g.cfg.Registry.file))), next.Secret) {
			t.Errorf("%s keeps the secret", name)
		}
	}
}

// A share trusts the nodes of its cluster, also new ones and those with a certificate of the
// operator's. It trusts neither another cluster nor the holder of a client certificate.
func TestPinned(t *testing.T) {
	h := registered(t, nil)
	share := must(readShare(h.issue("ann", ops.KindShare).Secret, h.now))
	grown := must(NewAuthority(h.keys[0], "shop", []string{"n1", "n9"}))
	node := must(grown.Issue("n9", []string{"n9"}, time.Now()))
	foreign := must(must(NewAuthority([]byte("another key"), "shop", nil)).Issue("n1", nil, time.Now()))
	for i, x := range []struct {
		issued, own []byte
		good        bool
	}{{node, nil, true}, {node, foreign, true}, {foreign, nil, false}, {must(grown.IssueClient("ann", time.Now(), time.Now().Add(time.Hour))), nil, false}} {
		port := must(net.Listen("tcp", "127.0.0.1:0"))
		go func() {
			c := tls.Server(must(port.Accept()), must(Serving(x.issued, x.own)))
			defer c.Close()
			_ = c.Handshake() // the client's verdict counts
		}()
		c := tls.Client(must(net.Dial("tcp", port.Addr().String())), Pinned(share.Fingerprint))
		if err := c.Handshake(); (err == nil) != x.good {
			t.Errorf("case %d: %v", i, err)
		}
		c.Close()
		port.Close()
	}
}

func FuzzShare(f *testing.F) {
	for _, at := range []string{"https://n1:7630", "javascript:alert(1)", "https://n1/path", "https://a@n1"} {
		f.Add(token.Write(sharePrefix, ops.OtherCluster{Addresses: []string{at}, Token: "t", Fingerprint: "f", Expires: time.Unix(1, 0)}))
	}
	f.Fuzz(func(t *testing.T, word string) {
		c, err := readShare(word, time.Unix(0, 0))
		for _, at := range c.Addresses {
			if host, ok := strings.CutPrefix(at, "https://"); err == nil && (!ok || strings.ContainsAny(host, "/@?#")) {
				t.Errorf("%q is taken for a console", at)
			}
		}
	})
}
