package ovndb

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
)

const leaderStatus = `f07a
Name: OVN_Northbound
Cluster ID: 5c1e (5c1e2f0a-8d55-4b0e-9a3e-0d7c6f2b9e11)
Server ID: f07a (f07a41d2-6a0b-4c57-8f0e-3b9d2c7e5a64)
Address: tcp:10.0.0.1:6643
Status: cluster member
Role: leader
Term: 4
Leader: self
Vote: self

Last Election started 9120 ms ago, reason: timeout
Last Election won: 9113 ms ago
Election timer: 4000
Log: [2, 12]
Entries not yet committed: 0
Entries not yet applied: 0
Connections: <-31bc ->31bc (->8e02)
Disconnections: 1
Servers:
    f07a (f07a at tcp:10.0.0.1:6643) (self) next_index=10 match_index=11
    8e02 (8e02 at tcp:[fd00::3]:6643) next_index=12 match_index=9 last msg 8250 ms ago
    31bc (31bc at tcp:10.0.0.2:6643) next_index=12 match_index=11 last msg 310 ms ago
    9d10 (9d10 at tcp:10.0.0.4:6643) next_index=12 match_index=0
`

func TestParseStatus(t *testing.T) {
	s, err := ParseStatus(leaderStatus)
	const want = "{5 5c1e2f0a-8d55-4b0e-9a3e-0d7c6f2b9e11 {f07a 10.0.0.1} {4 11} true 4s " +
		"[{{31bc 10.0.0.2} true} {{8e02 fd00::3} false} {{9d10 10.0.0.4} false} {{f07a 10.0.0.1} true}]}"
	if got := fmt.Sprint(s); err != nil || got != want {
		t.Errorf("got %s, %v", got, err)
	}
	for _, c := range []struct {
		old, new string
		phase    Phase
		settled  bool
	}{
		{"Role: leader", "Role: follower", Following, true},
		{"Leader: self", "Leader: unknown", Disconnected, true},
		{"cluster member", "disconnected from the cluster (election timeout)", Disconnected, true},
		{"cluster member", "joining cluster", Entering, true},
		{"cluster member", "leaving cluster", Leaving, true},
		{"cluster member", "failed", Failed, true},
		{"committed: 0", "committed: 1", Leading, false},
		{"timer: 4000", "timer: 4000 (changing to 8000)", Leading, false},
		{"Role:", "Removing server 77aa (77aa at tcp:10.0.0.5:6643) (to be removed)\nRole:", Leading, false},
	} {
		if s, err := ParseStatus(strings.Replace(leaderStatus, c.old, c.new, 1)); err != nil || s.Phase != c.phase || s.Settled != c.settled {
			t.Errorf("with %q: %+v, %v", c.new, s, err)
		}
	}
	for _, text := range []string{"", leaderStatus[:300], strings.Replace(leaderStatus, "cluster member", "novel", 1), leaderStatus + "    ?\n"} {
		if _, err := ParseStatus(text); err == nil {
			t.Errorf("accepted %q", text)
		}
	}
}

func TestParseMembers(t *testing.T) {
	if members, err := ParseMembers(" b=[fd00::2]\ta=10.0.0.1 "); err != nil || fmt.Sprint(members) != "[{a 10.0.0.1} {b fd00::2}]" {
		t.Errorf("got %v, %v", members, err)
	}
	for _, text := range []string{"", "a", "=10.0.0.1", "a=host", "a=0.0.0.0", "a=10.0.0.1:6643", "a=10.0.0.1 a=10.0.0.2", "a=10.0.0.1 b=10.0.0.1"} {
		if _, err := ParseMembers(text); err == nil {
			t.Errorf("accepted %q", text)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, seed := range []string{leaderStatus, leadsAll, threeMembers, "empty installed=7.11.0 later=key"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		facts := factsOf("", text)
		facts.Status, _ = ParseStatus(text)
		if members, err := ParseMembers(text); err == nil {
			facts.Members = members
		}
		Decide(facts)
		if r := ParseReport(text); !reflect.DeepEqual(r, ParseReport(r.String())) {
			t.Errorf("%q does not survive publication", r)
		}
	})
}
