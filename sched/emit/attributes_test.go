package emit

import (
	"slices"
	"testing"

	"mainstay/cib"
	"mainstay/sched/agenda"
	"mainstay/sched/model"
	"mainstay/sched/setting"
)

// Actions share what is configured for their operation until one of them differs.
func TestPropertiesAreSharedUntilOneDiffers(t *testing.T) {
	w, m := &model.World{Scratch: new(model.Scratch), Conf: cib.New("configuration"), Quorate: true}, &setting.Memory{}
	m.Begin(w.Conf)
	n := []*model.Node{{Name: "a", NodeState: model.NodeState{Online: true}}, {Idx: 1, Name: "b", NodeState: model.NodeState{Online: true}}}
	settings := setting.New(w, m)
	todo := agenda.New(w, settings)
	p := New(w, settings, todo, new(Memory))
	p.memory.begin(w, true, false)
	r := &model.Resource{ID: "ip", Configured: model.Configured{Elem: cib.New("primitive"), Plain: true}, Found: model.Found{Managed: true}}
	a, b := todo.Act(r, "start", 0, n[0], true), todo.Act(r, "start", 0, n[1], true)
	a.SetMeta("call_id", "7")
	if a.Meta["timeout"] == "" || a.Meta["timeout"] != b.Meta["timeout"] {
		t.Errorf("timeouts %q and %q", a.Meta["timeout"], b.Meta["timeout"])
	}
	if _, leaked := b.Meta["call_id"]; leaked {
		t.Error("what was said of one action is said of another")
	}
	at := func(a *model.Action) string {
		l := p.graphAttrs(a)
		if !slices.IsSortedFunc(l, byName) {
			t.Errorf("attributes are not sorted: %v", l)
		}
		i := slices.IndexFunc(l, func(x cib.Attr) bool { return x.Name == "CRM_meta_on_node" })
		return l[i].Value
	}
	c := todo.Act(r, "monitor", 0, n[0], true)
	d := todo.Act(r, "monitor", 0, n[1], true)
	if at(c) != "a" || at(d) != "b" || at(a) != "a" {
		t.Error("an action says that it is done elsewhere")
	}
}
