package sim

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"mainstay/errand"
)

// The demotion of an unknown agent proves nothing, so the old primary is down while the new one is promoted.
func TestMoveStopsOldPrimary(t *testing.T) {
	c := settledRich(t, Options{Log: *logs})
	began, from, to := c.Now, c.Agents.Promoted("db")[0], "n1"
	if from == to {
		to = "n2"
	}
	c.Agents.Break("db", "promote", to, OpFault{Times: 1, Slow: 5 * time.Second})
	root, now := c.state["n1"].CIB, c.Machine("n1").Wall()
	move, err := errand.MoveEdits(root, "pg", to, false, errand.Moving(true, now.Add(time.Minute)))
	if err != nil {
		t.Fatal(err)
	}
	stop, err := errand.HandoverEdits(root, move, now, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	c.Edit("n1", func(error) {}, slices.Concat(move, stop)...)
	c.Run(c.Now + 30*time.Second)
	var got []string
	for _, x := range c.Changes(began) {
		if x.Service == "db" {
			got = append(got, fmt.Sprint(x.Machine, x.Role))
		}
	}
	want := []string{fmt.Sprint(from, Started), fmt.Sprint(from, Stopped), fmt.Sprint(to, Promoted),
		fmt.Sprint(from, Started)}
	if left := errand.List(c.state["n1"].CIB); !slices.Equal(got, want) || len(left) > 0 {
		t.Errorf("the roles changed as %v, want %v; still in progress: %v", got, want, left)
	}
}
