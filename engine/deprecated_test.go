package engine

import (
	"slices"
	"testing"
	"time"

	"mainstay/attr"
	"mainstay/cib"
	"mainstay/member"
)

// Programs written against the first release send these requests.
func TestDeprecatedRequestsTakeEffect(t *testing.T) {
	r := newRig(t)
	self := r.owner()
	peer := r.other(self)
	node := r.nodes[self]
	id := uint64(1000)
	send := func(body any) Reply {
		t.Helper()
		id++
		r.step(self, Request{ID: id, Body: body})
		r.run(2 * time.Second)
		reply, ok := node.replies[id]
		if !ok || reply.Err != nil {
			t.Fatalf("%T: replied %v, error %v", body, ok, reply.Err)
		}
		return reply
	}

	web, err := cib.Parse([]byte(`<primitive id="web" class="ocf" provider="sim" type="Dummy"/>`))
	if err != nil {
		t.Fatal(err)
	}
	send(Edit{Edits: []cib.Edit{{Op: cib.OpCreate, Scope: "resources", Elem: web}}, User: "alice"})
	root := send(Read{}).Body.(*cib.Elem)
	if root.Path("configuration", "resources").ChildID("primitive", "web") == nil || root.Get("update-user") != "alice" {
		t.Errorf("the edit or its user is missing:\n%s", root.AppendXML(nil, true))
	}

	send(SetAttribute{Set: attr.Set{Name: "rack", Value: "7"}, Sync: true})
	if got, _ := cib.Transient(r.state(peer, self.String()), "", "rack"); got != "7" {
		t.Errorf("the peer has rack=%q, want 7", got)
	}

	calls := len(node.ran)
	send(Forget{Resource: "db", FailuresOnly: true})
	if len(node.ran) != calls {
		t.Errorf("cleaning up a healthy resource ran %v", node.ran[calls:])
	}
	send(Forget{Resource: "db"})
	if len(node.ran) == calls {
		t.Error("a refresh did not probe the resource")
	}

	send(SetVotes{Node: self, Votes: 2})
	send(SetExpected{Votes: 5})
	if q := node.e.State().Quorum; q.Expected != 5 || q.Votes != 4 {
		t.Errorf("quorum is %+v, want 4 of 5 votes", q)
	}
	send(Unblock{})
	send(ForgetDevice{})

	send(FenceNode{Node: node.e.nameOf(peer), Action: "off"})
	if h := node.e.State().Fencing; len(h) == 0 || h[0].Target != node.e.nameOf(peer) {
		t.Errorf("fencing history is %+v", h)
	}
	last := r.ids[slices.IndexFunc(r.ids, func(n member.NodeID) bool { return n != self && n != peer })]
	send(KillDaemon{Node: last})
	if r.nodes[last].gone == "" {
		t.Error("KillDaemon did not end the daemon")
	}
}
