//go:build e2e

package e2e

import (
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
)

// TestRootless runs the demo and the playground's commands as a user without any privilege.
func TestRootless(t *testing.T) {
	user := 50000 + os.Getpid()%10000 // each user has a default directory, so several runs can share a host
	const removed = "; ! ls -d /var/tmp/* /dev/shm/* /tmp/* 2>&1 | grep mainstay-playground-user$(id -u)"
	home, err := os.MkdirTemp("/var/tmp", "mainstay-rootless-") // t.TempDir is closed to other users
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(home)
	runOnHost(t, "install", "-m", "755", build(t), home+"/mainstay")
	if err := os.Chown(home, user, user); err != nil {
		t.Fatal(err)
	}
	run := func(script string, code int, want string) {
		t.Helper()
		c := exec.Command("sh", "-ec", script)
		c.Dir, c.Env = home, []string{"PATH=" + home + ":/usr/bin:/bin"}
		c.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(user), Gid: uint32(user)}}
		out, err := c.CombinedOutput()
		if t.Logf("$ %s\n%s", script, out); c.ProcessState.ExitCode() != code || !strings.Contains(string(out), want) {
			t.Fatalf("want exit code %d and %q: %v", code, want, err)
		}
	}
	defer run("mainstay playground down"+removed, 0, "")
	run("mainstay playground --systemd", 1, "--systemd requires root")
	// A user who has no ID in the current namespace cannot create another.
	run("unshare --user mainstay playground --plain --detach", 1, "unprivileged user namespaces")
	run("mainstay playground rehearse"+removed, 0, "cutting its power")
	run("mainstay playground --plain --detach --nodes 2", 0, "all nodes are online")
	run("echo kept | mainstay playground exec node2 -- sh -c 'cat >>/etc/hosts; crm_node -n; exit 7'", 7, "node2")
	run("mainstay playground exec node1 -- su - nobody -c hostname", 0, "node1")
	run("mainstay playground power off node2; mainstay playground exec node2 true", 1, "node2 is powered off")
	run("mainstay playground power on node2; mainstay playground exec node2 cat /etc/hosts", 0, "kept")
	run("$(mainstay playground status | sed -n 's/^external client: //p') ip address", 0, "10.107.2.200")
}
