package access

import (
	"context"
	"encoding/hex"
	"os"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/ops"
)

func (h *house) addEve(t *testing.T, node, password string) ops.Issued {
	return must(h.gates[node].AddAccount(t.Context(), ops.AddAccount{Name: "eve", Password: password, Mode: ops.ModeLook}))
}

// opens tells whether a password lets eve in.
func (h *house) opens(t *testing.T, node, password string) bool {
	_, err := h.gates[node].LogIn(t.Context(), ops.LogIn{User: "eve", Password: password}, Origin{})
	return err == nil
}

// Stored hashes must stay valid. This one was computed by libargon2.
func TestHash(t *testing.T) {
	if got := hex.EncodeToString(Salted{"open sesame", "5nuvir77rrln4bhp"}.Hash()); got != "2d0b13da603f964b2a108cb19d1ec0137d8278889dedd5a2e298d9b14b67bdf8" {
		t.Error(got)
	}
}

// An account is valid on every node, and each of these ends its sessions.
func TestAccountSessionsEnd(t *testing.T) {
	for _, x := range []struct {
		how, then string // the password afterwards
		end       func(h *house, id string)
	}{
		{"removed", "", func(h *house, _ string) { must(0, h.gates["n1"].RemoveAccount("eve")) }},
		{"revoked", "", func(h *house, id string) { must(0, h.gates["n1"].Revoke(id)) }},
		{"new key", "the first", func(h *house, _ string) { h.keys = [][]byte{[]byte("another key")} }},
		{"password set", "the second", func(h *house, _ string) { must(0, h.gates["n1"].SetPassword(t.Context(), "eve", "the second")) }},
		{"password changed", "the second", func(h *house, _ string) {
			must(h.gates["n2"].Visitor(h.enter(t, "n1", ops.LogIn{User: "eve", Password: "the first", NewPassword: "the second"}).Token))
		}},
	} {
		h := registered(t, nil)
		made, g := h.addEve(t, "n1", "the first"), h.gates["n2"]
		s := h.enter(t, "n1", ops.LogIn{Code: h.enter(t, "n2", ops.LogIn{User: "eve", Password: "the first"}).Codes["n1"]})
		if v := must(g.Visitor(s.Token)); v.Name != "eve" || v.Mode != ops.ModeLook || len(g.Credentials()) != 1 {
			t.Errorf("%+v, %v", v, g.Credentials())
		}
		if strings.Contains(string(must(os.ReadFile(g.cfg.Registry.file))), "the first") {
			t.Error("the file has the password")
		}
		x.end(h, made.ID)
		_, err := g.Visitor(s.Token)
		refused(t, x.how, err)
		for _, password := range []string{"the first", "the second"} {
			if got := h.opens(t, "n2", password); got != (password == x.then) {
				t.Errorf("%s: %q opens: %t", x.how, password, got)
			}
		}
	}
}

func TestAccountsRefused(t *testing.T) {
	h := registered(t, nil)
	h.addEve(t, "n1", "the first")
	g := h.gates["n2"]
	for _, name := range []string{"", "root", "hacluster", "ann", "eve", "a b", "uid:7"} {
		if _, err := g.AddAccount(t.Context(), ops.AddAccount{Name: name, Password: "long enough"}); err == nil {
			t.Errorf("%q is added", name)
		}
	}
	if g.SetPassword(t.Context(), "eve", "short") == nil || g.SetPassword(t.Context(), "bob", "long enough") == nil || g.RemoveAccount("bob") == nil {
		t.Error("a short password or an unknown account is taken")
	}
	for _, user := range []string{"eve", "ann"} { // a wrong password; a Unix user
		if _, err := g.LogIn(t.Context(), ops.LogIn{User: user, Password: "ann's", NewPassword: "long enough"}, Origin{}); err == nil {
			t.Errorf("%s changes the password", user)
		}
	}
	if !h.opens(t, "n2", "the first") {
		t.Error("a refusal changed the password")
	}
}

// A throttled try costs no hash, and the owner gets in later.
func TestAccountThrottled(t *testing.T) {
	h := registered(t, nil)
	h.addEve(t, "n1", "the first")
	hash, hashes := h.gates["n1"].cfg.Hash, 0
	h.gates["n1"].cfg.Hash = func(ctx context.Context, s Salted) ([]byte, error) { hashes++; return hash(ctx, s) }
	for range 20 {
		h.opens(t, "n1", "mistyped")
	}
	if h.opens(t, "n1", "the first") || hashes != freeTries+1 {
		t.Errorf("not throttled: %d hashes", hashes)
	}
	if h.now = h.now.Add(longestWait); !h.opens(t, "n1", "the first") {
		t.Error("locked out")
	}
}

func TestAccountGetsNoUnixGroups(t *testing.T) {
	h := registered(t, nil)
	h.addEve(t, "n1", "the first")
	g := h.gates["n2"]
	g.cfg.Account = func(name string) cib.Account { return cib.Account{Name: name, Groups: []string{"haclient"}} }
	v := must(g.Visitor(h.enter(t, "n2", ops.LogIn{User: "eve", Password: "the first"}).Token))
	h.now = h.now.Add(time.Hour)
	if v = must(g.Visitor(must(g.Session(t.Context(), v)).Token)); v.Groups != nil {
		t.Errorf("the renewed session has %v", v.Groups)
	}
}

// Two partitions change one account, and agree when they meet.
func TestAccountInPartitions(t *testing.T) {
	away := map[string]bool{"n1": true, "n2": true}
	h := registered(t, away)
	set := func(node, password string) {
		h.now = h.now.Add(time.Hour)
		must(0, h.gates[node].SetPassword(t.Context(), "eve", password))
	}
	meet := func(accounts int) {
		t.Helper()
		for _, way := range [][2]string{{"n1", "n2"}, {"n2", "n1"}} {
			must(0, h.gates[way[1]].cfg.Registry.Merge(h.gates[way[0]].cfg.Registry.records()))
			if list := h.gates[way[1]].Credentials(); len(list) != accounts {
				t.Fatalf("%s has %v", way[1], list)
			}
		}
	}
	h.addEve(t, "n1", "the first")
	h.addEve(t, "n2", "the other")
	meet(2)
	set("n2", "the earlier")
	set("n1", "the later")
	meet(1)
	if !h.opens(t, "n1", "the later") || !h.opens(t, "n2", "the later") {
		t.Error("the later password does not count")
	}
	must(0, h.gates["n1"].RemoveAccount("eve"))
	set("n2", "too late")
	meet(0)
}

// Another node adds the same name while this one hashes the password.
func TestAccountAddedMeanwhile(t *testing.T) {
	h := registered(t, nil)
	g := h.gates["n2"]
	g.cfg.Hash = func(_ context.Context, s Salted) ([]byte, error) {
		h.addEve(t, "n1", "the first")
		return s.Hash(), nil
	}
	if _, err := g.AddAccount(t.Context(), ops.AddAccount{Name: "eve", Password: "the second"}); err == nil || len(g.Credentials()) != 1 {
		t.Errorf("%v, %v", err, g.Credentials())
	}
}
