package engine

import (
	"testing"

	"mainstay/replica"
)

func TestOnlyRelevantUpdatesRescanForDegradedResources(t *testing.T) {
	result := func(rsc, rc string) replica.Update {
		return replica.Update{Records: []replica.Record{{Rsc: rsc, Op: `<lrm_rsc_op rc-code="` + rc + `"/>`}}}
	}
	d := degradations{byResource: map[string][]degradation{"db": {{resource: "db"}}}}
	for name, c := range map[string]struct {
		update replica.Update
		want   bool
	}{
		"pending operation":          {result("web", "193"), false},
		"result of another resource": {result("web", "0"), false},
		"attribute":                  {replica.Update{Attributes: []replica.Attribute{{Name: "x"}}}, false},
		"degraded":                   {result("web", "190"), true},
		"degraded and promoted":      {result("web", "191"), true},
		"result of the degraded one": {result("db:1", "0"), true},
		"cleanup":                    {replica.Update{Erasures: []replica.Erasure{{}}}, true},
		"fencing":                    {replica.Update{Gone: []string{"node1"}}, true},
	} {
		if got := d.affectedBy(&c.update); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
