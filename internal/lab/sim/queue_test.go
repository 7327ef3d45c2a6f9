package sim

import (
	"fmt"
	"testing"
	"time"
)

// A node that is emptied works through its stops a few at a time. Each ends within its
// timeout, the last long after it was ordered, and the node is not fenced for that.
func TestLongQueueIsNoSilence(t *testing.T) {
	const resources = 60
	c, err := NewCluster(1, Options{Nodes: 2, Token: time.Second, CIB: many(2, resources), Log: *logs})
	if err != nil {
		t.Fatal(err)
	}
	if c.Boot(); !c.Settle(quietLimit) {
		t.Fatalf("no rest: %v", c.Broken())
	}
	for i := range resources {
		c.Inject(Fault{Kind: OpSlow, Resource: fmt.Sprint("r", i), Op: "stop", By: 15 * time.Second})
	}
	c.Edit("n1", func(error) {}, c.standbyEdit(c.Machine("n2"), "on"))
	c.Run(c.Now + 3*time.Minute)
	if life := c.Machine("n2").life; life != 1 {
		t.Errorf("n2 was booted %d times", life)
	}
	for i := range resources {
		if on := c.Agents.Owners(fmt.Sprint("r", i)); len(on) != 1 || on[0] != "n1" {
			t.Errorf("r%d runs on %v", i, on)
		}
	}
}
