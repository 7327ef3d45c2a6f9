package engine

import (
	"strings"
	"testing"

	"mainstay/ops"
)

func TestLostAlarmOffersMergeOnlyWithBase(t *testing.T) {
	for _, based := range []bool{false, true} {
		a := describeLost(ops.Lost{Name: "cib-0.43.0-775b248a", Nodes: []string{"n3"}, Based: based})
		if strings.Contains(a.Text, "without quorum") != based || strings.Contains(a.Remedy, "--merge") != based {
			t.Errorf("base known: %v: %s; %s", based, a.Text, a.Remedy)
		}
	}
}

func TestLostAlarmAdmitsQuorum(t *testing.T) {
	a := describeLost(ops.Lost{Name: "cib-0.43.0-775b248a", Nodes: []string{"n1"}, Based: true, Quorate: true})
	if strings.Contains(a.Text, "without quorum") || !strings.Contains(a.Remedy, "--merge") {
		t.Errorf("%s; %s", a.Text, a.Remedy)
	}
}
