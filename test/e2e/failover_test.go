//go:build e2e

package e2e

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/ops"
)

// failover is a service behind a virtual IP, with a client that writes to it continuously.
type failover struct {
	address   string        // the resource of the virtual IP
	limit     time.Duration // for each recovery
	pace      time.Duration // between status requests
	redundant func()        // waits until a member could take over without loss; may be nil
	verify    func(owner, step string)
}

// loadExample loads a file of examples/. A fenced node stays off, so that the survivors must
// recover with their own data.
func (g *rig) loadExample(t *testing.T, name string, replacements ...string) {
	t.Helper()
	g.load(t, strings.NewReplacer(replacements...).Replace(source(t, "examples/"+name))+"property stonith-action=off\n")
}

// run cuts the power of the active node, restores it, and then cuts that of the new active node.
func (f failover) run(t *testing.T, g *rig) {
	owner := f.awaitOwner(t, g, "")
	f.awaitRedundancy(t, g)
	f.verify(owner, "the start")
	for _, step := range []string{"the first failover", "the second failover"} {
		lost, cuts := owner, g.Cuts()
		g.cutPower(t, lost)
		owner = f.awaitOwner(t, g, lost)
		if g.Cuts() == cuts {
			t.Fatalf("%s took over before %s was fenced", owner, lost)
		}
		f.verify(owner, step)
		if step == "the second failover" {
			break
		}
		g.restorePower(t, lost)
		f.awaitRedundancy(t, g)
		if now := f.awaitOwner(t, g, ""); now != owner {
			t.Errorf("the return of %s moved the service from %s to %s", lost, owner, now)
			owner = now
		}
		f.verify(owner, "the return of "+lost)
	}
	f.await(t, g, "the cluster to be idle", calm)
}

// await waits for a state of the cluster. No operation may fail.
func (f failover) await(t *testing.T, g *rig, what string, ok func(*ops.Status) bool) {
	t.Helper()
	tick := time.NewTicker(f.pace)
	defer tick.Stop()
	for end := time.Now().Add(f.limit); ; <-tick.C {
		s, err := g.awaitStatus()
		switch {
		case err == nil && len(s.Cluster.Failures) > 0:
			t.Fatalf("an operation failed while waiting for %s:\n%s", what, g.describe())
		case err == nil && ok(s):
			return
		case time.Now().After(end):
			t.Fatalf("timed out waiting for %s: %v\n%s", what, err, g.describe())
		}
	}
}

// awaitStatus asks the first node that has power, and allows for an emulated processor.
func (g *rig) awaitStatus() (*ops.Status, error) {
	ctx, cancel := context.WithTimeout(g.ctx, 2*time.Minute)
	defer cancel()
	c, err := g.Client(g.outside(""))
	if err != nil {
		return nil, err
	}
	defer c.Close()
	s, err := c.Status(ctx)
	if err == nil && (s.Cluster == nil || s.Node == nil || !s.Cluster.Quorate) {
		err = errors.New("the node has no quorum")
	}
	return s, err
}

func (f failover) awaitRedundancy(t *testing.T, g *rig) {
	t.Helper()
	f.await(t, g, "all nodes to be online and idle", func(s *ops.Status) bool {
		return len(s.Cluster.Nodes) == len(g.Nodes()) && allOnline(s) && calm(s)
	})
	if f.redundant != nil {
		f.redundant()
	}
}

// awaitOwner waits until the address runs on a node other than the given one, and returns it.
func (f failover) awaitOwner(t *testing.T, g *rig, not string) (owner string) {
	t.Helper()
	f.await(t, g, f.address+" to start", func(s *ops.Status) bool {
		owner = place(s, f.address)
		return owner != "" && owner != not
	})
	return owner
}

// requireStored fails if the service lacks one of the acknowledged items. Both lists are
// separated by white space.
func requireStored(t *testing.T, step, acknowledged, stored string) {
	t.Helper()
	have := map[string]bool{}
	for item := range strings.FieldsSeq(stored) {
		have[item] = true
	}
	want := strings.Fields(acknowledged)
	t.Logf("after %s: %d writes acknowledged, %d stored", step, len(want), len(have))
	if lost := slices.DeleteFunc(want, func(item string) bool { return have[item] }); len(lost) > 0 {
		t.Fatalf("acknowledged writes lost after %s: %v", step, lost)
	}
}
