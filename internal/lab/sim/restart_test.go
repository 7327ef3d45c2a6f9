package sim

import (
	"slices"
	"testing"
	"time"
)

// A daemon that is killed may take longer than the token timeout to be back, as on a busy
// machine: its services run on, and nobody is fenced. One that stays away is fenced.
func TestSimDaemonTakesItsTime(t *testing.T) {
	for _, node := range []string{"n1", "n2", "n3"} {
		c := settled(t)
		m, since := c.Machine(node), c.Now
		m.KillDaemon()
		c.Run(c.Now + 3*time.Second)
		m.StartDaemon()
		if !c.Settle(time.Minute) || len(c.Fencings(since))+len(c.Changes(since)) > 0 {
			t.Fatalf("the daemon of %s was back after 3 s:\n%s", node, c.Story())
		}
		m.KillDaemon()
		if c.Run(c.Now + 4*time.Second); len(c.Fencings(since)) != 1 {
			t.Fatalf("the daemon of %s stays away:\n%s", node, c.Story())
		}
	}
}

// A node without quorum fences at once, as its policy says: the nodes that it lost, or itself.
func TestSimFencingWithoutQuorum(t *testing.T) {
	for _, x := range []struct{ policy, target string }{{"ignore", "n3"}, {"suicide", "n1"}} {
		c := settled(t)
		c.Edit("n1", func(error) {}, propertyEdit("no-quorum-policy", x.policy))
		c.Run(c.Now + time.Second)
		since := c.Now
		c.Inject(Fault{Kind: Dead, Node: "n2"})
		c.Inject(Fault{Kind: Dead, Node: "n3"})
		c.Run(c.Now + 5*time.Second)
		if !slices.ContainsFunc(c.Fencings(since), func(f Fencing) bool { return f.Target == x.target }) {
			t.Errorf("%s: %s is not fenced after 5 s:\n%s", x.policy, x.target, c.Story())
		}
	}
}
