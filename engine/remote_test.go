package engine

import (
	"slices"
	"testing"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/lrm"
	"mainstay/member"
	"mainstay/ops"
)

// farNode is a remote node with its executor.
type farNode struct {
	holder member.NodeID // of the connection
	lrm    *lrm.Machine
	ran    []string
	vm     string // the resource that it is, if it is a guest
	hangs  string // an operation that does not end
}

// connection does what the resource of the connection is to do on a member.
func (f *farNode) connection(r *rig, id member.NodeID, op string) {
	switch op {
	case "start", "migrate_from":
		f.holder = id
		r.queue = append(r.queue, func() { r.step(id, RemoteUp{Node: "far", LRM: f.lrm.History()}) })
	}
}

func (f *farNode) step(r *rig, in lrm.Input) {
	for _, x := range f.lrm.Step(r.now, in) {
		switch x := x.(type) {
		case lrm.Run:
			f.ran = append(f.ran, x.Call.Op+" "+x.Call.Rsc)
			if f.hangs == x.Call.Op+" "+x.Call.Rsc {
				continue
			}
			rc := agent.OK
			if x.Call.Op == "monitor" && x.Call.Interval == 0 {
				rc = agent.NotRunning
			}
			r.queue = append(r.queue, func() { f.step(r, lrm.Done{Tag: x.Tag, Result: agent.Result{RC: rc}}) })
		case lrm.Kill:
		default:
			r.queue = append(r.queue, func() { r.step(f.holder, RemoteNews{"far", x}) })
		}
	}
}

// TestRemoteNode runs a service on a remote node. It outlives the member that has the
// connection; when the remote node is lost it is fenced once, and the service starts on a
// member; when the connection is deleted nothing of the node is left.
func TestRemoteNode(t *testing.T) {
	r := newRig(t)
	r.far = &farNode{lrm: lrm.New(lrm.Config{NodeID: "far", NodeName: "far"})}
	var pressed []string
	r.fence = func(target string) bool { pressed = append(pressed, target); return true }
	edit := func(on member.NodeID, edits ...cib.Edit) {
		t.Helper()
		r.step(on, Request{ID: 9, Body: ops.Edit{Edits: edits}})
		r.run(3 * time.Second)
		if a, ok := r.nodes[on].replies[9]; !ok || a.Err != nil {
			t.Fatalf("edit: %+v", a)
		}
	}
	add := func(scope, xml string) cib.Edit {
		e, err := cib.Parse([]byte(xml))
		if err != nil {
			t.Fatal(err)
		}
		return cib.Edit{Op: cib.OpModify, Scope: scope, Elem: e}
	}
	edit(1, add("resources", `<primitive id="switch"><instance_attributes id="p"><nvpair id="p1" value="n1 n2 n3 far"/></instance_attributes></primitive>`),
		add("resources", `<primitive id="far" class="ocf" provider="pacemaker" type="remote"><instance_attributes id="f"><nvpair id="f1" name="reconnect_interval" value="1h"/></instance_attributes></primitive>`),
		add("resources", `<primitive id="web" class="ocf" provider="sim" type="Dummy"/>`),
		add("constraints", `<rsc_location id="l" rsc="web" node="far" score="INFINITY"/>`))
	if !slices.Contains(r.far.ran, "start web") {
		t.Fatalf("the remote node ran %v", r.far.ran)
	}

	first := r.far.holder
	r.kill(first)
	r.run(10 * time.Second)
	if r.far.holder == first || slices.Contains(r.far.ran, "stop web") {
		t.Errorf("n%s has the connection after n%s died; the remote node ran %v", r.far.holder, first, r.far.ran)
	}

	holder := r.far.holder
	r.step(holder, Request{ID: 8, Body: ops.SetAttribute{Node: "far", Name: "master-db", Value: "10"}})
	r.step(holder, RemoteUp{Node: "far", LRM: r.far.lrm.History()})
	r.run(3 * time.Second)
	if r.state(holder, "far").Child("transient_attributes") == nil {
		t.Error("an attribute that was set while the connection was made is lost")
	}

	pressed = nil
	r.step(holder, RemoteDown{Node: "far", Reason: "silence"})
	r.run(time.Minute)
	if !slices.Equal(pressed, []string{"far"}) {
		t.Errorf("pressed: %v", pressed)
	}
	if at := slices.IndexFunc(r.ids, func(id member.NodeID) bool { return r.nodes[id].active["web"] }); at < 0 {
		t.Error("web runs nowhere")
	}
	r.step(holder, Request{ID: 8, Body: ops.SetAttribute{Node: "far", Name: "master-db", Value: "10"}})
	r.run(time.Second)
	r.step(holder, RemoteUp{Node: "far", LRM: lrm.New(lrm.Config{NodeID: "far"}).History()})
	r.run(time.Second)
	if r.state(holder, "far").Child("transient_attributes") != nil {
		t.Error("attributes outlive a boot")
	}
	edit(holder, cib.Edit{Op: cib.OpDelete, Scope: "resources", Elem: cib.New("primitive", cib.Attr{Name: "id", Value: "far"})})
	if root := r.nodes[holder].e.State().CIB; r.state(holder, "far") != nil || root.Path("configuration", "nodes").ChildID("node", "far") != nil {
		t.Errorf("left behind: %s", root)
	}
}
