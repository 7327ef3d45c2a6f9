package plan_test

import (
	"slices"
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/insight"
	"mainstay/intent"
	"mainstay/internal/plan"
	"mainstay/ops"
)

// The plan to discard a node's changes holds for those that it showed, and for no others.
func TestDiscard(t *testing.T) {
	planFor := func(node, second string) (*plan.Plan, error) {
		root := cluster(t, two)
		for name, state := range map[string]string{"n1": "role:Primary generation:B0", "n2": "role:Secondary " + second} {
			at, _ := intent.OfTransient(root, intent.Node(root, name))
			next, err := cib.Apply(root, at.Set("drbd-state-r0", state+" disk:UpToDate connection:StandAlone parent:A0").Edits)
			if err != nil {
				t.Fatal(err)
			}
			root = next
		}
		return maker(true).Make(t.Context(), plan.Now{CIB: root}, ops.MakePlan{Command: words("mainstay drbd mend r0 --discard " + node)})
	}
	const first = "generation:C0 out-of-sync:8"
	shown, err := planFor("n2", first)
	if err != nil {
		t.Fatal(err)
	}
	if want := []string{"discard the changes to DRBD resource r0 on n2 (generation C0), up to 8 KiB"}; !slices.Equal(shown.Requests, want) {
		t.Errorf("it asks %q, want %q", shown.Requests, want)
	}
	for state, same := range map[string]bool{first: true, "generation:D0 out-of-sync:8": false, "generation:C0 out-of-sync:12": false} {
		if p, err := planFor("n2", state); err != nil || insight.SameEffect(shown.Plan, p.Plan) != same {
			t.Errorf("%s: %+v, %v; want the same effect: %t", state, p, err, same)
		}
	}
	if _, err := planFor("n1", first); err == nil || !strings.Contains(err.Error(), "n1 is Primary for r0") {
		t.Errorf("the Primary: %v", err)
	}
}
