package replicacheck_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/insight"
	"mainstay/internal/pure/forecast/dryrun"
	"mainstay/ops"
	"mainstay/replicacheck"
	"mainstay/sched"
	"mainstay/shell/crm"
)

var now = time.Unix(1_700_000_000, 0)

// started returns a cluster of two nodes with the given attributes, on which everything has started.
func started(t *testing.T, n1, n2, resources string) *cib.Elem {
	root, _, problems := crm.Load(fmt.Sprintf("node 1: n1 attributes master-db=1001 %s\nnode 2: n2 attributes site=b %s\nproperty stonith-enabled=false\n%s",
		n1, n2, resources), cib.Empty(), crm.Update)
	if cib.HasErrors(problems) {
		t.Fatal(problems)
	}
	root = insight.Return(insight.Return(root.With("have-quorum", "1").With("dc-uuid", "1"), "n1"), "n2")
	for range 4 {
		in := sched.Input{CIB: root, Now: now}
		root = dryrun.Outcome(in, sched.Schedule(in).Graph)
	}
	return root
}

func TestProbes(t *testing.T) {
	const promotable, plain = "\nclone all db meta promotable=true", "\nclone all db"
	for _, c := range []struct{ resources, attributes, n1, n2 string }{
		{"primitive db ocf:heartbeat:redis", "", "", ""},
		{"primitive db ocf:heartbeat:nginx" + plain, "", "", ""},
		{"primitive db ocf:heartbeat:mysql" + plain, "", "", ""},
		{"primitive db ocf:heartbeat:redis" + promotable + " target-role=Stopped", "", "", ""},
		{"primitive db ocf:pacemaker:Stateful" + promotable, "", "unsupported", "unsupported"},
		{"primitive db ocf:heartbeat:redis" + promotable, "", "current", "current redis"},
		{"primitive db ocf:heartbeat:redis\nprimitive x ocf:pacemaker:Stateful\ngroup g db x\nclone all g meta promotable=true", "", "current", "current redis"},
		{"primitive db ocf:heartbeat:pgsqlms" + promotable, "master-db=1000", "current", "current postgresql"},
		{"primitive db ocf:heartbeat:pgsqlms" + promotable, "master-db=-1000", "current", "broken postgresql"},
		{"primitive db ocf:heartbeat:pgsqlms" + promotable, "master-db=-1", "current", "behind postgresql"},
		{"primitive db ocf:heartbeat:pgsql" + promotable, `db-data-status="STREAMING|ASYNC"`, "current", "current postgresql"},
		{"primitive db ocf:heartbeat:pgsql params monitor_user=m" + promotable, "db-data-status=DISCONNECT", "current", "broken"},
		{"primitive db ocf:heartbeat:mariadb params replication_passwd=x" + promotable, "", "current", "current mysql"},
		{"primitive db ocf:heartbeat:galera" + promotable, "", "current galera", "behind"},
		{"primitive db ocf:mirantis:mysql" + plain, "", "current galera", "current galera"},
		{"primitive db systemd:rabbitmq-server" + plain, "", "", ""},
		{"primitive h ocf:mainstay:openstack-health\nprimitive db systemd:rabbitmq-server" + plain,
			"", "current rabbitmq", "current rabbitmq"},
		{"primitive db ocf:heartbeat:rabbitmq-cluster" + plain, "", "current rabbitmq", "current rabbitmq"},
		{"primitive db ocf:linbit:drbd params drbd_resource=r0" + promotable, "", "unknown", "unknown"},
	} {
		root := started(t, "", c.attributes, c.resources)
		for node, want := range map[string]string{"n1": c.n1, "n2": c.n2} {
			var got []string
			for _, p := range replicacheck.Probes(root, node, now) {
				got = append(got, strings.TrimSpace(fmt.Sprint(p.State, " ", p.Kind)))
				var decoded replicacheck.Probe
				text, _ := json.Marshal(p)
				if err := json.Unmarshal(text, &decoded); err != nil || !reflect.DeepEqual(decoded, p) || p.Resource != "all" || p.Node != node {
					t.Errorf("%s: probe %+v became %+v (%v)", c.resources, p, decoded, err)
				}
			}
			if strings.Join(got, ", ") != want {
				t.Errorf("%s\nwith %s on %s: got %q, want %q", c.resources, c.attributes, node, got, want)
			}
		}
	}
}

const (
	streaming = "standby:t\nstatus:streaming\n"
	threads   = "*** 1. row ***\n  Slave_IO_Running: Yes\n Slave_SQL_Running: Yes\n"
	component = "Variable_name\tValue\nwsrep_cluster_status\tPrimary\n"
)

