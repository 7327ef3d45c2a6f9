package replica

import (
	"testing"

	"mainstay/cib"
	"mainstay/member"
)

// A configuration of another cluster that is loaded does not rename the members, and
// nodes that only it knows are down.
func TestMembersKeepTheirNames(t *testing.T) {
	w := newWorld(t, 3)
	w.view(true, 1, 2)
	load := func(nodes string) {
		t.Helper()
		if a := w.submit(1, Update{Edits: []WireEdit{{Op: cib.OpReplace, Scope: "nodes", XML: "<nodes>" + nodes + "</nodes>"}}}); a.Err != nil {
			t.Fatal(a.Err)
		}
		w.equal(1, 2)
	}
	uname := func(id string) string {
		return w.nodes[1].r.Root().Path("configuration", "nodes").ChildID("node", id).Get("uname")
	}
	state := func(id string) *cib.Elem { return w.nodes[1].r.Root().Child("status").ChildID("node_state", id) }

	load(`<node id="1" uname="alpha"><instance_attributes id="a"><nvpair id="a-1" name="x" value="1"/></instance_attributes></node>
		<node id="7" uname="n2"/><node id="3" uname="gamma"/><node id="9" uname="delta"/><node id="far" uname="far" type="remote"/>`)
	for id, want := range map[string]string{"1": "n1", "2": "n2", "3": "n3", "7": "", "9": "delta", "far": "far"} {
		if got := uname(id); got != want {
			t.Errorf("node %s is called %q, want %q", id, got, want)
		}
	}
	if w.nodes[1].r.Root().Path("configuration", "nodes").ChildID("node", "1").Child("instance_attributes") == nil {
		t.Error("the attributes of node 1 are gone")
	}
	if state("9").Get("expected") != "down" || state("9").Get("crmd") != "offline" {
		t.Errorf("the unknown node is not down: %s", state("9"))
	}
	if state("3") != nil {
		t.Errorf("a node of this cluster that nobody has seen is taken for down: %s", state("3"))
	}
	if state("far") != nil {
		t.Errorf("a remote node is taken for a stranger: %s", state("far"))
	}
	w.view(true, 1, 2) // the same after the status began anew
	if state("9").Get("expected") != "down" {
		t.Error("one view later the unknown node is not down")
	}
	load(`<node id="1" uname="n1"/>`)
	if state("9") != nil {
		t.Error("the unknown node is gone from the document, not from the status")
	}
}

// A document of another cluster does not change what this one says of itself.
func TestClusterKeepsItsOwnProperties(t *testing.T) {
	w := newWorld(t, 2)
	w.view(true, 1, 2)
	was := cib.Property(w.nodes[1].r.Root(), "cluster-infrastructure", "")
	edit := WireEdit{Op: cib.OpReplace, Scope: "crm_config", XML: `<crm_config><cluster_property_set id="theirs">
		<nvpair id="t-1" name="cluster-infrastructure" value="openais"/><nvpair id="t-2" name="batch-limit" value="7"/></cluster_property_set></crm_config>`}
	if a := w.submit(1, Update{Edits: []WireEdit{edit}}); a.Err != nil {
		t.Fatal(a.Err)
	}
	w.equal(1, 2)
	root := w.nodes[1].r.Root()
	if now := cib.Property(root, "cluster-infrastructure", ""); was == "" || now != was || cib.Property(root, "batch-limit", "") != "7" {
		t.Errorf("the infrastructure was %q and is %q: %s", was, now, root.Path("configuration", "crm_config"))
	}
}

// A node that comes back under another name is the same node.
func TestNodeComesBackUnderAnotherName(t *testing.T) {
	w := newWorld(t, 3)
	w.view(true, 1, 2, 3)
	w.view(true, 1, 2)
	w.restart(3, false)
	w.nodes[3].r.cfg.Name = "new"
	w.view(true, 1, 2, 3)
	w.equal(1, 2, 3)
	root := w.nodes[1].r.Root()
	if got := root.Path("configuration", "nodes").ChildID("node", "3").Get("uname"); got != "new" {
		t.Errorf("node 3 is called %q", got)
	}
	if a := w.submit(3, Update{Attributes: []Attribute{{Node: "new", Name: "a", Value: "1"}}}); a.Err != nil {
		t.Errorf("an attribute of the node: %v", a.Err)
	}
}

// A node whose name only it knows is a node of this cluster all the same.
func TestNodeWithoutAName(t *testing.T) {
	w := newWorld(t, 3)
	for _, n := range w.nodes {
		n.r.cfg.Names[3] = ""
	}
	w.view(true, 1, 2, 3)
	w.view(true, 1, 2)
	for _, id := range w.ids {
		w.restart(id, false)
	}
	w.view(true, 1, 2)
	root := w.nodes[1].r.Root()
	if got := root.Path("configuration", "nodes").ChildID("node", "3").Get("uname"); got != "n3" {
		t.Errorf("node 3 is called %q", got)
	}
	if ns := root.Child("status").ChildID("node_state", "3"); ns != nil {
		t.Errorf("nobody has seen it, but it is taken for down: %s", ns)
	}
}

func TestStackIsCorosyncOnceAllNodesAreUpgraded(t *testing.T) {
	w := newWorld(t, 3)
	check := func(when, want string, members ...member.NodeID) {
		t.Helper()
		w.view(true, members...)
		w.equal(members...)
		if got := cib.Property(w.nodes[1].r.Root(), "cluster-infrastructure", ""); got != want {
			t.Errorf("%s: got %q, want %q", when, got, want)
		}
	}
	check("in a new cluster", "corosync", 1, 2)
	w.nodes[3].r.cfg.Features = 12
	check("with an older member", "mainstay", 1, 2, 3)
	check("while it is offline", "mainstay", 1, 2)
	w.nodes[3].r.cfg.Features = Features
	check("after its upgrade", "corosync", 1, 2, 3)
	check("after it has left again", "corosync", 1, 2)
}
