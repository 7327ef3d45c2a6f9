//go:build e2e

package e2e

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/ops"
)

// sshSetup starts an sshd, and lets this node log in to all nodes with keys of the shared storage.
const sshSetup = `set -e
keys=/srv/san/ssh
if mkdir $keys 2>/dev/null; then
  for key in host user; do ssh-keygen -q -t ed25519 -N '' -f $keys/$key; done
  echo "* $(cat $keys/host.pub)" >$keys/known_hosts
fi
mkdir -p /run/sshd /root/.ssh
printf 'IdentityFile %s/user\nIdentitiesOnly yes\nUserKnownHostsFile %s/known_hosts\n' $keys $keys >/root/.ssh/config
install -m 644 $keys/user.pub /etc/ssh/test_keys
usermod -p '*' root
/usr/sbin/sshd -f /dev/null -h $keys/host -o AuthorizedKeysFile=/etc/ssh/test_keys \
  -o StrictModes=no -o 'Subsystem=sftp internal-sftp'`

func (g *rig) startSSH(t *testing.T) {
	t.Helper()
	for _, n := range g.Nodes() {
		g.sh(t, n, "%s", sshSetup)
	}
}

// expectOutput runs a shell command, and checks whether it succeeds and what it prints.
func (g *rig) expectOutput(t *testing.T, node, command string, succeeds bool, texts ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(g.ctx, 20*time.Minute)
	defer cancel()
	out, err := g.Exec(ctx, node, "/bin/sh", "-c", "exec 2>&1; "+command)
	if (err == nil) != succeeds || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(string(out), text) }) {
		t.Fatalf("%s on %s: %v; want %q in:\n%s", command, node, err, texts, out)
	}
	return string(out)
}

// awaitUnits waits until "systemctl is-active" or "is-enabled" gives these answers, node by node.
func (g *rig) awaitUnits(t *testing.T, question string, answers ...string) {
	t.Helper()
	for i, n := range g.Nodes() {
		g.says(t, time.Minute, n, answers[i], "systemctl %s mainstay || true", question)
	}
}

// wantNotes checks what the units of the stack did since the last check, on whatever node.
func (g *installation) wantNotes(t *testing.T, want ...string) {
	t.Helper()
	got := g.noted(t)
	if !slices.EqualFunc(got, want, strings.HasPrefix) {
		t.Fatalf("the units noted %q, want %q", got, want)
	}
}

// TestClusterLifecycle stops and starts a whole cluster from one node, with systemd and sshd.
func TestClusterLifecycle(t *testing.T) {
	t.Parallel()
	if *provide != "ring" {
		t.Skip("the playground does not run Corosync as a unit")
	}
	g := &installation{rig: installed.open(t)}
	installed.whole(t, g.rig)
	cuts := g.Cuts()
	g.noted(t)

	g.expectOutput(t, "node1", "mainstay cluster stop node2 node3; echo code $?", true, "loss of quorum", "code 107")
	g.expectOutput(t, "node1", "mainstay pcs cluster stop node9", false, "not a cluster node")
	g.expectOutput(t, "node1", "mainstay pcs cluster stop --all", true, "node3: Stopping Cluster")
	g.wantNotes(t, "stop top", "stop base")
	g.awaitUnits(t, "is-active", "inactive", "inactive", "inactive")

	g.expectOutput(t, "node2", "mainstay cluster start --all", false, "cannot connect with ssh", "no node was started")
	g.startSSH(t)
	g.expectOutput(t, "node2", "mainstay cluster stop --all", true, "node1: already stopped", "node3: already stopped")
	g.expectOutput(t, "node2", "mainstay pcs cluster disable --all", true, "node3: Cluster Disabled")
	g.expectOutput(t, "node2", "mainstay cluster start --all --wait", true, "node1: started")
	installed.whole(t, g.rig)
	g.wantNotes(t, "start base", "start top")
	g.awaitUnits(t, "is-enabled", "disabled", "disabled", "disabled")
	g.expectOutput(t, "node3", "mainstay crm cluster enable node1 node3", true)
	g.awaitUnits(t, "is-enabled", "enabled", "disabled", "enabled")

	g.expectOutput(t, "node3", "mainstay crm -w cluster restart --all", true, "node1: stopped", "node2: started")
	installed.whole(t, g.rig)
	g.wantNotes(t, "stop top", "stop base", "start base", "start top")

	// One node is down, and the client gives up while the stack is still stopping.
	idle, requester := g.others(g.at(t, "top"))[0], g.others(g.at(t, "top"))[1]
	g.expectOutput(t, requester, "mainstay cluster stop "+idle, true, idle+": stopped")
	g.expectOutput(t, requester, "mainstay pcs cluster stop", false, "loss of quorum")
	g.unhurt(t, cuts)
	g.eventually(t, time.Minute, "the stop to begin", func() bool {
		_, _ = g.Exec(g.ctx, requester, "mainstay", "cluster", "stop", "--all", "--no-ssh", "--timeout", "300ms") // it times out
		s, err := g.StatusOf(g.ctx, requester)
		return err != nil || isStopping(s)
	})
	g.awaitUnits(t, "is-active", "inactive", "inactive", "inactive")
	g.wantNotes(t, "stop top", "stop base")
	if g.Cuts() != cuts {
		t.Error("a node was fenced")
	}
}

