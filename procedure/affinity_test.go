package procedure

import (
	"testing"

	"mainstay/cib"
	"mainstay/ops"
)

// The scores are those of SUSE's guide for HANA. The third node only votes.
func TestAddressWithFiniteColocationStaysWithItsPrimary(t *testing.T) {
	m := newModel(t, `<rsc_location id="voter" rsc="db-clone" node="n3" score="-INFINITY"/>`)
	defaults := element("meta_attributes", "id", "d").
		Append(element("nvpair", "id", "d-s", "name", "resource-stickiness", "value", "1000"))
	m.apply([]cib.Edit{
		{Op: cib.OpUpdate, Scope: "constraints", Elem: element("rsc_colocation", "id", "with-db", "score", "2000")},
		{Op: cib.OpCreate, XPath: "/cib/configuration", Elem: element("rsc_defaults").Append(defaults)},
	})
	m.start(ops.StartProcedure{Kind: ops.ProcedureDrill, Resources: []string{"db-clone", "db-ip"}})
	r := m.finish(func(int, *Record) {
		if m.place["db-ip"] != m.place["db-clone"] {
			t.Fatalf("the address has left its primary: %v", m.place)
		}
	})
	m.expect(r, ops.ProgressPassed, "")
	if got := describeSteps(r); got != "switch db-clone, db-ip from n1 to n2\nswitch db-clone, db-ip from n2 to n1" {
		t.Errorf("steps:\n%s", got)
	}
}

func TestPatchLeavesPlacementToAffinities(t *testing.T) {
	m := newModel(t, `<rsc_colocation id="apart" rsc="web" with-rsc="db-clone" with-rsc-role="Promoted" score="-50"/>`)
	m.start(ops.StartProcedure{Kind: ops.ProcedurePatch, Reboot: true})
	m.expect(m.finish(func(int, *Record) {
		if bans := listBans(m.root); len(bans) > 0 {
			t.Fatalf("a service is steered by %s", bans[0].Elem)
		}
	}), ops.ProgressPassed, "")
}
