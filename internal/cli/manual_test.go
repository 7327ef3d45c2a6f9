package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mainstay/internal/cli/manual"
	"mainstay/internal/face"
	"mainstay/internal/text/roff"
)

// Every command has a manual page that tells its flags, and the overview names it.
func TestManualPages(t *testing.T) {
	s := newSession(&face.Env{Stdin: strings.NewReader(""), Stdout: &bytes.Buffer{}, Stderr: &bytes.Buffer{}, Getenv: func(string) string { return "" }})
	pages := manual.Pages(newRoot(s))
	for _, c := range commands(s) {
		if c.Hidden {
			continue
		}
		page := pages["mainstay-"+c.Name()+".8"]
		if !strings.Contains(page, roff.Escape(c.Short)) || !strings.Contains(pages["mainstay.8"], "\n.B "+roff.Escape(c.Name())+"\n") {
			t.Errorf("%s is not described", c.Name())
		}
	}
	for name, want := range map[string]string{"mainstay-status.8": `\-\-watch`, "mainstay-node.8": ".SH NODE STANDBY", "mainstay-cluster.conf.5": ".B token\n"} {
		if !strings.Contains(pages[name], want) {
			t.Errorf("%s lacks %q:\n%s", name, want, pages[name])
		}
	}
}

// Tools are linked in a directory that is not there yet.
func TestInstallTools(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new", "tools")
	var out bytes.Buffer
	env := &face.Env{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Getenv: func(string) string { return "" }}
	if code := Run(t.Context(), env, []string{"mainstay", "install-tools", dir, "--program", "/x/mainstay"}); code != face.OK {
		t.Fatalf("exit %d: %s", code, &out)
	}
	for _, name := range []string{"crm_mon", "pacemaker-fenced", "crm", "pcs"} {
		if to, err := os.Readlink(filepath.Join(dir, name)); err != nil || to != "/x/mainstay" {
			t.Errorf("%s is a link to %q: %v", name, to, err)
		}
	}
}
