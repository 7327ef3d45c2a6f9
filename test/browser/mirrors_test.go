//go:build browser

package browser

import (
	"slices"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/ops"
)

// attribute puts an attribute of a node into the CIB, as its daemon would.
func (s *stage) attribute(t *testing.T, node, name, value string) {
	t.Helper()
	root := s.CIB()
	at, _ := intent.OfTransient(root, intent.Node(root, node))
	root, err := cib.Apply(root, at.Set(name, value).Edits)
	check(t, err)
	s.Change(func(n *ops.State) { n.CIB = root })
	s.Emit(ops.Event{Kind: ops.EventCIB, At: time.Now()})
}

// A mirror is shown as it changes. Of a split brain only the Secondary's changes can be
// discarded, by one who may, and only those that were shown.
func testMirrors(t *testing.T, c *chromium) {
	s, b := visit(t, c, scene{config: many(2), nodes: 2}, "")
	state := func(node, value string) { s.attribute(t, node, "drbd-state-mysql", value) }
	const apart = " disk:UpToDate connection:StandAlone parent:A0 "
	b.see("All resources are running")
	b.gone("DRBD")

	state("node1", "role:Primary"+apart+"generation:B0 out-of-sync:64")
	state("node2", "role:Secondary"+apart+"generation:C0 out-of-sync:8192")
	b.see("DRBD has a split brain in mysql", "node1 Primary UpToDate StandAlone", "node2 Secondary UpToDate StandAlone")
	b.screens("drbd-split")

	guest := c.open(t, s.link(t, "root", ops.ModeLook, ""), desk)
	guest.click("Resolve …")
	guest.see("up to 8.0 MiB", "this session is read-only")
	guest.until(`document.querySelector(".losses button").disabled`)

	b.click("Resolve …")
	b.see("node1 is Primary and has changed at least 64 KiB", "node2 is Secondary and has changed up to 8.0 MiB", "so its data is in use", "demote it first")
	b.gone("Discard the changes on node1")
	b.click("Discard the changes on node2 …")
	b.see("mainstay drbd mend mysql --discard node2", "generation C0", "will be lost permanently")
	b.until(`document.querySelector(".typed input:focus") && document.querySelector(".plan .main").disabled`)
	b.press("node2")
	b.screens("drbd-mend")

	state("node2", "role:Secondary"+apart+"generation:D0 out-of-sync:8192")
	b.click("Apply")
	b.see("generation D0")
	if asked := s.Asked(); len(asked) > 0 {
		t.Fatalf("data that were not shown are given up: %q", asked)
	}
	b.click("Apply")
	b.until(`!document.querySelector("section.plan")`)
	if asked, want := s.Asked(), []string{"attribute node2 drbd-discard-mysql=D0"}; !slices.Equal(asked, want) {
		t.Fatalf("the cluster was asked %q, want %q", asked, want)
	}

	s.attribute(t, "node2", "drbd-discard-mysql", "D0")
	b.see("node2 will discard its changes")
	state("node1", "role:Primary disk:UpToDate connection:Connected")
	state("node2", "role:Secondary disk:Inconsistent connection:Connected done:40 out-of-sync:4096")
	b.until(`document.querySelector("dialog progress")?.value === 40`)
	b.click("Close")
	b.see("node2 is resynchronizing, 40% in sync", "DRBD is not fully replicating mysql")
	b.screens("drbd-progress")
	b.gone("completed in")
	state("node2", "role:Secondary disk:UpToDate connection:Connected")
	b.see("node2 Secondary UpToDate Connected", "completed in")
	b.gone("is not fully replicating")
	b.picture("drbd-whole")
	b.click("Audit log")
	b.see("mainstay drbd mend mysql --discard node2")
}
