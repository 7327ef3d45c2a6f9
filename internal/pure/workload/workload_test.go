package workload

import (
	"errors"
	"fmt"
	"testing"
)

func TestRecordsAreComplete(t *testing.T) {
	for _, w := range All() {
		for _, a := range w.Agents {
			if found, _ := Find("ocf:" + a.Providers[0] + ":" + a.Type); found.Kind != w.Kind {
				t.Errorf("%s belongs to both %s and %s", a.Type, found.Kind, w.Kind)
			}
			isQueried := a.check != nil && w.Kind != "hana" // its agents record the state in the CIB
			if isQueried && (a.login == nil || a.Timing == Timing{} || len(w.Queries) == 0 || w.interpret == nil ||
				w.client.interpret == nil || len(w.Units(nil)) == 0 || len(w.Processes) == 0) {
				t.Errorf("the record of %s has a replica check, but lacks another part", a.Type)
			}
		}
	}
}

func TestDemotion(t *testing.T) {
	for agent, want := range map[string][2]bool{
		"ocf:heartbeat:pgsqlms": {true, true}, "ocf:heartbeat:mariadb": {false, true},
		"ocf:mssql:ag": {true, true}, "ocf:heartbeat:SAPInstance": {true, true},
		"ocf:suse:SAPHanaController": {}, "ocf:site:pgsqlms": {}, "systemd:redis": {},
	} {
		if got := [2]bool{DemotesForReal(agent, false), DemotesForReal(agent, true)}; got != want {
			t.Errorf("%s without and with notifications: got %v, want %v", agent, got, want)
		}
	}
}

const semiSync = "rpl_semi_sync_master_enabled\tON\nrpl_semi_sync_master_timeout\t"

func TestSettings(t *testing.T) {
	for _, c := range []struct {
		kind        Kind
		reply, want string // needed, eligible, external, delayed
	}{
		{PostgreSQL, "sync_names:", "0 [] 0 false"},
		{PostgreSQL, "sync_names:ANY 1 (*)\nsync_connected:N1,barman", "1 [] 1 false"},
		{PostgreSQL, `sync_names:first 2("n-1", n2)`, "2 [n-1 n2] 0 false"},
		{PostgreSQL, "sync_names:n1,n2", "1 [n1 n2] 0 false"},
		{PostgreSQL, "sync_names:*\nsync_commit:local", "0 [] 0 false"},
		{PostgreSQL, "delay:5000\npaused:f", "0 [] 0 true"},
		{PostgreSQL, "delay:5000\npaused:t", "0 [] 0 false"},
		{MySQL, semiSync + "10000\nSQL_Delay: 60", "0 [] 0 true"},
		{MySQL, semiSync + "18446744073709551615", "1 [] 0 false"},
		{MySQL, semiSync + "99999\nrpl_semi_sync_source_wait_for_replica_count\t2", "2 [] 0 false"},
		{Redis, "min_slaves_good_slaves:1", "1 [] 0 false"},
	} {
		s := Get(c.kind).Interpret(c.reply, Peers{Nodes: []string{"n1"}})
		if got := fmt.Sprint(s.Needed, s.Eligible, s.External, s.Delayed); got != c.want {
			t.Errorf("%s %q: got %s, want %s", c.kind, c.reply, got, c.want)
		}
	}
}

func TestClientLevels(t *testing.T) {
	for _, c := range []struct {
		kind  Kind
		reply string
		err   error
		want  Level
	}{
		{Galera, "read_only\tOFF\nwsrep_on\tON\nwsrep_ready\tON", nil, Writable},
		{Galera, "read_only\tOFF\nwsrep_on\tON\nwsrep_ready\tOFF", nil, Unserved},
		{MySQL, "", nil, Unserved},
		{PostgreSQL, "", errors.New("FATAL: the database system is starting up"), Unserved},
		{RabbitMQ, "\x01\x00\x00\x00\x00\x02\x00\x00\x0a\x00\x0a", nil, Answered},
		{RabbitMQ, "HTTP/1.1 40", nil, Unserved},
		{"newer", "", nil, Untested},
	} {
		if got := (ClientProbe{Kind: c.kind}).Interpret(c.reply, c.err); got.Level != c.want {
			t.Errorf("%s %q, %v: got %+v, want level %d", c.kind, c.reply, c.err, got, c.want)
		}
	}
}
