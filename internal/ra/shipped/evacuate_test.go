package shipped

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/agent"
	"mainstay/internal/ra/nova/novatest"
)

// board is a Cluster of which this node is compute1.
type board struct {
	notes   map[string]string // node → evacuate
	unclean []string
	said    string // progress
	broken  error  // what its tools say
}

func (b *board) Say(_ context.Context, _, value string) error {
	b.said = value
	return b.broken
}
func (b *board) Said(context.Context, string) (map[string]string, error) {
	return map[string]string{"compute1": b.said}, b.broken
}
func (b *board) Members(context.Context) ([]string, error) { return nil, b.broken }
func (b *board) Node(context.Context) (string, error)      { return "compute1", nil }
func (b *board) Unclean(context.Context) ([]string, error) { return b.unclean, b.broken }
func (b *board) Noted(context.Context, string) (map[string]string, error) {
	return maps.Clone(b.notes), b.broken
}

func (b *board) Note(_ context.Context, node, _, value string) error {
	if value == "" {
		delete(b.notes, node)
	} else if b.broken == nil {
		b.notes[node] = value
	}
	return b.broken
}

// office runs agents with an account of a cloud.
type office struct {
	t     *testing.T
	board *board
	env   map[string]string
	said  bytes.Buffer
}

func newOffice(t *testing.T, c *novatest.Cloud) *office {
	t.Helper()
	s := httptest.NewServer(c)
	t.Cleanup(s.Close)
	return &office{t: t, board: &board{notes: map[string]string{}}, env: map[string]string{"HA_RSCTMP": t.TempDir(), "OCF_RESKEY_CRM_meta_timeout": "60000",
		"OCF_RESKEY_auth_url": s.URL, "OCF_RESKEY_username": novatest.User, "OCF_RESKEY_password": novatest.Password, "OCF_RESKEY_tenant_name": novatest.Project,
		"OCF_RESKEY_evacuation_delay": "0"}}
}

func (o *office) want(kind, op string, code agent.Code) {
	o.t.Helper()
	a, ok := Lookup("/usr/lib/ocf/resource.d/openstack/" + kind)
	if !ok {
		o.t.Fatalf("no agent %s", kind)
	}
	o.said.Reset()
	call := Call{Env: func(name string) string { return o.env[name] }, Cluster: o.board, Out: &o.said, Err: &o.said}
	if got := a.Run(o.t.Context(), call, op); got != code {
		o.t.Errorf("%s of %s: %d, not %d: %s", op, kind, got, code, &o.said)
	}
}

// fence has the fence agent do something about compute1.
func (o *office) fence(action string, more ...string) error {
	in := []string{"action=" + action, "port=compute1", "auth-url=" + o.env["OCF_RESKEY_auth_url"], "login=" + novatest.User, "passwd=" + novatest.Password, "tenant-name=" + novatest.Project}
	return FenceCall{In: strings.NewReader(strings.Join(append(in, more...), "\n")), Cluster: o.board, Out: &o.said, Err: &o.said}.Run(o.t.Context())
}

// From the power cut until Nova's compute node may start again.
func TestEvacuation(t *testing.T) {
	cloud := novatest.New(3, "compute1", "compute2")
	cloud.Rebuild, cloud.Instances[2].State = 50*time.Millisecond, "paused"
	o := newOffice(t, cloud)
	o.want("NovaEvacuate", "monitor", agent.NotRunning)
	o.want("NovaEvacuate", "start", agent.OK)
	o.want("NovaEvacuate", "monitor", agent.OK)
	o.want("nova-compute-wait", "start", agent.OK)
	o.want("nova-compute-wait", "stop", agent.OK)

	if err := o.fence("off"); err != nil {
		t.Fatal(err)
	}
	o.board.unclean = []string{"compute1"}
	o.want("NovaEvacuate", "monitor", agent.OK)
	if got := cloud.Journal(); !slices.Equal(got, []string{"compute1 is off: true"}) || !strings.Contains(o.board.said, "waiting for fencing to be confirmed") {
		t.Errorf("before the fencing is confirmed: %q %q", got, o.board.said)
	}
	o.board.unclean = nil
	o.want("NovaEvacuate", "monitor", agent.OK)
	if o.board.said != "compute1: evacuating 2 instances" {
		t.Errorf("said %q", o.board.said)
	}
	o.env["OCF_RESKEY_CRM_meta_timeout"] = "100"
	o.want("nova-compute-wait", "start", agent.GenericError)
	if !strings.Contains(o.said.String(), "still being evacuated") {
		t.Errorf("said %q", &o.said)
	}
	o.env["OCF_RESKEY_CRM_meta_timeout"] = "60000"
	for o.board.notes["compute1"] != "" && !t.Failed() {
		o.want("NovaEvacuate", "monitor", agent.OK)
	}
	if o.board.said != "compute1: not evacuated: compute1-3 (compute1-3): Nova cannot evacuate an instance in state paused" {
		t.Errorf("after the end: %q", o.board.said)
	}
	o.want("nova-compute-wait", "start", agent.OK)
	o.want("NovaEvacuate", "stop", agent.OK)
	o.want("NovaEvacuate", "monitor", agent.NotRunning)
	evacuated := 0
	for _, line := range cloud.Journal() {
		if strings.Contains(line, "is evacuated") {
			evacuated++
		}
	}
	if evacuated != 2 {
		t.Errorf("%d evacuations, not 2: %q", evacuated, cloud.Journal())
	}
}

