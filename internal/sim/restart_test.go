package sim

import (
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
