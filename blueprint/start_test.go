package blueprint

import (
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/shell/crm"
)

// checkMerges merges the generated ending of a primitive into each existing one.
func checkMerges(t *testing.T, primitive, generated string, results map[string]string) {
	t.Helper()
	load := func(ending string) *cib.Elem {
		root, _, problems := crm.Load("primitive "+primitive+" "+ending, cib.Empty(), crm.Update)
		if cib.HasErrors(problems) {
			t.Fatal(problems)
		}
		return root
	}
	for have, want := range results {
		if got, _ := Merge(load(have), load(generated)); crm.Format(got) != crm.Format(load(want)) {
			t.Errorf("%q became %s", have, crm.Format(got))
		}
	}
}

func TestMergePacesOldStarts(t *testing.T) {
	own := strings.Replace(pacedStart, "1800s", "300s", 1)
	checkMerges(t, "keystone ocf:openstack:keystone", pacedStart, map[string]string{
		"op start timeout=300s": pacedStart, "op start timeout=400s": "op start timeout=400s", own: own, "": "",
	})
}

func TestMergeGivesOldAddressesPriority(t *testing.T) {
	const defaults = "\nrsc_defaults priority=5"
	checkMerges(t, "vip ocf:x:y meta target-role=Started", "priority=1",
		map[string]string{"": "priority=1", "priority=0": "priority=0", defaults: defaults})
}

func TestMergeAddsMissingStops(t *testing.T) {
	const own, defaults = "op stop timeout=10s", "\nop_defaults timeout=600s"
	const unrelated = "\nop_defaults record-pending=true"
	checkMerges(t, "vip ocf:x:y op monitor interval=5s", briefStop,
		map[string]string{"": briefStop, own: own, defaults: defaults, unrelated: briefStop + unrelated})
}
