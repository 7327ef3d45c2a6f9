package insight

import (
	"testing"

	"mainstay/ops"
)

func TestHeadlineNamesStoppedResources(t *testing.T) {
	web := ops.ResourceShown{ID: "web", Places: []ops.PlaceShown{{Node: "node1"}}}
	db := ops.ResourceShown{ID: "db", Disabled: true}
	for want, resources := range map[string][]ops.ResourceShown{
		"all resources are running":                                 {web},
		"db is stopped (disabled)":                                  {db},
		"db is stopped (disabled); all other resources are running": {{ID: "g", Kind: "group", Places: web.Places, Members: []ops.ResourceShown{web, db}}},
		"g is stopped (disabled); all other resources are running":  {web, {ID: "g", Kind: "group", Disabled: true, Members: []ops.ResourceShown{db}}},
	} {
		o := ops.Overview{Quorum: ops.QuorumShown{Quorate: true}, Resources: resources}
		if conclude(&o); o.Sentence != want || o.Level != ops.LevelOK {
			t.Errorf("got %s %q, want ok %q", o.Level, o.Sentence, want)
		}
	}
}

func TestBriefly(t *testing.T) {
	for _, x := range [][2]string{
		{"node1: it is full; node2: it is full", "it is full"},
		{"node1: it is full; node2: it is broken", "node1: it is full; node2: it is broken"},
		{"node1: it is full; node2: it is broken; node3: it is broken", "node1: it is full; node2: it is broken; node3: it is broken"},
		{"node1: it is full", "node1: it is full"},
		{"the cluster has no quorum", "the cluster has no quorum"},
		{"", ""},
	} {
		if got := briefly(x[0]); got != x[1] {
			t.Errorf("briefly(%q) = %q, want %q", x[0], got, x[1])
		}
	}
}
