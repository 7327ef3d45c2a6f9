package settle

import (
	"testing"

	"mainstay/ops"
)

func TestFencingDuringOperationFailsIt(t *testing.T) {
	w, c := waiting(t)
	add := func(id, action string) {
		f := ops.Fencing{ID: id, Node: "node1", Action: action, Done: true, OK: true}
		c.Change(func(s *ops.State) { s.Fencing = append(s.Fencing, f) })
	}
	add("earlier", "reboot")
	watch, err := WatchFencing(t.Context(), w.env)
	if err != nil {
		t.Fatal(err)
	}
	for _, action := range []string{"on", "reboot"} {
		add(action, action)
		if err := watch.Check(t.Context(), "restart of db"); (err == nil) != (action == "on") {
			t.Errorf("after %q: %v", action, err)
		}
	}
}
