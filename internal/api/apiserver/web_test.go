package apiserver

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/status"
)

const doc = `<cib epoch="2" num_updates="0" admin_epoch="0" validate-with="pacemaker-4.0">
  <configuration>
    <crm_config/>
    <nodes/>
    <resources><primitive id="a" class="ocf" provider="heartbeat" type="Dummy"/></resources>
    <constraints/>
  </configuration>
  <status/>
</cib>`

func parse(t *testing.T, text string) *cib.Elem {
	t.Helper()
	e, err := cib.Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return e
}

func TestSelect(t *testing.T) {
	root := parse(t, doc)
	for _, c := range []struct{ scope, xpath, want string }{
		{"", "", "cib"}, {"all", "", "cib"}, {"configuration", "", "configuration"}, {"status", "", "status"},
		{"resources", "", "resources"}, {"", "//primitive", "primitive"}, {"", "//*[@id] | //nodes", ""},
		{"tickets", "", ""}, {"", "//nvpair", ""}, {"nonsense", "", ""},
	} {
		e, err := Select(root, c.scope, c.xpath)
		if c.want == "" {
			if err == nil && e.Name() != "xpath-query" {
				t.Errorf("%q %q: %v, want a refusal", c.scope, c.xpath, e)
			}
			continue
		}
		if err != nil || e.Name() != c.want {
			t.Errorf("%q %q: %v, %v; want <%s>", c.scope, c.xpath, e, err, c.want)
		}
	}
}

func TestWithoutHistory(t *testing.T) {
	const history = `<lrm id="1"><lrm_resources/></lrm>`
	for _, text := range []string{
		`<cib epoch="3"><configuration/></cib>`,
		`<cib epoch="3"><configuration/><status><node_state id="1">` + history + `<transient_attributes id="1"/></node_state><tickets/></status></cib>`,
	} {
		if got := cib.WithoutHistory(parse(t, text)); !got.Equal(parse(t, strings.Replace(text, history, "", 1))) {
			t.Errorf("%s became %s", text, got.AppendXML(nil, false))
		}
	}
}

func TestRefuse(t *testing.T) {
	before := parse(t, doc)
	if err := Refuse(before, before.With("num_updates", "5")); err != nil {
		t.Errorf("a change of the version only: %v", err)
	}
	bad := parse(t, strings.Replace(doc, "<constraints/>", `<constraints><rsc_location id="l" rsc="b" node="n" score="1"/></constraints>`, 1))
	var p *ops.Problem
	if err := Refuse(before, bad); !errors.As(err, &p) || p.Kind != ops.Invalid || len(p.Details) == 0 {
		t.Errorf("a dangling reference: %v", err)
	}
	worse := bad.With("epoch", "3").Put(bad.Child("configuration").Put(cib.New("tags")))
	if err := Refuse(bad, worse); err != nil {
		t.Errorf("what was broken before must not stand in the way: %v", err)
	}
}

func TestAsProblem(t *testing.T) {
	for _, c := range []struct {
		err    error
		kind   ops.ProblemKind
		status int
	}{
		{ops.Problemf(ops.NoQuorum, "x"), ops.NoQuorum, http.StatusServiceUnavailable},
		{fmt.Errorf("edit 1: %w", &cib.EditError{Kind: cib.ErrNotFound}), ops.NotFound, http.StatusNotFound},
		{&cib.EditError{Kind: cib.ErrOld}, ops.Stale, http.StatusConflict},
		{&cib.EditError{Kind: cib.ErrInvalid}, ops.Invalid, http.StatusBadRequest},
		{&cib.SyntaxError{Line: 7, Msg: "x"}, ops.Invalid, http.StatusBadRequest},
		{context.DeadlineExceeded, ops.TimedOut, http.StatusGatewayTimeout},
		{context.Canceled, ops.Unavailable, http.StatusServiceUnavailable},
		{errors.New("oops"), ops.Internal, http.StatusInternalServerError},
	} {
		p := AsProblem(c.err)
		if p.Kind != c.kind || StatusOf(p.Kind) != c.status {
			t.Errorf("%v: %s, %d; want %s, %d", c.err, p.Kind, StatusOf(p.Kind), c.kind, c.status)
		}
	}
}

func TestACL(t *testing.T) {
	with := func(v string) *cib.Elem {
		return parse(t, strings.Replace(doc, "<crm_config/>",
			`<crm_config><cluster_property_set id="o"><nvpair id="x" name="enable-acl" value="`+v+`"/></cluster_property_set></crm_config>`, 1))
	}
	for v, want := range map[string]bool{"true": true, "1": true, "false": false, "no": false, "perhaps": true} {
		if got := cib.ACLsEnabled(with(v)); got != want {
			t.Errorf("enable-acl=%s: %v", v, got)
		}
	}
	if cib.ACLsEnabled(parse(t, doc)) {
		t.Error("ACLs are on although nothing says so")
	}
}

func TestFrame(t *testing.T) {
	at := time.Unix(1000, 0)
	s := &ops.State{View: member.View{Ring: member.RingID{Rep: 1, Seq: 4}}, Quorum: ops.Quorum{Votes: 1, Expected: 3, Needed: 2, WhyNot: "alone"},
		Links:  []ops.Link{{Node: "b", Link: 1, Up: true, RTT: time.Millisecond}},
		Alarms: []ops.Alarm{{Source: "10.0.0.9", Text: "foreign key", Count: 3, Since: at}, {Text: "disk full"}},
		Fencing: []ops.Fencing{{Node: "b", Action: "off", Done: true, OK: true, Ended: at}, {Node: "c", Done: true, Output: "no answer"},
			{Node: "d", Action: "reboot"}}}
	f := Frame(ops.Status{Cluster: &status.Cluster{}, Node: s}, at)
	if f.Quorum.Why != "alone" || f.Quorum.Ring != "1.4" || len(f.Links) != 1 || !strings.HasPrefix(f.Alarms[0], "10.0.0.9: foreign key (3 times since ") || f.Alarms[1] != "disk full" {
		t.Errorf("%+v", f)
	}
	if f.Fencing[0].State != "success" || f.Fencing[1].State != "failed" || f.Fencing[1].ExitReason != "no answer" || f.Fencing[2].State != "pending" {
		t.Errorf("fencing: %+v", f.Fencing)
	}
}

