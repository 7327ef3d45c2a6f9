package tickets

import (
	"errors"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/internal/api/client"
	"mainstay/ops"
)

// revokedSite is a site without the ticket, whose CIB shows db as stopped.
const revokedSite = `<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="1" admin_epoch="0" have-quorum="1" dc-uuid="1"><configuration>
<crm_config><cluster_property_set id="o"><nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="n1"/></nodes>
<resources><primitive id="db" class="ocf" provider="pacemaker" type="Dummy"><operations><op id="s" name="start" interval="0" start-delay="8s"/></operations></primitive></resources>
<constraints><rsc_ticket id="t" ticket="geo" rsc="db" loss-policy="stop"/></constraints></configuration>
<status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>
<lrm_resource id="db" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op id="db_last_0" operation_key="db_monitor_0" operation="monitor" call-id="1"
rc-code="7" op-status="0" interval="0" transition-key="1:1:7:x" transition-magic="0:7;1:1:7:x"/></lrm_resource></lrm_resources></lrm></node_state></status></cib>`

func parse(t *testing.T, text string) *cib.Elem {
	t.Helper()
	root, err := cib.Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return root
}

func newRelease(t *testing.T) (*release, *fake.Cluster) {
	t.Helper()
	cluster := fake.New(parse(t, revokedSite), "n1")
	return &release{client: client.New(fake.Serve(t, cluster), "test"), ticket: "geo", now: time.Now}, cluster
}

func TestReleaseWaitsForUnrecordedStarts(t *testing.T) {
	for _, c := range []struct {
		reply ops.Activations
		err   error
		want  string
	}{
		{ops.Activations{Starts: []string{"other"}}, nil, ""},
		{ops.Activations{Starts: []string{"db"}}, nil, "db may still be started"},
		{ops.Activations{Unsettled: true}, nil, "membership"},
		{ops.Activations{}, errors.New("no reply"), "not all nodes have confirmed"},
		{ops.Activations{}, ops.Problemf(ops.Unavailable, "not now"), "not all nodes have confirmed"},
	} {
		r, cluster := newRelease(t)
		cluster.Activations = func() ([]ops.Activations, error) { return []ops.Activations{c.reply}, c.err }
		if got := strings.Join(r.findBlockers(t.Context()), "; "); (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%+v, %v: got %q, want %q", c.reply, c.err, got, c.want)
		}
	}
}

func TestReleaseSeesStartThatFinishesDuringCheck(t *testing.T) {
	r, cluster := newRelease(t)
	started := parse(t, strings.NewReplacer(`rc-code="7"`, `rc-code="0"`, `"monitor"`, `"start"`, "db_monitor_0", "db_start_0", ":7:x", ":0:x", "0:7;", "0:0;").Replace(revokedSite))
	reads := 0
	cluster.Looked = func() {
		if reads++; reads == 1 {
			cluster.Change(func(s *ops.State) { s.CIB = started })
		}
	}
	if got := strings.Join(r.findBlockers(t.Context()), "; "); got != "db is active on n1" {
		t.Errorf("got %q", got)
	}
}

func TestReleaseOutwaitsStartDelayOfOlderMembers(t *testing.T) {
	r, cluster := newRelease(t)
	cluster.Activations = func() ([]ops.Activations, error) { return nil, ops.Problemf(ops.Failed, "too old") }
	began := time.Now()
	for _, c := range []struct {
		after   time.Duration
		blocked bool
	}{{0, true}, {7 * time.Second, true}, {8 * time.Second, false}} {
		r.now = func() time.Time { return began.Add(c.after) }
		if got := r.findBlockers(t.Context()); len(got) > 0 != c.blocked {
			t.Errorf("after %v: %q", c.after, got)
		}
	}
}
