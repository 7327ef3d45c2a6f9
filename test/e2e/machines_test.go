//go:build e2e && machines

package e2e

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// emulated bounds each wait for machines whose processors are emulated on a busy host.
const emulated = 15 * time.Minute

// openMachines makes whole machines that end with the test.
func openMachines(t *testing.T, o playground.Options) *rig {
	t.Helper()
	o.Machines = true
	return &rig{Room: openIn(t, *dir+"-"+strings.ReplaceAll(t.Name(), "/", "-"), o), ctx: t.Context()}
}

// reaches waits for a state of the cluster, and returns it.
func (g *rig) reaches(t *testing.T, what string, ok func(*ops.Status) bool) (s *ops.Status) {
	t.Helper()
	g.cluster(t, emulated, what, func(now *ops.Status) bool { s = now; return ok(s) })
	return s
}

// does runs a shell command in a machine, however slow that is, and returns all that it prints.
func (g *rig) does(t *testing.T, node, command string) string {
	t.Helper()
	out, err := g.tries(node, command)
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return out
}

func (g *rig) tries(node, command string) (string, error) {
	ctx, cancel := context.WithTimeout(g.ctx, emulated)
	defer cancel()
	out, err := g.Exec(ctx, node, "sh", "-ec", "exec 2>&1; "+command)
	return strings.TrimSpace(string(out)), err
}

// shows waits until a shell command in a machine prints all of some texts.
func (g *rig) shows(t *testing.T, node, command string, texts ...string) {
	t.Helper()
	tick := time.NewTicker(5 * time.Second) // each command takes much of a machine's time
	defer tick.Stop()
	for end := time.Now().Add(emulated); ; <-tick.C {
		out, err := g.tries(node, command)
		if !slices.ContainsFunc(texts, func(s string) bool { return !strings.Contains(out, s) }) {
			t.Logf("%s# %s\n%s", node, command, out)
			return
		}
		if time.Now().After(end) {
			t.Fatalf("%s: %s: want %q, got %v:\n%s\n%s", node, command, texts, err, out, g.describe())
		}
	}
}

// life is a machine's time from one boot to its end.
type life struct {
	*rig
	node string
	pid  int
}

func (g *rig) lifeOf(t *testing.T, node string) life {
	t.Helper()
	h, err := g.HealthOf(node)
	if err != nil {
		t.Fatal(err)
	}
	return life{g, node, h.PID}
}

func (l life) lasts() bool {
	h, err := l.HealthOf(l.node)
	return err == nil && h.PID == l.pid
}

// reset waits until the machine has been reset and runs again, and returns its console.
func (l life) reset(t *testing.T) string {
	t.Helper()
	l.eventually(t, emulated, l.node+" to be reset", func() bool { return !l.lasts() })
	var console []byte
	l.eventually(t, emulated, l.node+" to boot", func() bool {
		path, err := l.Path(l.node, "/var/log/mainstay/console.log")
		if err == nil {
			console, err = os.ReadFile(path)
		}
		return err == nil
	})
	return string(console)
}

// TestMachines: commands, disks and the power switch of a whole machine, without a cluster.
func TestMachines(t *testing.T) {
	g := openMachines(t, playground.Options{Nodes: 2, Plain: true, Payload: []string{"/bin/sleep", "infinity"}})
	out, err := g.ExecInput(g.ctx, "node2", []byte("in\n"), "sh", "-c", "cat; uname -n; ls /proc/drbd; echo err >&2; exit 3")
	if exit := new(exec.ExitError); string(out) != "in\nnode2\n/proc/drbd\n" || !errors.As(err, &exit) || exit.ExitCode() != 3 || !strings.HasSuffix(err.Error(), ": err") {
		t.Fatalf("a command gave %q and %v", out, err)
	}
	const random = "cat /proc/sys/kernel/random/uuid"
	if g.does(t, "node1", random) == g.does(t, "node2", random) {
		t.Error("machines from one saved state draw the same random numbers")
	}

	g.shows(t, "node1", "ping -c1 node2", "1 received")
	g.isolate(t, "node2")
	if out, err := g.tries("node2", "ping -c1 -W1 node1"); !strings.Contains(out, " 0 received") {
		t.Errorf("over a link that is cut: %v\n%s", err, out)
	}

	g.does(t, "node2", "echo shared | dd of=/dev/vdc conv=fsync; echo kept | dd of=/root/kept conv=fsync; touch /run/gone")
	before := g.lifeOf(t, "node2")
	g.does(t, "node1", "fence_playground -o reboot -n node2")
	before.reset(t)
	if got := g.does(t, "node2", "cat /root/kept; test ! -e /run/gone"); got != "kept" {
		t.Errorf("after a power cut the disk has %q", got)
	}
	if got := g.does(t, "node1", "head -n1 /dev/vdc"); got != "shared" {
		t.Errorf("the shared disk has %q", got)
	}

	asked := time.Now()
	clock, err := time.Parse(time.RFC3339, g.does(t, "node1", "date -Iseconds"))
	if slack := 5 * time.Second; err != nil || clock.Before(asked.Add(-slack)) || clock.After(time.Now().Add(slack)) {
		t.Errorf("at %v the machine's clock says %v, %v", asked, clock, err)
	}
}