// aclDoc lets joe see and change resource a, and nothing of b; ann sees everything.
const aclDoc = `<cib epoch="2" num_updates="0" admin_epoch="0" validate-with="pacemaker-3.9">
  <configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="x" name="enable-acl" value="true"/></cluster_property_set></crm_config>
    <nodes/>
    <resources><primitive id="a" class="ocf" provider="heartbeat" type="Dummy"/><primitive id="b" class="ocf" provider="heartbeat" type="Dummy"/></resources>
    <constraints/>
    <acls>
      <acl_target id="joe"><role id="r"/></acl_target>
      <acl_target id="ann"><role id="all"/></acl_target>
      <acl_role id="r"><acl_permission id="p1" kind="write" reference="a"/></acl_role>
      <acl_role id="all"><acl_permission id="p2" kind="read" xpath="/cib"/></acl_role>
    </acls>
  </configuration>
  <status/>
</cib>`

// asUser is a request of a user who was told from the socket.
func asUser(name, method, path, body string) *http.Request {
	r := httptest.NewRequest(method, path, strings.NewReader(body))
	return r.WithContext(context.WithValue(r.Context(), peerKey{}, name))
}

func TestAccessLists(t *testing.T) {
	edited := 0
	c := &stub{snap: &ops.State{CIB: parse(t, aclDoc), Attributes: []ops.Attribute{{Node: "n1", Name: "secret", Value: "1"}}}, edit: func(user string, r ops.Edit) {
		edited++
		if user == "joe" && r.Base == nil {
			t.Error("a restricted change is not bound to the version that was judged")
		}
	}}
	s := New(Config{Cluster: c})
	change := func(id string) string {
		return `{"edits":[{"op":"modify","scope":"resources","xml":"<primitive id=\"` + id + `\" description=\"x\"/>"}]}`
	}
	for _, q := range []struct {
		user, method, path, body string
		code                     int
		has, hasNot              string
	}{
		{"root", "GET", "/v1/cib", "", 200, `id="b"`, "nothing"},
		{"joe", "GET", "/v1/cib", "", 200, `id="a"`, `id="b"`},
		{"eve", "GET", "/v1/cib", "", 403, "", `id="a"`},
		{"joe", "GET", "/v1/node", "", 200, "", "secret"},
		{"joe", "GET", "/v1/status?cib=true", "", 200, `id=\"a\"`, `id=\"b\"`},
		{"joe", "GET", "/v2/status", "", 200, `"version":1`, "secret"},
		{"joe", "GET", "/v1/attributes", "", 403, "", "secret"},
		{"ann", "GET", "/v1/attributes", "", 200, "secret", "nothing"},
		{"ann", "POST", "/v1/cleanup", "", 403, "", "nothing"},
		{"eve", "GET", "/v1/status", "", 403, "", "nothing"},
		{"joe", "POST", "/v1/cleanup", "", 403, "", "nothing"},
		{"joe", "POST", "/v1/cib", change("a"), 200, "", "nothing"},
		{"joe", "POST", "/v1/cib", change("b"), 403, "", "nothing"},
		{"eve", "POST", "/v1/cib", change("a"), 403, "", "nothing"},
		{"root", "POST", "/v1/cib", change("b"), 200, "", "nothing"},
	} {
		w := httptest.NewRecorder()
		s.Handler().ServeHTTP(w, asUser(q.user, q.method, q.path, q.body))
		if w.Code != q.code || !strings.Contains(w.Body.String(), q.has) || strings.Contains(w.Body.String(), q.hasNot) {
			t.Errorf("%s %s %s: %d %s", q.user, q.method, q.path, w.Code, w.Body)
		}
	}
	if edited != 2 {
		t.Errorf("%d changes were made, not 2", edited)
	}
}

// stub is a cluster that only has a state.
type stub struct {
	Cluster
	snap *ops.State
	edit func(string, ops.Edit)
}

func (c *stub) State() *ops.State { return c.snap }
func (c *stub) CIB() *cib.Elem    { return c.snap.CIB }

func (c *stub) Status(*cib.Elem) (*status.Cluster, error) { return &status.Cluster{}, nil }

func (c *stub) Do(_ context.Context, user string, r ops.Request) (any, error) {
	c.edit(user, r.(ops.Edit))
	return ops.Edited{}, nil
}

func TestUnchangedDocument(t *testing.T) {
	c := &stub{snap: &ops.State{CIB: parse(t, doc)}}
	h := New(Config{Cluster: c}).Handler()
	get := func(tag string) *httptest.ResponseRecorder {
		r := httptest.NewRequest("GET", "/v1/cib", nil)
		r.Header.Set("If-None-Match", tag)
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		return w
	}
	first := get("")
	if again := get(first.Header().Get("ETag")); first.Code != 200 || again.Code != 304 || again.Body.Len() > 0 {
		t.Errorf("%d, then %d with %d bytes", first.Code, again.Code, again.Body.Len())
	}
	c.snap.CIB = c.snap.CIB.With("epoch", "99")
	if changed := get(first.Header().Get("ETag")); changed.Code != 200 {
		t.Errorf("a changed document: %d", changed.Code)
	}
}
