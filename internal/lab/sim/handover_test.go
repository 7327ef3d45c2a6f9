package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/errand"
	"mainstay/graph"
	"mainstay/internal/pure/forecast"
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
	expectHandover(t, c, began, from, to)
}

func expectHandover(t *testing.T, c *Cluster, began time.Duration, from, to string) {
	t.Helper()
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

// Whatever moves the role of a server that stays writable, and however often the transition is aborted.
func TestConstraintStopsWritablePrimary(t *testing.T) {
	for _, aborts := range []bool{false, true} {
		doc := strings.Replace(rich(t).String(), `type="Db"`, `type="SAPHana"`, 1)
		root, err := cib.Parse([]byte(doc))
		if err != nil {
			t.Fatal(err)
		}
		c := newTest(t, 3, Options{Log: *logs, Nodes: 3, Token: time.Second, CIB: root})
		if c.Boot(); !c.Settle(time.Minute) {
			t.Fatalf("the cluster does not come up: %v", c.Broken())
		}
		began, from := c.Now, c.Agents.Promoted("db")[0]
		for _, op := range []string{"demote", "stop", "promote"} {
			c.Agents.Break("db", op, "", OpFault{Times: 1, Slow: 3 * time.Second})
		}
		ban := edit(cib.OpCreate, "constraints",
			`<rsc_location id="away" rsc="pg" role="Promoted" score="-INFINITY" node="`+from+`"/>`)
		outcome, err := forecast.After(c.state["n1"].CIB, c.Machine("n1").Wall(), forecast.Edits{ban})
		if err != nil {
			t.Fatal(err)
		}
		isStop := func(a *graph.Action) bool { return a.Key == "db_stop_0" && a.Node == from }
		if !slices.ContainsFunc(outcome.Plans[0].Graph.Actions, isStop) {
			t.Error("the forecast lacks the stop")
		}
		c.Edit("n1", func(error) {}, ban)
		for i := range 30 {
			if c.Run(c.Now + time.Second); aborts {
				c.Edit("n1", func(error) {}, edit(cib.OpCreate, "constraints",
					fmt.Sprintf(`<rsc_location id="noise%d" rsc="pg" score="0" node="n1"/>`, i)))
			}
		}
		expectHandover(t, c, began, from, c.Agents.Promoted("db")[0])
	}
}
