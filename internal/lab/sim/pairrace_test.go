package sim

import (
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/ops"
)

// splitAndEdit splits a pair, and returns the nodes that acknowledge a property with their name.
func splitAndEdit(s *site) (acknowledged []string) {
	s.Inject(Fault{Kind: LinkCut, Node: "n1", Link: AllLinks})
	s.Run(s.Now + time.Second)
	for _, m := range s.Machines {
		s.Ask(m.Name, ops.Edit{Edits: []cib.Edit{propertyEdit(m.Name, "set")}}, func(r engine.Reply) {
			if r.Err == nil {
				acknowledged = append(acknowledged, m.Name)
			}
		})
	}
	s.Run(s.Now + 50*time.Second)
	return acknowledged
}

func TestSiteOnlyTheWinnerOfARaceAcknowledges(t *testing.T) {
	s := startSite(t, "n1")
	got, fencings := splitAndEdit(s), s.Fencings(0)
	if len(got) != 1 || len(fencings) != 1 || fencings[0].Target == got[0] {
		t.Errorf("acknowledged by %v; fencings: %+v", got, fencings)
	}
}

func TestSitePairAcceptsChangesIfFencingFails(t *testing.T) {
	s := startSite(t, "n1")
	s.Inject(Fault{Kind: DeviceFails, Times: -1})
	if got := splitAndEdit(s); len(got) != 2 {
		t.Errorf("acknowledged by %v", got)
	}
}
