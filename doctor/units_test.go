package doctor_test

import (
	"slices"
	"testing"

	"mainstay/doctor"
	"mainstay/doctor/unitcheck"
	"mainstay/ops"
)

func (c *cluster) findClaim(node, resource string) unitcheck.Claim {
	claims := doctor.PlanInspection(c.state.CIB, now, node, nil).Claims
	i := slices.IndexFunc(claims, func(x unitcheck.Claim) bool { return x.Resource == resource })
	if i < 0 {
		c.t.Fatalf("%s has no claim of %s: %+v", node, resource, claims)
	}
	return claims[i]
}

func TestConstraintsThatGuaranteeARunningUnit(t *testing.T) {
	const resources = power + "primitive db systemd:db\nprimitive api systemd:api\nprimitive ip ocf:heartbeat:Dummy\n"
	const order, colocation, clones = "order o Mandatory: db api\n", "colocation c inf: api db\n", "clone dbs db\nclone apis api\norder o Mandatory: dbs apis\n"
	for constraints, want := range map[string]bool{
		"group g db ip api":                     true,
		"group g api db":                        false,
		"group g db api meta ordered=false":     false,
		order + colocation:                      true,
		order:                                   false,
		colocation:                              false,
		order + "colocation c 100: api db":      false,
		order + "colocation c inf: db api":      true,
		colocation + "order o Optional: db api": false,
		colocation + "order o Mandatory: db:stop api:start":         false,
		order + "colocation c inf: api db node-attribute=site":      false,
		order + "colocation c inf: api ip\ncolocation d inf: db ip": true,
		clones:                                false,
		clones + "colocation c inf: apis dbs": true,
		clones + "colocation c inf: dbs apis": false,
	} {
		if got := slices.Contains(newCluster(t, resources+constraints).findClaim("n1", "api").After, "db"); got != want {
			t.Errorf("%s: got %v, want %v", constraints, got, want)
		}
	}
}

func TestActiveUnitCountsOnlyWhereTheClusterStoppedIt(t *testing.T) {
	for _, x := range []struct {
		node, change string
		want         bool
	}{
		{"n1", "", true},
		{"n3", "", false},
		{"n1", "property maintenance-mode=true", false},
		{"n1", "node 1: n1 attributes maintenance=true", false},
		{"n1", "rsc_defaults is-managed=false", false},
		{"n1", "rsc_defaults maintenance=true", false},
	} {
		c := newCluster(t, power+"primitive db systemd:db\nlocation home db 100: n3\nlocation ban db -inf: n1\n")
		c.load(x.change)
		if got := c.findClaim(x.node, "db").Stopped; got != x.want {
			t.Errorf("%+v: the claim says %v", x, got)
		}
		for id, r := range c.check().reports { // the report may be older than the change
			if r.Facts.Node == x.node {
				r.Inspected = &doctor.Inspected{Requirements: r.Requirements, Units: []ops.ResourceProblem{{Kind: ops.UnitActive, Name: "db.service", Resources: []string{"db"}}}}
				c.reports[id] = r
			}
		}
		if got := slices.ContainsFunc(c.diagnose().Findings, func(f ops.Finding) bool { return f.ID == "unit-active:"+x.node+":db.service" }); got != x.want {
			t.Errorf("%+v: reported is %v", x, got)
		}
	}
}
