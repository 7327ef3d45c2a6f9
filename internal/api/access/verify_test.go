package access

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"mainstay/cib"
	"mainstay/ops"
)

func TestDisabledUserLosesAccess(t *testing.T) {
	for how, disable := range map[string]func(*Config){ //order: independent cases
		"deleted": func(c *Config) { c.Account = func(name string) cib.Account { return cib.Account{Name: name} } },
		"removed from the group": func(c *Config) {
			c.Account = func(name string) cib.Account { return cib.Account{Name: name, Groups: []string{"users"}} }
		},
		"locked": func(c *Config) { c.Password = func(context.Context, string, *string) error { return errWrong() } },
	} {
		h := registered(t, nil)
		g := h.gates["n1"]
		g.cfg.FindUser = func(_ context.Context, name string) ([]string, error) { return nil, UnknownUser(name) }
		token := h.issue("ann", ops.KindToken).Secret
		s := h.enter(t, "n2", ops.LogIn{Code: token})
		v := must(g.Verify(t.Context(), must(g.Visitor(s.Token))))
		disable(&g.cfg)
		h.now = h.now.Add(recheckInterval)
		_, err := g.Verify(t.Context(), v)
		refused(t, how+": open session", err)
		for _, code := range []string{token, s.Codes["n1"]} {
			_, err := g.LogIn(t.Context(), ops.LogIn{Code: code}, Origin{})
			refused(t, how+": login", err)
		}
		h.enter(t, "n1", ops.LogIn{Code: h.code(t, "n1", "root", "")})
	}
}

func TestLockedPassword(t *testing.T) {
	file := filepath.Join(t.TempDir(), "shadow")
	must(0, os.WriteFile(file, []byte("anna:!$y$a$b:1::\nann:$y$a$b:1::\nnew:!:1::\nsystem:!*:1::\n"), 0o600))
	refused(t, "locked", checkUnlocked(file, "anna"))
	for _, user := range []string{"ann", "new", "system", "unlisted"} {
		if err := checkUnlocked(file, user); err != nil {
			t.Errorf("%s: %v", user, err)
		}
	}
	if checkUnlocked(t.TempDir(), "ann") == nil {
		t.Error("an unreadable file counts as unlocked")
	}
}
