package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/errand"
	"mainstay/intent"
)

// A restart and a move that were asked for end in bounded time, whoever dies in the
// middle: the node that was asked, the coordinator, or its daemon alone. Everything that a person
// had set is there afterwards, and nothing else.
func TestErrandsOutliveCrashes(t *testing.T) {
	for _, kind := range []Kind{PowerLoss, DaemonKill, LinkCut} {
		for _, after := range []time.Duration{0, 5 * time.Millisecond, 60 * time.Millisecond, 150 * time.Millisecond, 400 * time.Millisecond} {
			c := settledRich(t, Options{Log: *logs})
			first := c.planner().Name
			before := c.state["n1"].CIB.Path("configuration", "resources")
			answered := false
			edits, err := errandEdits(c, first)
			if err != nil {
				t.Fatal(err)
			}
			c.Edit(first, func(err error) { answered = err == nil }, edits...)
			if !c.RunWhile(func() bool { return !answered }, c.Now+time.Second) {
				t.Fatalf("%s after %v: nobody answers", kind, after)
			}
			c.whole = false
			c.Run(c.Now + after)
			f := Fault{Kind: kind, Node: first, Link: AllLinks}
			c.Inject(f)
			c.Run(c.Now + 20*time.Second)
			for _, m := range c.Running() {
				if s := c.state[m.Name]; s.Quorum.Quorate && len(errand.List(s.CIB)) > 0 {
					t.Errorf("%s after %v: %s still has %v", kind, after, m.Name, errand.List(s.CIB))
				}
			}
			c.Repair(f)
			c.whole = true
			if !c.Settle(time.Minute) {
				t.Fatalf("%s after %v: not at rest: %v", kind, after, c.Broken())
			}
			for _, p := range c.Verify() {
				t.Errorf("%s after %v: %s", kind, after, p)
			}
			if now := c.state["n1"].CIB; !now.Path("configuration", "resources").Equal(before) || len(intent.Temporary(now)) > 0 {
				t.Errorf("%s after %v: left behind: %s", kind, after, now.Child("configuration").AppendXML(nil, true))
			}
			if t.Failed() {
				return
			}
		}
	}
}

// Without any fault, each is done once, and says so.
func TestErrands(t *testing.T) {
	c := settledRich(t, Options{Log: true})
	home := c.Agents.Owners("vm")[0]
	edits, err := errandEdits(c, "n1")
	if err != nil {
		t.Fatal(err)
	}
	c.Edit("n1", func(error) {}, edits...)
	c.Run(c.Now + 3*time.Second)
	if !c.Settle(10*time.Second) || slices.Contains(c.Agents.Owners("vm"), home) {
		t.Errorf("vm is still on %s", home)
	}
	for _, text := range []string{"restart of pg is in progress", "restart of pg: it has stopped and can start again event=", "move of vm away from " + home + ": it is running on ",
		"trigger=the configuration changed by the restart of pg"} {
		if n := strings.Count(c.Story(), text); n != 1 {
			t.Errorf("%q is in the story %d times", text, n)
		}
	}
	for _, p := range c.Verify() {
		t.Error(p)
	}
}

// errandEdits restarts the database, which the web server depends on, and moves the
// virtual machine.
func errandEdits(c *Cluster, at string) ([]cib.Edit, error) {
	root, until := c.state[at].CIB, c.Machine(at).Wall().Add(5*time.Minute)
	away := c.Agents.Owners("vm")[0]
	edits, err := errand.MoveEdits(root, "vm", away, true, errand.Moving(false, until))
	return append(edits, errand.RestartEdits(intent.Resource(root, "pg"), until)...), err
}
