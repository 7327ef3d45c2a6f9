//go:build e2e

package e2e

import (
	"context"
	"errors"
	"os/exec"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// bare is a cluster without services whose nodes run what they are told.
type bare struct {
	*playground.Room
	t *testing.T
}

func newBare(t *testing.T, o playground.Options) bare {
	t.Helper()
	o.Plain = true
	return bare{open(t, o), t}
}

// try runs a command in a node; the error is what it ended with.
func (b bare) try(node, stdin string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(b.t.Context(), time.Minute)
	defer cancel()
	out, err := b.ExecInput(ctx, node, []byte(stdin), args...)
	return string(out), err
}

func (b bare) run(node, stdin string, args ...string) string {
	b.t.Helper()
	out, err := b.try(node, stdin, args...)
	if err != nil {
		b.t.Fatalf("%s: %v: %v\n%s", node, args, err, out)
	}
	return out
}

// await waits until a node's status is as wanted.
func (b bare) await(node, what string, ok func(*ops.Status) bool) {
	b.t.Helper()
	deadline := time.Now().Add(30 * time.Second)
	for {
		s, err := b.StatusOf(b.t.Context(), node)
		if err == nil && ok(s) {
			return
		}
		if time.Now().After(deadline) {
			b.t.Fatalf("%s does not see %s: %v", node, what, err)
		}
		select {
		case <-b.t.Context().Done():
			b.t.Fatal(b.t.Context().Err())
		case <-time.After(100 * time.Millisecond):
		}
	}
}

func members(n int, quorate bool) func(*ops.Status) bool {
	return func(s *ops.Status) bool {
		return len(s.Node.View.Members) == n && s.Node.Quorum.Quorate == quorate
	}
}

func alarm(kind string, there bool) func(*ops.Status) bool {
	return func(s *ops.Status) bool {
		for _, a := range s.Node.Alarms {
			if a.Kind == kind {
				return there
			}
		}
		return !there
	}
}

// A node that is cut off cannot undo what the others answered. Changes forced there are
// kept on all nodes and taken over by one command.
func TestWithoutQuorum(t *testing.T) {
	b := newBare(t, playground.Options{Token: time.Second, Text: []byte("property stonith-enabled=false\nprimitive common ocf:heartbeat:Dummy\n")})
	for link := range playground.Networks() {
		if err := b.Cut("node3", link); err != nil {
			t.Fatal(err)
		}
	}
	b.await("node1", "the majority", members(2, true))
	b.await("node3", "itself alone", members(1, false))
	b.run("node1", "primitive majority ocf:heartbeat:Dummy\n", "mainstay", "configure", "load", "-")
	const lonely = "primitive lonely ocf:heartbeat:Dummy\n"
	_, err := b.try("node3", lonely, "mainstay", "configure", "load", "-")
	var exit *exec.ExitError
	if !errors.As(err, &exit) || exit.ExitCode() != 106 {
		t.Errorf("a change without quorum ends with %v", err)
	}
	b.run("node3", lonely, "mainstay", "configure", "load", "--force", "-")
	for _, limit := range []string{"1", "2", "3", "4", "0"} { // a higher version than the others have
		b.run("node3", "property batch-limit="+limit+"\n", "mainstay", "configure", "load", "--force", "-")
	}
	if err := b.Heal("node3"); err != nil {
		t.Fatal(err)
	}
	for _, n := range b.Nodes() {
		b.await(n, "all members", members(3, true))
		b.await(n, "the alarm of what gave way", alarm("changes gave way", true))
		if c := b.run(n, "", "mainstay", "configure", "show"); !strings.Contains(c, "primitive majority") || strings.Contains(c, "lonely") {
			t.Errorf("%s has, after the merge:\n%s", n, c)
		}
	}
	name, _, _ := strings.Cut(b.run("node2", "", "mainstay", "configure", "lost"), " ")
	if d := b.run("node2", "", "mainstay", "configure", "lost", name); !strings.Contains(d, "+primitive lonely Dummy\n") {
		t.Errorf("what gave way is told as:\n%s", d)
	}
	b.run("node2", "", "mainstay", "configure", "lost", name, "--merge")
	for _, n := range b.Nodes() {
		if c := b.run(n, "", "mainstay", "configure", "show"); !strings.Contains(c, "primitive majority") || !strings.Contains(c, "primitive lonely") {
			t.Errorf("%s has, after it was taken over:\n%s", n, c)
		}
		b.await(n, "the end of the alarm", alarm("changes gave way", false))
	}
}

// The configuration of another cluster does not rename this one's nodes, and its own
// nodes are not fenced.
func TestAnotherClustersNodes(t *testing.T) {
	b := newBare(t, playground.Options{Token: time.Second})
	b.run("node1", `node 1: alpha
node 2: beta attributes rack=2
node 9: gamma
primitive power stonith:fence_playground params pcmk_host_list="node1 node2 node3"
primitive vip ocf:heartbeat:Dummy
location on-two vip inf: node2
`, "mainstay", "configure", "load", "--wait", "-")
	b.await("node3", "the service on node2", func(s *ops.Status) bool { return place(s, "vip") == "node2" })
	if s, err := b.StatusOf(t.Context(), "node1"); err != nil || len(s.Node.Fencing) > 0 {
		t.Errorf("somebody was fenced: %v, %v", s.Node.Fencing, err)
	}
	if c := b.run("node1", "", "mainstay", "configure", "show"); strings.Contains(c, "alpha") || !strings.Contains(c, "node 2: node2") || !strings.Contains(c, "rack=2") {
		t.Errorf("the nodes are:\n%s", c)
	}
}

// One member's full disk holds no change up, and all nodes tell of it.
func TestFullDisk(t *testing.T) {
	b := newBare(t, playground.Options{Token: time.Second, Text: []byte("property stonith-enabled=false\n")})
	if err := b.StopDaemon("node3"); err != nil {
		t.Fatal(err)
	}
	b.run("node3", "", "sh", "-ec", "cp -a /var/lib/mainstay /run/state; mount -t tmpfs -o size=3m none /var/lib/mainstay; cp -a /run/state/. /var/lib/mainstay")
	if err := b.StartDaemon("node3"); err != nil {
		t.Fatal(err)
	}
	b.await("node1", "all members", members(3, true))
	b.run("node3", "", "sh", "-c", "cat /dev/zero > /var/lib/mainstay/filler 2>/dev/null; true")
	begin := time.Now()
	for i := range 3 {
		// More than the journal, which has its room already, can take.
		b.run("node1", "primitive r ocf:heartbeat:Dummy params state="+strings.Repeat(string(rune('a'+i)), 700_000)+"\n", "mainstay", "configure", "load", "-")
	}
	if d := time.Since(begin); d > 20*time.Second {
		t.Errorf("three changes took %v", d)
	}
	for _, n := range b.Nodes() {
		b.await(n, "the alarm", alarm("disk", true))
	}
	b.run("node3", "", "rm", "/var/lib/mainstay/filler")
	for _, n := range b.Nodes() {
		b.await(n, "the end of the alarm", alarm("disk", false))
	}
}
