//go:build e2e

package shells

import (
	"flag"
	"strings"
	"testing"

	"mainstay/internal/lab/playground"
)

var root = flag.String("root", "", "Debian 13 root file system (make debian13-root)")

// openDebian13 starts one node with systemd on the Debian 13 root.
func openDebian13(t *testing.T) *playground.Room {
	t.Helper()
	if *root == "" {
		t.Fatal("this test needs -root; run make debian13")
	}
	o := playground.Options{Root: *root, Systemd: true, Nodes: 1, Binary: build(t), Dir: *dir}
	r, err := playground.Open(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := r.Close(); err != nil {
			t.Errorf("close the playground: %v", err)
		}
	})
	if err := r.Bring(t.Context()); err != nil {
		t.Fatal(err)
	}
	return r
}

// TestDebian13StoredCIB checks that crmsh 5, which falls back to Pacemaker's cib.xml while
// pacemaker.service is inactive, cannot report a change to that file as committed.
func TestDebian13StoredCIB(t *testing.T) {
	r := openDebian13(t)
	const stored = "/var/lib/pacemaker/cib/cib.xml"
	run := func(script string) (string, error) {
		out, err := r.Exec(t.Context(), "node1", "sh", "-c", "exec 2>&1; "+script)
		return string(out), err
	}
	before, err := run("crm_attribute -n stonith-enabled -v false && cibadmin -Q | tee " + stored)
	if err != nil {
		t.Fatal(err, before)
	}
	for _, state := range []struct{ name, prepare string }{
		{"with Mainstay stopped", "systemctl stop pacemaker"},
		{"without the alias", "rm /usr/local/lib/systemd/system/pacemaker.service && systemctl daemon-reload && systemctl start mainstay"},
	} {
		if out, err := run(state.prepare); err != nil {
			t.Fatal(err, out)
		}
		for _, command := range []string{
			`printf 'show\nproperty maintenance-mode=true\ncommit\n' | crm -F configure`,
			`printf 'show\nproperty maintenance-mode=true\ncommit replace\n' | crm -F configure`,
			`printf 'show\nstandby node1\n' | crm node`,
		} {
			out, err := run(command)
			if err == nil || !strings.Contains(out, "Pacemaker's stored CIB") {
				t.Errorf("%s: %s: error %v, output:\n%s", state.name, command, err, out)
			}
		}
		if after, err := run("cat " + stored); err != nil || after != before {
			t.Errorf("%s: error %v, and the file is now:\n%s", state.name, err, after)
		}
	}
}