var replies = []struct {
	kind  replicacheck.Kind
	reply string
	want  ops.ReplicaState
}{
	{replicacheck.PostgreSQL, streaming + "paused:f\nlag_bytes:0\nlag_seconds:86400\n", ops.ReplicaCurrent},
	{replicacheck.PostgreSQL, streaming + "paused:f\nlag_bytes:90000000\nlag_seconds:1\n", ops.ReplicaCurrent},
	{replicacheck.PostgreSQL, streaming + "paused:f\nlag_bytes:90000000\nlag_seconds:60\n", ops.ReplicaBehind},
	{replicacheck.PostgreSQL, streaming + "paused:t\nlag_bytes:0\nlag_seconds:0\n", ops.ReplicaBehind},
	{replicacheck.PostgreSQL, "standby:t\nstatus:\npaused:f\nlag_bytes:\nlag_seconds:\n", ops.ReplicaBroken},
	{replicacheck.PostgreSQL, "standby:f\n", ops.ReplicaBroken},
	{replicacheck.PostgreSQL, "", ops.ReplicaUnknown},
	{replicacheck.Redis, "role:slave\r\nmaster_link_status:up\r\n", ops.ReplicaCurrent},
	{replicacheck.Redis, "role:slave\r\nmaster_link_status:down\r\nmaster_sync_in_progress:1\r\n", ops.ReplicaBehind},
	{replicacheck.Redis, "role:slave\r\nmaster_link_status:down\r\nmaster_sync_in_progress:0\r\n", ops.ReplicaBroken},
	{replicacheck.Redis, "used_memory_dataset:900\r\nmaxmemory:500\r\nrole:slave\r\nmaster_link_status:up\r\n", ops.ReplicaBehind},
	{replicacheck.Redis, "role:master\r\n", ops.ReplicaBroken},
	{replicacheck.Redis, "", ops.ReplicaUnknown},
	{replicacheck.MySQL, threads + "Seconds_Behind_Master: 2\n", ops.ReplicaCurrent},
	{replicacheck.MySQL, threads + "Seconds_Behind_Master: 600\n", ops.ReplicaBehind},
	{replicacheck.MySQL, threads + "Seconds_Behind_Master: NULL\n", ops.ReplicaUnknown},
	{replicacheck.MySQL, "Replica_IO_Running: Yes\nReplica_SQL_Running: Yes\nSeconds_Behind_Source: 0\n", ops.ReplicaCurrent},
	{replicacheck.MySQL, "Slave_IO_Running: Connecting\nSlave_SQL_Running: Yes\nLast_IO_Errno: 1045\n", ops.ReplicaBroken},
	{replicacheck.MySQL, "Slave_IO_Running: Yes\nSlave_SQL_Running: No\n", ops.ReplicaBroken},
	{replicacheck.MySQL, "wsrep_cluster_size\t0\nwsrep_cluster_status\tDisconnected\n", ops.ReplicaBroken},
	{replicacheck.MySQL, component + "wsrep_cluster_size\t3\nwsrep_local_state_comment\tSynced\n", ops.ReplicaCurrent},
	{replicacheck.Galera, component + "wsrep_cluster_size\t4\nwsrep_local_state_comment\tSynced\n", ops.ReplicaCurrent},
	{replicacheck.Galera, component + "wsrep_cluster_size\t3\nwsrep_local_state_comment\tDonor/Desynced\n", ops.ReplicaBehind},
	{replicacheck.Galera, component + "wsrep_cluster_size\t1\nwsrep_local_state_comment\tSynced\n", ops.ReplicaBroken},
	{replicacheck.Galera, "wsrep_cluster_status\tnon-Primary\nwsrep_cluster_size\t3\n", ops.ReplicaBroken},
	{replicacheck.RabbitMQ, "running:3\npartitions:0\nunsynchronized:0\nok\n", ops.ReplicaCurrent},
	{replicacheck.RabbitMQ, "running:3\npartitions:0\nunsynchronized:2\nok\n", ops.ReplicaBehind},
	{replicacheck.RabbitMQ, "running:3\npartitions:1\nunsynchronized:0\nok\n", ops.ReplicaBroken},
	{replicacheck.RabbitMQ, "running:1\npartitions:0\nunsynchronized:0\nok\n", ops.ReplicaBroken},
}

func TestInterpret(t *testing.T) {
	for _, c := range replies {
		if got := (replicacheck.Probe{Kind: c.kind, State: ops.ReplicaCurrent, Serving: 3}).Interpret(c.reply); got.State != c.want {
			t.Errorf("%s %q: got %+v, want %s", c.kind, c.reply, got, c.want)
		}
	}
	if got := (replicacheck.Probe{State: ops.ReplicaCurrent}).Failed(errors.New("refused")); got.State != ops.ReplicaUnknown {
		t.Errorf("after a failed query: %+v", got)
	}
}

func FuzzInterpret(f *testing.F) {
	for _, c := range replies {
		f.Add(string(c.kind), c.reply)
	}
	f.Fuzz(func(t *testing.T, kind, reply string) {
		p := replicacheck.Probe{Kind: replicacheck.Kind(kind), State: ops.ReplicaBroken, Detail: "by the agent"}
		if got := p.Interpret(reply); got.State == ops.ReplicaCurrent || got.Detail == "" {
			t.Errorf("the reply overrode the CIB: %+v", got)
		}
	})
}

func TestOnlyLastingFaultsCount(t *testing.T) {
	var tracker replicacheck.Tracker
	for _, step := range []struct {
		second   int
		layout   string
		state    ops.ReplicaState
		settling bool
	}{
		{0, "a", ops.ReplicaBroken, true}, {28, "a", ops.ReplicaBehind, true}, {30, "a", ops.ReplicaBehind, false},
		{90, "a", ops.ReplicaCurrent, false}, {150, "a", ops.ReplicaBroken, true}, {152, "a", ops.ReplicaCurrent, false},
		{212, "a", ops.ReplicaBroken, true}, {218, "a", ops.ReplicaBroken, false}, {219, "b", ops.ReplicaBroken, true},
	} {
		p, at := replicacheck.Probe{Layout: step.layout}, now.Add(time.Duration(step.second)*time.Second)
		if !tracker.IsDue(p, at) {
			t.Errorf("no check is due at %d s", step.second)
		}
		tracker.Record(p, p.Result(step.state, "detail"), at)
		if got, _ := tracker.Result(); got.Settling != step.settling || tracker.IsDue(p, at.Add(time.Second)) {
			t.Errorf("at %d s: %+v, next check at %v", step.second, got, tracker.Due())
		}
	}
}
