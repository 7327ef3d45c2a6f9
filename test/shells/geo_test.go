//go:build e2e

package shells

import (
	"context"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
)

// TestGeo has Debian's crmsh make the cluster a site among others, and have it join sites that
// there are. (It cannot make an arbitrator: Debian's systemd refuses to enable booth's unit.)
func TestGeo(t *testing.T) {
	r, err := playground.Open(playground.Options{Plain: true, Systemd: true, Binary: build(t), Dir: *dir})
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
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	run := func(node, command, says string) string {
		t.Helper()
		out, err := r.ExecInput(ctx, node, nil, "/bin/bash", "-c", command)
		if err != nil || !strings.Contains(string(out), says) || strings.Contains(string(out), "ERROR") {
			t.Fatalf("%s on %s: %v, want %q in\n%s", command, node, err, says, out)
		}
		return string(out)
	}
	for _, node := range r.Nodes() {
		run(node, "sed -i 's/cluster_name:.*/cluster_name: playground/' /etc/corosync/corosync.conf", "")
	}
	run("node1", "crm_attribute -n stonith-enabled -v false", "")
	run("node1", "mkdir -p -m 700 /run/sshd /root/.ssh; ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519; cp /root/.ssh/id_ed25519.pub /root/.ssh/authorized_keys; /usr/sbin/sshd", "")
	key := run("node1", "cat /root/.ssh/id_ed25519", "PRIVATE KEY")
	run("node3", "mkdir -p -m 700 /root/.ssh; cat >/root/.ssh/id_ed25519 <<E\n"+key+"E\nchmod 600 /root/.ssh/id_ed25519; ssh -o StrictHostKeyChecking=accept-new 10.107.2.11 true", "")

	run("node1", `crm cluster geo_init -y -a 10.107.2.13 -s "playground=10.107.2.50 other=10.107.2.51" -t db 2>&1`, "Configure cluster resources for booth")
	run("node1", "crm configure delete booth-ip booth-site; crm configure show", "")
	run("node3", `crm cluster geo_join -y -c 10.107.2.11 -s "playground=10.107.2.50 other=10.107.2.51" 2>&1`, "Configure cluster resources for booth")
	for _, node := range []string{"node1", "node2"} { // csync2 would have done this
		config := run("node3", "tar -C /etc -cf - booth | base64", "")
		run(node, "base64 -d <<E | tar -C /etc -xf -\n"+config+"E", "")
	}
	run("node3", "systemd-run -q mainstay arbitrator", "")
	run("node1", "crm resource start g-booth; mainstay wait; crm resource status booth-site", "is running on: node1")
	run("node1", "booth grant -F db; timeout 20 sh -c 'until crm_ticket -t db -G granted | grep true; do sleep 0.2; done'; mainstay ticket", "arbitrator  db: 10.107.2.50")
	run("node1", "crm site ticket show db", "granted")
}
