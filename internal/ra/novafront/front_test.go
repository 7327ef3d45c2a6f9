package novafront

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/colo"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/internal/api/client"
	"mainstay/internal/ra/nova/novatest"
)

// pairs has the instance h-1 protected and h-2 running alone; h-3 is an ordinary one.
func pairs(t testing.TB) *cib.Elem {
	root, err := cib.ParseString(`<cib validate-with="pacemaker-4.0" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config><cluster_property_set id="colo-pairs">
<nvpair id="r1" name="colo-ft-h-1" value="primary=node1 secondary=node2 offer=7 size=512 in-step=true"/><nvpair id="r2" name="colo-ft-h-2" value="primary=node1"/>
</cluster_property_set></crm_config><nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes><resources/><constraints/></configuration><status>
<node_state id="1" uname="node1" in_ccm="true"><transient_attributes id="1"><instance_attributes id="s1"><nvpair id="w1" name="colo-ft-h-1" value="primary"/>
<nvpair id="w2" name="colo-ft-h-2" value="primary"/></instance_attributes></transient_attributes></node_state>
<node_state id="2" uname="node2" in_ccm="true"><transient_attributes id="2"><instance_attributes id="s2"><nvpair id="w3" name="colo-ft-h-1" value="secondary offer=7"/>
</instance_attributes></transient_attributes></node_state></status></cib>`)
	if err != nil {
		t.Fatal(err)
	}
	return root
}

// front makes one before a stand-in for Nova, and returns how to ask it.
func front(t *testing.T, socket string) func(token, method, path, body string) *httptest.ResponseRecorder {
	cloud := novatest.New(3, "h")
	cloud.Instances[0].State, cloud.Instances[0].Flavor = "stopped", "ft"
	behind := httptest.NewServer(cloud)
	t.Cleanup(behind.Close)
	at, err := url.Parse(behind.URL)
	if err != nil {
		t.Fatal(err)
	}
	f := New(at, at.JoinPath("v3"), client.New(socket, "test"), slog.New(slog.DiscardHandler))
	return func(token, method, path, body string) *httptest.ResponseRecorder {
		w, r := httptest.NewRecorder(), httptest.NewRequest(method, "/compute/v2.1/"+path, strings.NewReader(body))
		r.Header.Set("X-Auth-Token", token)
		f.ServeHTTP(w, r)
		return w
	}
}

const failover, stop = `{ "failover": null }`, `{"os-stop": null}`

func TestActions(t *testing.T) {
	for _, c := range []struct {
		token, id, body string
		want            int
	}{
		{novatest.AdminToken, "h-1", failover, 200}, {novatest.MemberToken, "h-1", failover, 200},
		{"", "h-1", failover, 401}, {"forged", "h-1", failover, 401},
		{novatest.ReaderToken, "h-1", failover, 403}, {novatest.StrangerToken, "h-1", failover, 404},
		{novatest.AdminToken, "h-2", failover, 404}, {novatest.AdminToken, "h-3", failover, 400}, {novatest.AdminToken, "h-4", failover, 404},
		{novatest.AdminToken, "h-1", `{"os-start": null}`, 409}, {novatest.StrangerToken, "h-1", stop, 404},
		{novatest.MemberToken, "H-1", stop, 409}, {novatest.MemberToken, "h-1%20", stop, 409}, {novatest.MemberToken, "H-1", failover, 200},
		{novatest.AdminToken, "h-3", stop, 202}, {novatest.AdminToken, "h-3", "{", 400},
		{novatest.AdminToken, "h-3", strings.Repeat(" ", maxAction) + stop, 400},
	} {
		cluster := fake.New(pairs(t), "node1", "node2")
		got := front(t, fake.Serve(t, cluster))(c.token, "POST", "servers/"+c.id+"/action", c.body)
		v, _ := colo.Read(cluster.CIB(), "ft-h-1")
		if got.Code != c.want || (v.Yield == 7) != (c.want == 200) || c.want == 200 && got.Body.Len() > 0 {
			t.Errorf("%.30s of %s with %q: %d %s; want %d; the request is %d", c.body, c.id, c.token, got.Code, got.Body, c.want, v.Yield)
		}
	}
}

func TestStatusIsShown(t *testing.T) {
	ask := front(t, fake.Serve(t, fake.New(pairs(t), "node1", "node2")))
	var shown struct {
		Servers []struct {
			Status string
			Pair   string `json:"OS-EXT-FT:ft_status"`
		}
	}
	err := json.Unmarshal(ask(novatest.AdminToken, "GET", "servers/detail", "").Body.Bytes(), &shown)
	if got := fmt.Sprint(shown.Servers); err != nil || got != "[{ACTIVE primary} {ACTIVE missing_secondary} {ACTIVE not_ft}]" {
		t.Errorf("%s, %v", got, err)
	}
	if got := ask(novatest.ReaderToken, "GET", "servers/h-1", "").Body.String(); !strings.Contains(got, `ft_status":"primary"`) {
		t.Error(got)
	}
}

func TestNovaOutlastsTheCluster(t *testing.T) {
	ask := front(t, t.TempDir()+"/none")
	got := fmt.Sprint(ask(novatest.AdminToken, "GET", "servers/h-1", "").Code, ask(novatest.AdminToken, "POST", "servers/h-3/action", stop).Code,
		ask(novatest.AdminToken, "POST", "servers/h-1/action", failover).Code)
	if got != "200 202 503" {
		t.Errorf("show, stop, failover: %s", got)
	}
	if got := ask(novatest.AdminToken, "POST", "servers/h-1/action/", `{"os-start": null}`); got.Code != 503 {
		t.Errorf("start of an instance that may be paired: %d", got.Code)
	}
}

func FuzzAnnotated(f *testing.F) {
	for _, body := range []string{`{"server": {"id": "h-1", "n": 9007199254740993}}`, `{"servers": [1, null, {}]}`, "null", "<html>"} {
		f.Add([]byte(body))
	}
	root := pairs(f)
	f.Fuzz(func(t *testing.T, body []byte) {
		if out := annotated(body, root); json.Valid(body) && !json.Valid(out) {
			t.Errorf("%s becomes %s", body, out)
		}
	})
}
