package insight

import (
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/ops"
	"mainstay/sched"
)

func TestAuthor(t *testing.T) {
	root, err := cib.Parse([]byte(`<cib><configuration><resources><primitive id="web"><meta_attributes id="m">
<nvpair id="m-role" name="target-role" value="Stopped"/></meta_attributes></primitive></resources>
<constraints><rsc_location id="ban" rsc="web"><rule id="ban-rule"/></rsc_location></constraints></configuration></cib>`))
	if err != nil {
		t.Fatal(err)
	}
	now := time.Date(2026, 11, 21, 3, 2, 0, 0, time.UTC)
	deed := func(user, changed string) ops.Deed {
		return ops.Deed{At: now, User: user, Node: "n1", Did: "cmd", Changed: changed, Result: "ok"}
	}
	stop := deed("ann", "modify primitive web: nvpair m-role")
	refused, later := deed("eve", "modify nvpair m-role"), deed("eve", "modify nvpair m-role")
	refused.Result, later.At = "refused", now.Add(time.Minute)
	const ann = "; last set at 03:02:00 by ann on n1: cmd"
	for _, c := range []struct {
		name, id, want string
		log            []ops.Deed // newest first
	}{
		{"refused change", "m-role", ann, []ops.Deed{refused, stop}},
		{"change after the explained state", "m-role", ann, []ops.Deed{later, stop}},
		{"later cleanup", "m-role", ann, []ops.Deed{deed("bob", "clean up web"), stop}},
		{"later change of another attribute", "m-role", ann, []ops.Deed{deed("bob", "modify primitive web: nvpair m-priority"), stop}},
		{"similar id", "m-role", ann, []ops.Deed{deed("bob", "modify nvpair m-role2"), stop}},
		{"created with the resource", "m-role", ann, []ops.Deed{deed("ann", "create primitive db; create primitive web")}},
		{"rule of a constraint", "ban", ann, []ops.Deed{deed("ann", "modify rule ban-rule"), deed("bob", "create rsc_location ban")}},
		{"later replacement", "m-role", ann + " (a later change by bob at 03:02:00 may also have set it)", []ops.Deed{deed("bob", "replace configuration"), stop}},
		{"deleted, and created by a procedure", "ban", "",
			[]ops.Deed{deed("ann", "delete rsc_location ban"), deed("ann", "create rsc_location ban")}},
		{"not in the log", "ban", "", []ops.Deed{stop}},
		{"no element", "", "", []ops.Deed{stop}},
	} {
		x := explainer{in: sched.Input{CIB: root, Now: now}, live: Live{Deeds: c.log, Past: true}}
		if got := x.author(c.id); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
