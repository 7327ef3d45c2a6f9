package rehearse

import (
	"strings"
	"testing"
	"time"

	"mainstay/ticket"
)

const geoText = `primitive power stonith:fence_ipmilan
primitive db ocf:heartbeat:pgsql op monitor interval=20 op start timeout=60
primitive far Dummy op monitor interval=10
primitive near Dummy op monitor interval=10
rsc_ticket db-here geo: db loss-policy=%POLICY%
rsc_ticket far-here cold: far loss-policy=freeze
`

// TestSites: services follow their tickets, and are away for as long as a lease lasts if the
// other site is lost.
func TestSites(t *testing.T) {
	conf, err := ticket.ParseConf("booth", "site = 192.0.2.1\nsite = 192.0.2.2\narbitrator = 192.0.2.3\nticket = geo\nexpire = 60\ntimeout = 2\nacquire-after = 10\n")
	if err != nil {
		t.Fatal(err)
	}
	for _, x := range []struct {
		policy, row string
		level       Level
		away        [2]time.Duration // of db
		fenced      int
		says        string
	}{
		{"stop", "ticket:geo", Yellow, [2]time.Duration{4 * time.Second, 7 * time.Second}, 0, "db was down"},
		{"fence", "ticket:geo", Yellow, [2]time.Duration{4 * time.Second, 20 * time.Second}, 1, "db was down"},
		{"stop", "site:geo", Yellow, [2]time.Duration{78 * time.Second, 82 * time.Second}, 0, "db was down"},
		{"stop", "ticket:cold", Red, [2]time.Duration{}, 0, "loss-policy=freeze keeps the resource running"},
		{"stop", "power:coordinator+site:geo@degraded", Yellow, [2]time.Duration{78 * time.Second, 90 * time.Second}, 1, "db was down"},
	} {
		s := subject(t, strings.Replace(geoText, "%POLICY%", x.policy, 1), Machines{Tickets: conf})
		c, err := s.ParseCase(x.row)
		if err != nil {
			t.Fatal(err)
		}
		rep, err := Run(t.Context(), s, Options{Seed: 1, Only: []Case{c}})
		if err != nil {
			t.Fatal(err)
		}
		r := rep.Rows[0]
		if away := time.Duration(r.away("db")); r.Level != x.level || away < x.away[0] || away > x.away[1] || len(r.Fenced) != x.fenced || !strings.Contains(r.Verdict(), x.says) {
			t.Errorf("%s, %s: %s, away %v, fenced %v\n%s", x.policy, x.row, r.Level, away, r.Fenced, r.Timeline()+r.Verdict())
		}
	}
}

// TestTicketsComeBack: all nodes lose their power, one after the other; the services that
// need a ticket are back afterwards.
func TestTicketsComeBack(t *testing.T) {
	s := subject(t, strings.Replace(geoText, "%POLICY%", "stop", 1), Machines{Nodes: []string{"a", "b"}})
	c, err := s.ParseCase("power:a+power:b@recovery")
	if err != nil {
		t.Fatal(err)
	}
	rep, err := Run(t.Context(), s, Options{Seed: 1, Only: []Case{c}})
	if err != nil || len(rep.Rows[0].NotAgain) > 0 {
		t.Errorf("%v\n%s", err, rep.Rows[0].Timeline()+rep.Rows[0].Verdict())
	}
}
