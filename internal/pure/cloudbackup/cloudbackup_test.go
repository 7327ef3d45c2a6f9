package cloudbackup

import (
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/internal/pure/ownership"
)

func TestCompare(t *testing.T) {
	for want, change := range map[string]func(*Instance, *Guest){
		"has no record":       func(r *Instance, _ *Guest) { *r = Instance{ID: "other"} },
		"recorded as deleted": func(r *Instance, _ *Guest) { r.Deleted = true },
		"recorded on no host": func(r *Instance, _ *Guest) { r.Host, r.State = "", "shelved_offloaded" },
		"task rebooting":      func(r *Instance, _ *Guest) { r.Task = "rebooting" },
		"recorded as stopped": func(r *Instance, _ *Guest) { r.State = "stopped" },
		"as soft-delete":      func(r *Instance, _ *Guest) { r.State = "soft-delete" },
		"recorded as active":  func(_ *Instance, g *Guest) { g.State = "shut off" },
		"would start it":      func(r *Instance, g *Guest) { r.State, g.State = "stopped", "shut off" },
		"volumes and ports":   func(_ *Instance, g *Guest) { g.Devices = nil },
		"open migration":      func(r *Instance, _ *Guest) { r.Migrating = []string{"a"} },
		"was not found":       func(_ *Instance, g *Guest) { g.ID = "other" },
	} {
		r := Instance{ID: "i", Host: "a", State: "active", Running: true, Devices: []string{"x", "y"}}
		g := Guest{ID: "i", State: "running", Devices: []string{"y", "x"}}
		compare := func() Comparison { return Compare([]Instance{r}, map[string][]Guest{"a": {g}, "b": nil}) }
		if c := compare(); !c.MayRelease("a", false) || c.MayRelease("unreachable", false) {
			t.Fatalf("without a change: %+v", c)
		}
		change(&r, &g)
		c := compare()
		if c.MayRelease("a", false) || !strings.Contains(c.On("a")[0].Text, want) {
			t.Errorf("want a to be held with %q: %+v", want, c)
		}
		if !c.MayRelease("a", true) || !c.MayRelease("b", false) {
			t.Errorf("%s: too much is held: %+v", want, c)
		}
	}
}

func TestSecondCopyCannotBeAccepted(t *testing.T) {
	c := Compare([]Instance{{ID: "i", Host: "down", State: "active"}}, map[string][]Guest{"b": {{ID: "i"}}})
	if c.MayRelease("down", true) || c.MayRelease("b", false) {
		t.Errorf("%+v", c)
	}
}

func TestEvacuationWaitsForLastHost(t *testing.T) {
	root, err := Hold(cib.Empty(), []string{"compute", "agent"}, []string{"a", "b"})
	if err != nil {
		t.Fatal(err)
	}
	if held := ListHeld(ownership.WithoutRecords(root)); held != nil {
		t.Errorf("loading a file would release %v", held)
	}
	root = Release(root, "a")
	if left := root.Path("configuration", "constraints").Kids(); len(left) != 3 || ListHeld(root)[0] != "b" {
		t.Errorf("want the holds of b and of the evacuation: %v", left)
	}
	if left := Release(root, "b").Path("configuration", "constraints").Kids(); len(left) > 0 {
		t.Errorf("left: %v", left)
	}
}

func TestMissingInstanceInError(t *testing.T) {
	for task, want := range map[string]bool{"": true, "deleting": false, "resize_migrating": false} {
		c := Compare([]Instance{{ID: "i", Host: "a", State: "error", Task: task}}, map[string][]Guest{"a": nil})
		if c.MayRelease("a", false) != want {
			t.Errorf("task %q: %+v", task, c)
		}
	}
}

func TestCancelEvacuations(t *testing.T) {
	root, nodes := cib.Empty(), cib.New("nodes")
	for _, name := range []string{"a", "b"} {
		record := cib.New("nvpair").With("id", name+"-record").With("name", "evacuate").With("value", "yesterday")
		nodes = nodes.Append(cib.New("node").With("id", name).With("uname", name).
			Append(cib.New("instance_attributes").With("id", name+"-set").Append(record)))
	}
	nodes = CancelEvacuations(root.Put(root.Child("configuration").Put(nodes)), "a").Path("configuration", "nodes")
	for name, want := range map[string]bool{"a": false, "b": true} {
		if has := nodes.ChildID("node", name).Path("instance_attributes", "nvpair") != nil; has != want {
			t.Errorf("%s has a fencing record: %t", name, has)
		}
	}
}

func TestRecord(t *testing.T) {
	root, now := cib.Empty(), time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC)
	if after, err := (Record{}).Store(root); err != nil || !after.Equal(root) {
		t.Errorf("an empty record changes the CIB: %v", err)
	}
	for _, c := range []struct {
		Record
		due, overdue bool
	}{
		{Record{Interval: time.Hour, Failure: "a: full"}, true, true},
		{Record{Interval: time.Hour, Saved: now, Place: "a:/b"}, false, false},
		{Record{Interval: time.Hour, Saved: now.Add(-59 * time.Minute)}, true, false},
		{Record{Interval: time.Hour, Saved: now.Add(time.Hour)}, true, false},
		{Record{}, false, false},
	} {
		var err error
		if root, err = c.Store(root); err != nil {
			t.Fatal(err)
		}
		if got := ReadRecord(root); got != c.Record || got.IsDue(now) != c.due || got.IsOverdue(now) != c.overdue {
			t.Errorf("got %+v, want %+v", got, c)
		}
	}
}

func TestListExpired(t *testing.T) {
	name := func(prefix string, day int) string {
		return NameArchive(prefix, time.Date(2027, 1, day, 0, 0, 0, 0, time.UTC))
	}
	names := []string{name("c", 1), name("c", 2), name("c", 3), name("other", 1), name("c", 1) + ".keep"}
	for keep, want := range map[int][]string{1: {names[2], names[1]}, 2: {names[1]}, 9: nil} {
		if got := ListExpired(names, "c", names[0], keep); !slices.Equal(got, want) { // the clock went back
			t.Errorf("keep %d: %q expire, want %q", keep, got, want)
		}
	}
}
