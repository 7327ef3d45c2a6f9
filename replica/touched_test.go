package replica

import (
	"testing"

	"mainstay/member"
)

// attribute sets an attribute of node 3 from a node.
func (w *world) attribute(from member.NodeID, name, value string) {
	w.t.Helper()
	if a := w.submit(from, Update{Attributes: []Attribute{{Node: "n3", Name: name, Value: value, Delete: value == ""}}}); a.Err != nil {
		w.t.Fatal(a.Err)
	}
}

// attributeOf is an attribute of node 3 as a node has it.
func (w *world) attributeOf(id member.NodeID, name string) string {
	for ia := range w.nodes[id].r.Root().Child("status").ChildID("node_state", "3").Child("transient_attributes").Named("instance_attributes") {
		for nv := range ia.Named("nvpair") {
			if nv.Get("name") == name {
				return nv.Get("value")
			}
		}
	}
	return ""
}

// Changes that the others made to a node's attributes while they did not hear it stay when it
// is back, and so does what it changed itself.
func TestAttributesOfWhoWasAway(t *testing.T) {
	w := newWorld(t, 4)
	w.view(true, 1, 2, 3)
	w.attribute(1, "theirs", "old")
	w.attribute(1, "removed", "old")
	w.attribute(3, "own", "old")
	w.attribute(3, "last word", "old")
	w.step(3, UpdateFrom{3, Update{Origin: 3, Attributes: []Attribute{{Node: "n3", Name: "last word", Value: "new"}}}}) // that nobody else heard
	w.view(true, 1, 2)
	w.attribute(1, "theirs", "new")
	w.attribute(1, "removed", "")
	w.view(true, 1, 2, 4) // who comes meanwhile is told, too, and may be the only one left
	w.view(false, 3)
	w.attribute(3, "own", "new")
	w.view(true, 3, 4)
	w.equal(3, 4)
	for name, want := range map[string]string{"theirs": "new", "removed": "", "own": "new", "last word": "new"} {
		if got := w.attributeOf(4, name); got != want {
			t.Errorf("attribute %q is %q, want %q", name, got, want)
		}
	}
}

// A node that never noticed that the others went on has an old value, and says so. In a
// view with older members all do as those do: what a node says of itself counts.
func TestAttributesOfWhoMissedAView(t *testing.T) {
	for features, want := range map[int]string{4: "new", 3: "old"} {
		w := newWorld(t, 3)
		w.nodes[2].r.cfg.Features = features
		w.view(true, 1, 2, 3)
		w.attribute(3, "a", "old")
		w.view(true, 1, 2)
		w.attribute(1, "a", "new")
		w.view(true, 1, 2, 3)
		w.equal(1, 2, 3)
		if got := w.attributeOf(3, "a"); got != want {
			t.Errorf("version %d: the attribute is %q, want %q", features, got, want)
		}
	}
}
