package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mainstay/internal/face"
)

// TestTicketCheck shows what a site's handler says, without any daemon.
func TestTicketCheck(t *testing.T) {
	dir := t.TempDir()
	handler := filepath.Join(dir, "ready")
	conf := filepath.Join(dir, "geo.conf")
	if err := os.WriteFile(conf, fmt.Appendf(nil, "port = 19933\nsite = 127.0.9.12\nticket = db\nbefore-acquire-handler = %s now\nticket = web\n", handler), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, x := range []struct {
		script string
		code   face.Code
		says   string
	}{
		{"echo $BOOTH_TICKET at $BOOTH_LOCAL is ready", face.OK, handler + " now: ok after N s\n    db at 127.0.9.12 is ready\nweb\n  no before-acquire-handler\n"},
		{"echo the disk is away; exit 3", face.Error, "exit status 3 after N s\n    the disk is away\n"},
	} {
		if err := os.WriteFile(handler, []byte("#!/bin/sh\n"+x.script+"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
		out, code := atSite(t, "", "ticket", "--config", conf, "check")
		out = regexp.MustCompile(`after [0-9.]+ s`).ReplaceAllString(out, "after N s")
		if code != x.code || !strings.Contains(out, x.says) {
			t.Errorf("exit %d, want %d and %q:\n%s", code, x.code, x.says, out)
		}
	}
	if out, code := atSite(t, "", "ticket", "--config", conf, "check", "none"); code != face.NoSuch {
		t.Errorf("an unknown ticket: exit %d\n%s", code, out)
	}
}
