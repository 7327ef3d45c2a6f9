//go:build e2e

package shells

import (
	"flag"
	"path/filepath"
	"strings"
	"testing"

	"mainstay/internal/lab/playground"
)

var root = flag.String("root", "", "Debian 13 root file system (make debian13-root)")

// startPacemaker replaces the services that Debian enables with a cluster on the playground's networks.
const startPacemaker = `set -e
until systemctl is-active -q dbus.socket 2>/dev/null; do sleep 0.2; done
systemctl stop pcsd pcsd-ruby 'postgresql*' pacemaker corosync
systemctl -q disable sbd
rm -rf /var/lib/pacemaker/cib/*
{
  printf 'totem {\n version: 2\n cluster_name: playground\n token: 20000\n}\nquorum {\n provider: corosync_votequorum\n}\n'
  printf 'system {\n sched_rr: no\n allow_knet_handle_fallback: yes\n move_to_root_cgroup: no\n}\n'
  sed -n '/^nodelist/,/^}/p' /etc/mainstay/cluster.conf
} >/etc/corosync/corosync.conf
systemctl reset-failed
systemctl start pacemaker`

// openDebian13 starts nodes with systemd on the Debian 13 root, which run Mainstay or Pacemaker.
func openDebian13(t *testing.T, nodes int, peer bool) *playground.Room {
	t.Helper()
	if *root == "" {
		t.Fatal("this test needs -root; run make debian13")
	}
	o := playground.Options{Root: *root, Systemd: true, Nodes: nodes, Binary: build(t), Dir: *dir}
	if peer {
		o.Payload = []string{"/bin/sleep", "infinity"}
	}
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

// TestDebian13Shells has the unmodified crmsh 5 and pcs 0.12 drive a Mainstay cluster, and compares
// their output with that recorded on Pacemaker 3.0.0.
func TestDebian13Shells(t *testing.T) {
	for _, name := range []string{"crmsh-5", "pcs-0.12"} {
		t.Run(name, func(t *testing.T) {
			r := openDebian13(t, 3, *record)
			check := compareRecord
			if *record {
				check = writeRecord
				for _, node := range r.Nodes() {
					awaitSystemd(t, r, node)
					if _, err := r.Exec(t.Context(), node, "sh", "-c", startPacemaker); err != nil {
						t.Fatal(err)
					}
				}
			}
			steps := readSession(t, name)
			replies := playSession(t, r, name, steps)
			for i := range replies { // crm_attribute keeps the two spaces of Pacemaker 2
				replies[i].text = strings.ReplaceAll(replies[i].text, "status  name=standby", "status name=standby")
			}
			check(t, filepath.Join("testdata", name+".peer"), steps, replies)
		})
	}
}

// awaitSystemd waits until commands on a node run in the namespaces of its systemd.
func awaitSystemd(t *testing.T, r *playground.Room, node string) {
	t.Helper()
	if _, err := r.Exec(t.Context(), node, "timeout", "120", "sh", "-c", "until [ -d /run/systemd/system ]; do sleep 0.1; done"); err != nil {
		t.Fatal(err)
	}
}

// TestDebian13StoredCIB checks that crmsh 5, which falls back to Pacemaker's cib.xml while
// pacemaker.service is inactive, cannot report a change to that file as committed.
func TestDebian13StoredCIB(t *testing.T) {
	r := openDebian13(t, 1, false)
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
