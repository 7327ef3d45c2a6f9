package ticketctl

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mainstay/ops"
)

func TestAPISeparatesRemedy(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string, mode os.FileMode) string {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.WriteFile(path, []byte(text), mode), os.Chmod(path, mode)); err != nil {
			t.Fatal(err)
		}
		return path
	}
	const members = "site = 127.0.0.1\nsite = 127.0.0.2\narbitrator = 127.0.0.3\nticket = db\n"
	for name, config := range map[string]string{
		"syntax":     "port = many\n" + members,
		"encoding":   "\xff\x01" + members,
		"public key": "authfile = " + write("public", "long enough for a key", 0o644) + "\n" + members,
		"short key":  "authfile = " + write("short", "x", 0o600) + "\n" + members,
	} {
		_, err := API(write("booth.conf", config, 0o600), filepath.Join(dir, "api.sock"))(t.Context(), ops.ReadTickets{})
		var p *ops.Problem
		if !errors.As(err, &p) || p.Kind != ops.Failed || p.Remedy == "" || !strings.Contains(p.Msg, dir) || strings.Contains(p.Msg, p.Remedy) {
			t.Errorf("%s: got %#v", name, err)
		}
	}
}
