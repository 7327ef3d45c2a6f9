package blueprint

import (
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/shell/crm"
)

func TestMergePacesOldStarts(t *testing.T) {
	load := func(start string) *cib.Elem {
		root, _, problems := crm.Load("primitive keystone ocf:openstack:keystone "+start, cib.Empty(), crm.Update)
		if cib.HasErrors(problems) {
			t.Fatal(problems)
		}
		return root
	}
	own := strings.Replace(pacedStart, "1800s", "300s", 1)
	for have, want := range map[string]string{
		"op start timeout=300s": pacedStart, "op start timeout=400s": "op start timeout=400s", own: own, "": "",
	} {
		if got, _ := Merge(load(have), load(pacedStart)); crm.Format(got) != crm.Format(load(want)) {
			t.Errorf("%q became %s", have, crm.Format(got))
		}
	}
}

func TestMergeGivesOldAddressesPriority(t *testing.T) {
	load := func(rest string) *cib.Elem {
		root, _, problems := crm.Load("primitive vip ocf:x:y meta target-role=Started "+rest, cib.Empty(), crm.Update)
		if cib.HasErrors(problems) {
			t.Fatal(problems)
		}
		return root
	}
	const defaults = "\nrsc_defaults priority=5"
	for have, want := range map[string]string{"": "priority=1", "priority=0": "priority=0", defaults: defaults} {
		if got, _ := Merge(load(have), load("priority=1")); crm.Format(got) != crm.Format(load(want)) {
			t.Errorf("%q became %s", have, crm.Format(got))
		}
	}
}

func TestMergeAddsMissingStops(t *testing.T) {
	load := func(rest string) *cib.Elem {
		root, _, problems := crm.Load("primitive vip ocf:x:y op monitor interval=5s "+rest, cib.Empty(), crm.Update)
		if cib.HasErrors(problems) {
			t.Fatal(problems)
		}
		return root
	}
	const own, defaults = "op stop timeout=10s", "\nop_defaults timeout=600s"
	for have, want := range map[string]string{"": briefStop, own: own, defaults: defaults} {
		if got, _ := Merge(load(have), load(briefStop)); crm.Format(got) != crm.Format(load(want)) {
			t.Errorf("%q became %s", have, crm.Format(got))
		}
	}
}
