package control

import (
	"strings"
	"testing"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/replica"
)

// After a cleanup no record tells the scheduler what a leaving node runs.
func TestWhoVanishesWhileLeavingIsFencedWithoutRecords(t *testing.T) {
	s := running(t, "", "")
	s.update(replica.Update{Attributes: []replica.Attribute{{Node: "n2", Name: "shutdown", Value: "1700000000"}}, Erasures: []replica.Erasure{{Node: "n2"}}})
	s.orders()
	s.root = lose(t, s.root)
	s.sync(false, 1)
	if count[Fence](s) != 1 {
		t.Error("n2 is not fenced")
	}
}

// A node that was asked to leave and vanishes instead may still run everything.
func TestWhoVanishesWhileLeavingIsFenced(t *testing.T) {
	s := running(t, "", "")
	s.update(replica.Update{Origin: 2, Edits: replica.WireEdits([]cib.Edit{{Op: cib.OpCreate, Scope: "constraints",
		Elem: cib.New("rsc_location", cib.Attr{Name: "id", Value: "l"}, cib.Attr{Name: "rsc", Value: "db"},
			cib.Attr{Name: "node", Value: "n2"}, cib.Attr{Name: "score", Value: "INFINITY"})}})})
	s.obey(nil)
	s.update(replica.Update{Attributes: []replica.Attribute{{Node: "n2", Name: "shutdown", Value: "1700000000"}}})
	stop := s.orders()["db_stop_0 n2"]
	s.update(replica.Update{Erasures: []replica.Erasure{{Node: "n2", Rsc: "db", Ops: []string{"db_monitor_5000"}}}})
	s.answer(stop, agent.Pending, agent.Unknown) // the last that was heard of it
	s.orders()
	s.root = lose(t, s.root)
	s.sync(false, 1)
	if count[Fence](s) != 1 {
		t.Error("n2 is not fenced")
	}
	for k := range s.orders() {
		if strings.HasPrefix(k, "db_start_0") {
			t.Errorf("%s before n2 is known to be off", k)
		}
	}
	if transient(s.root, "n2", "shutdown") == "" {
		t.Error("the CIB itself was changed")
	}
}