// Where the cluster cannot be asked, as on a remote node, Nova's word counts; without an
// account, that of the cluster.
func TestWaitByNova(t *testing.T) {
	cloud := novatest.New(0, "compute1")
	cloud.Hosts["compute1"].Off = true
	o := newOffice(t, cloud)
	o.board.broken = errors.New("no cluster here")
	o.env["OCF_RESKEY_CRM_meta_timeout"] = "500"
	o.want("nova-compute-wait", "start", agent.GenericError)
	cloud.Hosts["compute1"].Off = false
	o.env["OCF_RESKEY_CRM_meta_timeout"] = "60000"
	o.want("nova-compute-wait", "start", agent.OK)
	o.want("nova-compute-wait", "stop", agent.OK)

	o.env["OCF_RESKEY_auth_url"], o.env["OCF_RESKEY_CRM_meta_timeout"] = "", "500"
	o.want("nova-compute-wait", "start", agent.GenericError)
	if !strings.Contains(o.said.String(), "no cluster here") {
		t.Errorf("said %q", &o.said)
	}
	o.env["OCF_RESKEY_CRM_meta_timeout"], o.board.broken = "60000", nil
	o.want("nova-compute-wait", "start", agent.OK)
}

// A node whose fencing cannot be noted has not been fenced, whatever Nova says; Nova itself
// may be away.
func TestFenceCompute(t *testing.T) {
	o := newOffice(t, novatest.New(0, "compute1"))
	o.board.broken = errors.New("no quorum")
	if err := o.fence("off"); err == nil {
		t.Error("it succeeded without a note")
	}
	o.board.broken = nil
	away := httptest.NewServer(http.HandlerFunc(novatest.Away))
	t.Cleanup(away.Close)
	o.env["OCF_RESKEY_auth_url"] = away.URL
	if err := o.fence("off"); err != nil || !strings.Contains(o.said.String(), "this will be retried later") {
		t.Errorf("%v, said %q", err, &o.said)
	}
	if _, err := time.Parse(time.RFC3339, o.board.notes["compute1"]); err != nil {
		t.Error(err)
	}
	if err := o.fence("reboot"); err == nil || !strings.Contains(err.Error(), "expected off, on or monitor") {
		t.Errorf("reboot: %v", err)
	}
	o.said.Reset()
	if err := o.fence("metadata"); err != nil {
		t.Fatal(err)
	}
	m, err := agent.ParseMetadata(o.said.Bytes())
	if err != nil || m.Action("list") != nil || m.Action("reboot") != nil || m.Action("off") == nil || m.Parameter("plug") == nil || m.Parameter("password") == nil {
		t.Errorf("%v: %s", err, &o.said)
	}
}

// A note that means nothing, or comes too late, does not hold a node back for ever.
func TestEvacuationOfOthers(t *testing.T) {
	cloud := novatest.New(1, "compute1", "compute2")
	o := newOffice(t, cloud)
	o.want("NovaEvacuate", "start", agent.OK)
	o.board.notes = map[string]string{"node1": "2026-01-01T00:00:00Z", "compute1": "2026-01-01T00:00:00Z"}
	o.want("NovaEvacuate", "monitor", agent.OK) // one is no compute host, the other reports since
	if len(o.board.notes) != 0 || len(cloud.Journal()) != 0 {
		t.Errorf("%v %q", o.board.notes, cloud.Journal())
	}
	o.board.notes["compute1"] = "yes"
	o.want("NovaEvacuate", "monitor", agent.OK)
	if _, err := time.Parse(time.RFC3339, o.board.notes["compute1"]); err != nil {
		t.Error(err)
	}
	o.env["OCF_RESKEY_password"], o.env["OCF_RESKEY_CRM_meta_timeout"] = "wronge", "100"
	o.want("NovaEvacuate", "monitor", agent.GenericError)
	if !strings.Contains(o.said.String(), "rejected user admin for") || strings.Contains(o.said.String(), "wronge") {
		t.Errorf("said %q", &o.said)
	}
	o.env["OCF_RESKEY_auth_url"] = ""
	o.want("NovaEvacuate", "validate-all", agent.NotConfigured)
}

// Nova may still be working on the last request of a member that died.
func TestEvacuationTakenOver(t *testing.T) {
	o := newOffice(t, novatest.New(1, "compute1", "compute2"))
	o.board.notes["compute1"] = time.Now().Add(-30 * time.Second).Format(time.RFC3339)
	o.want("NovaEvacuate", "start", agent.OK)
	o.want("NovaEvacuate", "monitor", agent.OK)
	if o.board.said != "compute1: waiting for earlier requests to finish" {
		t.Errorf("said %q", o.board.said)
	}
}
