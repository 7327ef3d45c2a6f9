package agenda

import (
	"testing"

	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/setting"
)

// tableWorld is the agenda of a world with one resource and some nodes, before any action.
func tableWorld(nodes int) (*Agenda, *model.Resource, []*model.Node) {
	w, m := &model.World{Scratch: new(model.Scratch), Conf: cib.New("configuration"), Quorate: true}, &setting.Memory{}
	m.Begin(w.Conf)
	for i := range nodes {
		w.Nodes = append(w.Nodes, &model.Node{Idx: i, ID: string(rune('1' + i)), Name: string(rune('a' + i)), NodeState: model.NodeState{Online: true}})
	}
	r := &model.Resource{ID: "ip", Configured: model.Configured{Elem: cib.New("primitive")}, Found: model.Found{Managed: true}}
	return New(w, setting.New(w, m)), r, w.Nodes
}

func TestActionsAreFoundByNameAndNode(t *testing.T) {
	p, r, n := tableWorld(3)
	free := p.Act(r, "monitor", 0, nil, true)
	if got := p.Act(r, "monitor", 0, n[1], true); got != free || got.Node != n[1] {
		t.Fatal("an action without a node does not get the first that is asked for")
	}
	first, last := p.Act(r, "monitor", 0, n[0], true), p.Act(r, "monitor", 0, n[2], true)
	for i, want := range []*model.Action{first, free, last} { // made in another order than that of the nodes
		if got := r.Find(model.OpName{Task: "monitor", Interval: 0}, n[i]); got != want {
			t.Errorf("on node %d: %+v", i, got)
		}
	}
	if r.Find(model.OpName{Task: "monitor", Interval: 10000}, n[0]) != nil {
		t.Error("an interval that nobody named has an action")
	}
	if got := p.Act(r, "monitor", 10000, n[0], true); got.Key() != "ip_monitor_10000" || got.Interval != 10000 {
		t.Errorf("key %q, interval %d", got.Key(), got.Interval)
	}
	if len(p.Acts) != 4 || len(r.Acts.All) != 4 {
		t.Errorf("%d actions, %d of them the resource's", len(p.Acts), len(r.Acts.All))
	}
}

func TestActionsAreFoundByTask(t *testing.T) {
	p, r, n := tableWorld(2)
	watch := p.Act(r, "monitor", 10000, n[0], true)
	probe := p.Act(r, "monitor", 0, n[0], true)
	if got := r.Newest("monitor", n[0]); got != probe {
		t.Errorf("the newest monitor is %s", got.Key())
	}
	later := p.Act(r, "monitor", 5000, n[0], true)
	if got := r.Newest("monitor", n[0]); got != later {
		t.Errorf("the newest monitor is %s", got.Key())
	}
	if got := r.ActOn("monitor", n[0]); got != probe {
		t.Errorf("the newest that is done once is %s", got.Key())
	}
	p.Cancel(r, n[0], "monitor", 10000, true)
	if got := r.FindTask("cancel"); got != watch || got.Key() != "ip_monitor_10000" {
		t.Error("a cancelled operation is not found as a cancellation")
	}
	if got := r.FindTask("monitor"); got != probe {
		t.Errorf("the first monitor is %s", got.Key())
	}
	told := p.ActAs(r, model.NotifyName("pre", "stop"), "notify", n[1], true)
	switch {
	case r.Newest("notify", n[1]) != told:
		t.Error("a notification is not found by its task")
	case told.Key() != model.NotifyKey("ip", "pre", "stop"):
		t.Errorf("key %s", told.Key())
	case model.NotifyTask(told) != "stop" || !told.KeyEnds("stop") || told.KeyEnds("top"):
		t.Error("a notification does not tell what it is about")
	}
}