func isStopping(s *ops.Status) bool {
	return slices.ContainsFunc(s.Cluster.Nodes, func(n statusNode) bool { return n.Online && n.Shutdown })
}

// dissolve stops the cluster and removes its files from all nodes.
func (g *rig) dissolve(t *testing.T) {
	t.Helper()
	g.expectOutput(t, "node1", "mainstay cluster stop --all", true)
	for _, n := range g.Nodes() {
		g.sh(t, n, "systemctl disable -q --now mainstay; rm -rf /etc/mainstay/* /var/lib/mainstay/*")
	}
}

// addAdmin creates a user who may log in and run sudo.
func (g *rig) addAdmin(t *testing.T) {
	t.Helper()
	for _, n := range g.Nodes() {
		g.sh(t, n, "useradd -m -s /bin/sh -p '*' deputy; echo 'deputy ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/deputy")
	}
}

// TestClusterSetup creates all nodes of a cluster from one, through a login that needs sudo.
func TestClusterSetup(t *testing.T) {
	g := &installation{rig: installed.open(t)}
	g.startSSH(t)
	g.addAdmin(t)
	const pcs, setup = "MAINSTAY_SSH='ssh -l deputy' mainstay pcs ", "cluster setup shop node1 node2 node3 totem token=5000"
	g.expectOutput(t, "node1", pcs+setup+" --force", false, "node2: ", "a node daemon is running", "no node was changed")
	g.expectOutput(t, "node1", "sudo -u deputy /usr/sbin/mainstay cluster stop", false, "run the command as root")
	g.dissolve(t)
	g.expectOutput(t, "node1", pcs+"host auth node1 node2 node3 -u hacluster -p secret", true, "node2: Authorized\nnode3: Authorized")
	g.expectOutput(t, "node1", "MAINSTAY_SSH='ssh -l nobody-here' mainstay pcs host auth node2", true, "Permission denied", "node2: Not reachable")
	g.put(t, "node3", "/etc/mainstay/cluster.conf", "")
	g.expectOutput(t, "node1", pcs+setup, false, "node3: ", "--force", "no node was changed")
	g.expectOutput(t, "node2", "ls /etc/mainstay | wc -l", true, "0")
	g.expectOutput(t, "node1", pcs+setup+" --force --start --enable --wait", true, "node3: Succeeded", "node3: Starting Cluster")
	g.members(t, "node1", "node2", "node3")
	g.awaitUnits(t, "is-enabled", "enabled", "enabled", "enabled")
	g.expectOutput(t, "node3", "cat /etc/mainstay/cluster.conf; stat -c %a /etc/mainstay/authkey", true, "cluster_name: shop", "token: 5000", "400")

	// A resource that cannot stop keeps all nodes until it is repaired.
	g.put(t, "node1", "/srv/san/stuck", "")
	for _, n := range g.Nodes() {
		g.sh(t, n, `cd /usr/lib/ocf/resource.d/heartbeat; sed '1a [ "$1" = stop ] && [ -e /srv/san/stuck ] && exit 1' Dummy >Stuck; chmod +x Stuck`)
	}
	g.load(t, "property stonith-enabled=false\nprimitive stuck ocf:heartbeat:Stuck\nprimitive free ocf:heartbeat:Dummy\n")
	g.expectOutput(t, "node1", "mainstay wait && mainstay resource unmanage free && mainstay cluster stop --all", false, "keep running: free on", "cannot stop stuck on")
	g.awaitUnits(t, "is-active", "active", "active", "active")
	g.expectOutput(t, "node1", "rm /srv/san/stuck; mainstay resource cleanup stuck", true)
	g.awaitUnits(t, "is-active", "inactive", "inactive", "inactive")

	// From a node whose daemon is down, the others are stopped through ssh.
	g.expectOutput(t, "node1", "mainstay cluster start --all && mainstay cluster stop", true)
	g.expectOutput(t, "node1", "mainstay cluster stop node2", false, "loss of quorum")
	g.expectOutput(t, "node1", "mainstay cluster stop --all", true, "node1: already stopped", "node2: stopped", "node3: stopped")
	g.awaitUnits(t, "is-active", "inactive", "inactive", "inactive")
}
