package apiserver_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/internal/api/apiserver"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/ops"
	"mainstay/status"
)

// relay has a relay of a node's metrics answer until the test ends, and returns its address.
func relay(t *testing.T, socket string, now func() time.Time) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- apiserver.NewRelay(socket, slog.New(slog.DiscardHandler), now).Serve(ctx, l) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Errorf("a relay that is told to end says %v", err)
		}
	})
	return l.Addr().String()
}

func ask(t *testing.T, method, url string) (int, string) {
	t.Helper()
	r, err := http.NewRequest(method, url, strings.NewReader(""))
	if err != nil {
		t.Fatal(err)
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(text)
}

// TestRelay follows a daemon that comes, goes, and is asked for more than its metrics.
func TestRelay(t *testing.T) {
	socket, clock := filepath.Join(t.TempDir(), "api.sock"), time.Unix(1000, 0)
	at := "http://" + relay(t, socket, func() time.Time { return clock })
	if code, text := ask(t, "GET", at+"/metrics"); code != http.StatusOK || !strings.HasSuffix(text, "\nmainstay_up 0\n") || strings.Contains(text, "quorate") {
		t.Errorf("without a daemon: %d %s", code, text)
	}
	stop := apiserver.New(apiserver.Config{Cluster: fake.New(cib.New("cib"), "node1")}).ServeMetrics(socket)
	if _, text := ask(t, "GET", at+"/metrics"); !strings.Contains(text, "mainstay_up 0") {
		t.Errorf("the node is asked more than once a second: %s", text)
	}
	clock = clock.Add(time.Second)
	if code, text := ask(t, "GET", at+"/metrics?x=y"); code != http.StatusOK || !strings.Contains(text, "\nmainstay_quorate 1\n") || !strings.HasSuffix(text, "\nmainstay_up 1\n") {
		t.Errorf("with a daemon: %d %s", code, text)
	}
	for _, bad := range []struct {
		method, path string
		code         int
	}{
		{"GET", "/", 404}, {"GET", "/v1/cib", 404}, {"GET", "/metrics/", 404}, {"GET", "/v1/openapi.json", 404},
		{"POST", "/metrics", 405}, {"DELETE", "/metrics", 405}, {"POST", "/v1/fence", 404},
	} {
		if code, text := ask(t, bad.method, at+bad.path); code != bad.code || strings.Contains(text, "mainstay") {
			t.Errorf("%s %s: %d %s; want %d", bad.method, bad.path, code, text, bad.code)
		}
	}
	if err := stop(); err != nil {
		t.Fatal(err)
	}
	clock = clock.Add(time.Second)
	if _, text := ask(t, "GET", at+"/metrics"); !strings.Contains(text, "mainstay_up 0") {
		t.Errorf("the daemon is gone again: %s", text)
	}
}

// TestMetricsSocket: what may read the metrics can ask for nothing else, whatever it sends.
func TestMetricsSocket(t *testing.T) {
	api := filepath.Join(t.TempDir(), "api.sock")
	cluster := fake.New(cib.New("cib"), "node1")
	stop := apiserver.New(apiserver.Config{Cluster: cluster}).ServeMetrics(api)
	defer stop()
	for _, asked := range []string{"GET /v1/cib HTTP/1.1", "POST /v1/fence HTTP/1.1", "POST /metrics HTTP/1.1", "GET /metrics/../v1/cib HTTP/1.1", "nonsense"} {
		c, err := net.Dial("unix", apiserver.MetricsSocket(api))
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(c, "%s\r\nHost: node\r\nConnection: close\r\nMainstay-User: root\r\n\r\n", asked)
		text, err := io.ReadAll(c)
		c.Close()
		if err != nil || strings.HasPrefix(string(text), "HTTP/1.1 200") {
			t.Errorf("%s: %v %s", asked, err, text)
		}
	}
	if asked := cluster.Asked(); len(asked) != 0 {
		t.Errorf("the node was asked for %q", asked)
	}
}

const recorded = `<cib><configuration>
<op_defaults><meta_attributes id="m"><nvpair id="m1" name="timeout" value="40s"/></meta_attributes></op_defaults>
<resources>
 <template id="sql" class="ocf" provider="heartbeat" type="pgsql"><operations><op id="s1" name="start" interval="0" timeout="2min"/></operations></template>
 <primitive id="db" template="sql"><operations><op id="d1" name="monitor" interval="10s" timeout="30"/><op id="d2" name="monitor" interval="5s" timeout="5s"/></operations></primitive>
 <clone id="webs"><primitive id="web" class="ocf" provider="heartbeat" type="nginx"/></clone>
 <primitive id="away" class="ocf" provider="heartbeat" type="Dummy"/>
</resources>
<constraints><rsc_location id="cli-prefer-db" rsc="db" node="node1" role="Started" score="INFINITY"/><rsc_ticket id="t" rsc="away" ticket="east"/></constraints></configuration>
<status><node_state id="1" uname="node1"><lrm id="1"><lrm_resources>
 <lrm_resource id="db"><lrm_rsc_op id="a" operation="start" interval="0" exec-time="90000" op-status="0"/>
  <lrm_rsc_op id="b" operation="monitor" interval="10000" exec-time="6000" op-status="0"/><lrm_rsc_op id="c" operation="monitor" interval="5000" exec-time="4000" op-status="0"/></lrm_resource>
 <lrm_resource id="web:0"><lrm_rsc_op id="d" operation="stop" interval="0" exec-time="500" op-status="0"/><lrm_rsc_op id="e" operation="start" interval="0" exec-time="0" op-status="-1"/></lrm_resource>
 <lrm_resource id="gone"><lrm_rsc_op id="f" operation="stop" interval="0" exec-time="500" op-status="0"/></lrm_resource>
</lrm_resources></lrm></node_state></status></cib>`

// TestMetricsOfServices looks at what wakes people: services that are away, operations that
// are slow, failovers, fencings.
func TestMetricsOfServices(t *testing.T) {
	root, err := cib.Parse([]byte(recorded))
	if err != nil {
		t.Fatal(err)
	}
	on := func(node string, role status.Role) []status.Place { return []status.Place{{Node: node, Role: role}} }
	cluster := fake.New(root, "node1", "node2")
	cluster.Unpack = func(*cib.Elem) *status.Cluster {
		primitive := func(id string, places []status.Place) *status.Resource {
			return &status.Resource{ID: id, BaseID: id, Kind: status.Primitive, Managed: true, Places: places}
		}
		stopped, manual, blocked := primitive("stopped", nil), primitive("manual", nil), primitive("blocked", nil)
		stopped.Disabled, manual.Managed, blocked.Managed, blocked.Blocked = true, false, false, true
		switch1 := primitive("switch", nil)
		switch1.Agent = "stonith:fence_x"
		return &status.Cluster{Nodes: []status.Node{{Name: "node1", Online: true}, {Name: "node2", Unclean: true}}, LastChange: "Sun Mar  1 03:12:44 2026", Tickets: []status.Ticket{{ID: "east"}},
			Resources: []*status.Resource{
				{ID: "g", BaseID: "g", Kind: status.Group, Managed: true, Children: []*status.Resource{primitive("db", on("node1", status.Started)), primitive("vip", on("node2", status.Started))}},
				{ID: "webs", BaseID: "webs", Kind: status.Clone, Managed: true, Children: []*status.Resource{primitive("web", on("node1", status.Started)), primitive("web", nil)}},
				{ID: "disks", BaseID: "disks", Kind: status.Clone, Managed: true, Promotable: true, Children: []*status.Resource{primitive("disk", on("node1", status.Unpromoted))}},
				stopped, manual, blocked, switch1, primitive("away", nil),
			}}
	}
	cluster.Change(func(s *ops.State) {
		s.Quorum.Voters = []ops.Voter{{Node: 1, Votes: 1}, {Node: 2, Votes: 3}}
		s.Peers = []ops.Node{{ID: 1, Name: "node1", Addrs: []string{"10.0.0.1", "10.1.0.1"}, Member: true}, {ID: 2, Name: "node2", Member: true}, {ID: 3, Name: "node3"}}
		s.Links = []ops.Link{{Node: "node2", Up: true}, {Node: "node3"}, {Node: "node2", Link: 1}}
		s.Alarms = []ops.Alarm{{Kind: "disk"}, {Kind: "disk"}, {Kind: "not confirmed off"}}
		s.Measured = ops.Measured{Pauses: ops.Tally{Count: 2, Took: 1500 * time.Millisecond}, TokenLosses: 3,
			Fencings:  []ops.FencingTimes{{Node: "node2", Worked: ops.Tally{Count: 1, Took: 2 * time.Second}, Failed: ops.Tally{Count: 4}}},
			Failovers: []ops.Failover{{Node: "node2", Count: 1, Lost: time.Unix(1700000000, 5e8), Detection: 900 * time.Millisecond, Decision: time.Millisecond, Fencing: 2 * time.Second, Start: 50 * time.Millisecond}}}
	})
	socket := filepath.Join(t.TempDir(), "api.sock")
	defer apiserver.New(apiserver.Config{Cluster: cluster}).ServeMetrics(socket)()
	_, text := ask(t, "GET", "http://"+relay(t, socket, time.Now)+"/metrics")
	for _, want := range []string{
		`service_running{service="db"} 1`, `service_running{service="vip"} 0`, `service_running{service="webs"} 1`, `service_running{service="disks"} 0`, `service_running{service="blocked"} 0`,
		`operation_seconds{resource="db",operation="start"} 90`, `operation_timeout_seconds{resource="db",operation="start"} 120`,
		`operation_seconds{resource="db",operation="monitor"} 4`, `operation_timeout_seconds{resource="db",operation="monitor"} 5`,
		`operation_timeout_seconds{resource="web",operation="stop"} 40`,
		`alarm{kind="disk"} 2`, `alarm{kind="not confirmed off"} 1`, `pause_seconds_sum 1.5`, `pause_seconds_count 2`, `token_losses_total 3`,
		`fencing_seconds_sum{node="node2"} 2`, `fencing_seconds_count{node="node1"} 0`, `fencing_failures_total{node="node2"} 4`,
		`failovers_total{node="node1"} 0`, `failovers_total{node="node2"} 1`, `failover_timestamp_seconds{node="node2"} 1.7000000005e+09`,
		`failover_seconds{node="node2",phase="detection"} 0.9`, `failover_seconds{node="node2",phase="decision"} 0.001`,
		`failover_seconds{node="node2",phase="fencing"} 2`, `failover_seconds{node="node2",phase="start"} 0.05`,
	} {
		if !strings.Contains(text, "\nmainstay_"+want+"\n") {
			t.Errorf("missing: %s", want)
		}
	}
	for _, want := range []string{
		`pacemaker_config_last_change 1.772334764e+09`, `corosync_member_votes{node_id="2",node="node2",local="false"} 3`,
		`pacemaker_location_constraints{constraint="cli-prefer-db",node="node1",resource="db",role="started"} +Inf`,
		`corosync_ring_errors 1`, `scrape_success{collector="pacemaker"} 1`, `corosync_quorum_votes{type="highest_expected"} 2`,
		`corosync_rings{ring_id="0.0",node_id="1",number="0",address="10.0.0.1"} 1`, `corosync_rings{ring_id="0.0",node_id="1",number="1",address="10.1.0.1"} 0`,
	} {
		if !strings.Contains(text, "\nha_cluster_"+want+"\n") {
			t.Errorf("missing: %s", want)
		}
	}
	if n := strings.Count(text, "\nmainstay_service_running{"); n != 5 {
		t.Errorf("%d services are told", n)
	}
	for _, not := range []string{`resource="gone"`, `resource="web",operation="start"`} {
		if strings.Contains(text, not) {
			t.Errorf("%s is told", not)
		}
	}
	if t.Failed() {
		t.Log(text)
	}
}
