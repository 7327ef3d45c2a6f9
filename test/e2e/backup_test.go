//go:build e2e

package e2e

import (
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/ops"
)

// TestBackupAndRestore undoes a change, then wipes all nodes and rebuilds the cluster from a backup.
func TestBackupAndRestore(t *testing.T) {
	const limit, archive = 3 * time.Minute, "/root/cluster.tar.bz2"
	x := site{
		prepare: func(t *testing.T, g *rig, node string) {
			g.put(t, node, "/usr/lib/ocf/resource.d/test/guarded", guarded)
			g.sh(t, node, "chmod 755 /usr/lib/ocf/resource.d/test/guarded")
		},
		crm: `
primitive guarded ocf:test:guarded params passwd=sesame op monitor interval=5 timeout=60 op start interval=0 timeout=60 op stop interval=0 timeout=60
location guarded-first guarded inf: node1
primitive geo ocf:pacemaker:Dummy op monitor interval=60 timeout=60 op start interval=0 timeout=60 op stop interval=0 timeout=60
rsc_ticket geo-needs-ticket site: geo loss-policy=stop
`,
		ready: func(s *ops.Status) bool { return place(s, "guarded") == "node1" },
		limit: limit,
	}
	g := x.open(t)
	refuse := func(node, command, message string) {
		t.Helper()
		if out := g.sh(t, node, "! %s 2>&1", command); !strings.Contains(out, message) {
			t.Fatalf("%s: want a refusal with %q:\n%s", command, message, out)
		}
	}
	g.sh(t, "node1", "cibsecret stash guarded passwd && crm_ticket --ticket site --grant --force")
	g.sh(t, "node1", "echo correct-horse-battery-staple | mainstay console account add ann")
	g.cluster(t, limit, "the ticket's resource to start", func(s *ops.Status) bool { return place(s, "geo") != "" && calm(s) })

	good := g.sh(t, "node2", "mainstay configure versions --limit 1 | awk '{print $1; exit}'")
	g.sh(t, "node3", "mainstay resource stop guarded --wait")
	if out := g.sh(t, "node2", "mainstay configure versions --diff --limit 1"); !strings.Contains(out, "root on node3: mainstay resource stop guarded") || !strings.Contains(out, "target-role=Stopped") {
		t.Errorf("the last version lacks its author or its change:\n%s", out)
	}
	if out := g.sh(t, "node2", "mainstay configure rollback %s --yes --wait", good); !strings.Contains(strings.ToLower(out), "start") {
		t.Errorf("the preview does not show the start:\n%s", out)
	}
	g.sh(t, "node2", "mainstay resource locate guarded")

	const fingerprint = "cibadmin --query --scope configuration; mainstay console ca; mainstay console account list; cat /etc/*/authkey | sha256sum"
	before := g.sh(t, "node2", fingerprint)
	if out := g.sh(t, "node2", "mainstay pcs config backup /root/cluster 2>&1 && stat -c '%%a %%U' %s", archive); out != "600 root" {
		t.Fatalf("the backup has warnings or is not private: %s", out)
	}
	data := g.run(t, "node2", "cat", archive)
	refuse("node2", "mainstay restore --force "+archive, "node daemon")

	wipe := func(node string) {
		t.Helper()
		if err := g.StopDaemon(node); err != nil {
			t.Fatal(err)
		}
		g.sh(t, node, "find /var/lib/mainstay /run/mainstay -mindepth 1 -delete && "+
			"rm -rf /etc/mainstay /etc/corosync/corosync.conf /etc/corosync/authkey /var/lib/pacemaker/lrm /run/guarded.passwd")
		g.put(t, node, archive, data)
	}
	for _, n := range slices.Backward(g.Nodes()) {
		wipe(n)
	}
	refuse("node1", "head -c -20 "+archive+" | mainstay restore -", "damaged")
	g.sh(t, "node1", "mainstay restore %s", archive)
	g.sh(t, "node2", "mainstay restore - < %s", archive)
	g.sh(t, "node3", "mainstay pcs config restore --local %s", archive)
	for _, n := range g.Nodes() {
		if err := g.StartDaemon(n); err != nil {
			t.Fatal(err)
		}
	}
	x.whole(t, g)
	if after := g.sh(t, "node3", fingerprint); after != before {
		t.Errorf("before the backup:\n%s\nafter the restore:\n%s", before, after)
	}
	g.says(t, limit, "node1", "sesame", "cat /run/guarded.passwd")
	if status := g.sh(t, "node1", "cibadmin --query --scope status"); strings.Contains(status, `granted="true"`) || place(g.look(t), "geo") != "" {
		t.Errorf("the restore granted the ticket:\n%s", status)
	}

	// A node that is restored into a running cluster must not bring back the older state.
	g.sh(t, "node1", "cibsecret set guarded passwd newer && crm_attribute --node node1 --name rack --update 7")
	wipe("node3")
	g.sh(t, "node3", "mainstay restore --start %s", archive)
	x.whole(t, g)
	g.says(t, limit, "node3", "newer\n7", "cibsecret get guarded passwd && crm_attribute --node node1 --name rack --query --quiet")
	g.says(t, limit, "node3", "no superseded changes", "mainstay configure lost")
}
