package sched

import (
	"slices"
	"strings"
	"testing"
)

func TestImpactOf(t *testing.T) {
	const base = `nodes n1 n2
rsc ip
rsc web
rsc db
colocation with web ip INFINITY
raw constraints <rsc_location id="l" rsc="db"><rule id="r" score-attribute="ping"><expression id="e" attribute="ready" operation="defined"/></rule></rsc_location>
`
	for change, want := range map[string]string{
		"attr n1 load 3":                "",
		"option note 1":                 "",
		"rsc other":                     "",
		"attr n1 ping 3":                "db",
		"attr n1 ready 1":               "db",
		"attr n1 master-db 5":           "db",
		"ran ip n1 start 0":             "ip web",
		"location ban web n1 -INFINITY": "ip web",
		"set db target-role=Stopped":    "db",
		"order o db web":                "ip web db",
		"attr n1 #health-disk red":      "ip web db",
		`raw constraints <rsc_location id="p" rsc-pattern="." node="n1" score="1"/>`: "ip web db",
		"standby n1":                   "cluster",
		"unclean n2":                   "cluster",
		"noquorum":                     "cluster",
		"granted site":                 "cluster",
		"option maintenance-mode true": "cluster",
	} {
		before, after := tell(base), tell(base+change)
		for _, impact := range []Impact{ImpactOf(before, after), ImpactOf(after, before)} {
			got := strings.Join(slices.DeleteFunc([]string{"ip", "web", "db"}, func(id string) bool { return !impact.Affects(id) }), " ")
			if impact.Cluster {
				got = "cluster"
			}
			if got != want {
				t.Errorf("%s affects %q, want %q", change, got, want)
			}
		}
	}
}
