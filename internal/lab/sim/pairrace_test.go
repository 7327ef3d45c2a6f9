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

// splitWithoutWinner begins a race that lasts for the whole limit.
func splitWithoutWinner(t *testing.T) *site {
	s := startSite(t, "n1")
	s.Inject(Fault{Kind: DeviceFails, Times: -1})
	s.Inject(Fault{Kind: LinkCut, Node: "n1", Link: AllLinks})
	s.Run(s.Now + 20*time.Second)
	return s
}

func isAcknowledgedAtOnce(s *site, edit ops.Edit) (acknowledged bool) {
	s.Ask("n1", edit, func(r engine.Reply) { acknowledged = r.Err == nil })
	s.Run(s.Now + 3*time.Second)
	return acknowledged
}

func TestSiteRaceOutlastsDaemonRestart(t *testing.T) {
	s := splitWithoutWinner(t)
	crash := Fault{Kind: DaemonKill, Node: "n1"}
	s.Inject(crash)
	s.Repair(crash)
	s.Run(s.Now + 20*time.Second)
	edit := ops.Edit{Edits: []cib.Edit{propertyEdit("n1", "set")}}
	if isAcknowledgedAtOnce(s, edit) {
		t.Error("the restarted daemon acknowledged a change during the race")
	}
	if s.Run(s.Now + 30*time.Second); !isAcknowledgedAtOnce(s, edit) {
		t.Error("the race never ended")
	}
}

// Expired tickets are revoked one after the other, so a held response would prolong the next lease.
func TestSiteRaceDoesNotDelayRevocation(t *testing.T) {
	state := cib.New("ticket_state").With("id", "site").With("granted", "false")
	revoke := cib.Edit{Op: cib.OpCreate, Scope: "status", Elem: cib.New("tickets").Append(state)}
	if !isAcknowledgedAtOnce(splitWithoutWinner(t), ops.Edit{Edits: []cib.Edit{revoke}, Force: true}) {
		t.Error("the revocation was held")
	}
}
