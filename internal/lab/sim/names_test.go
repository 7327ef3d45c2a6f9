package sim

import (
	"testing"
	"time"
)

// A member that cannot look up the new host names of a nodelist stays a member, and no
// service is touched. Its daemon, once it has ended, waits for the name server.
func TestNamesHang(t *testing.T) {
	c := settledRich(t, Options{Log: *logs})
	view, moves := c.State("n1").View.Ring, c.Agents.moves
	hang := Fault{Kind: NamesHang, Node: "n2"}
	c.Inject(hang)
	for _, m := range c.Machines {
		c.wish(Wish{Kind: Rename, By: "n1", Node: m.Name, Value: "test"})
	}
	c.Run(c.Now + time.Minute)
	if now := c.State("n1").View.Ring; now != view || c.Agents.moves != moves || c.struck[NamesHang] == 0 {
		t.Fatalf("view %v, was %v; %d moves, were %d; what struck: %s", now, view, c.Agents.moves, moves, c.struck)
	}
	c.Inject(Fault{Kind: DaemonKill, Node: "n2"})
	c.Run(c.Now + time.Minute)
	if n := len(c.Running()); n != 2 {
		t.Errorf("%d daemons run, want 2", n)
	}
	c.Repair(hang)
	if !c.Settle(time.Minute) {
		t.Fatalf("the cluster does not become quiet: %v", c.Broken())
	}
	for _, p := range c.Verify() {
		t.Error(p)
	}
}
