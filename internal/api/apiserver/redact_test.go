package apiserver

import (
	"context"
	"errors"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/internal/api/access"
	"mainstay/ops"
)

// secretCluster has a password in every response that can hold one.
type secretCluster struct{ stub }

func (c *secretCluster) Do(_ context.Context, _ string, r ops.Request) (any, error) {
	switch r.(type) {
	case ops.Edit:
		return nil, errors.New("invalid value sesame2")
	case ops.ReadHistory:
		return []ops.Transition{}, nil
	case ops.ReadTransition:
		actions := []*graph.Action{{Attrs: []cib.Attr{{Name: "passwd", Value: "sesame1"}}}}
		return &ops.Transition{Input: c.CIB(), Graph: &graph.Graph{Actions: actions, Never: actions}}, nil
	case ops.ReadVersion:
		return ops.StoredVersion{Config: c.CIB()}, nil
	case ops.ReadLost:
		return ops.LostCIB{Config: c.CIB()}, nil
	case ops.ReadLog:
		return []ops.Deed{{Did: "crm_resource -v sesame0 -p passwd"}}, nil
	}
	return nil, nil
}

func newSecretCluster(t *testing.T) *secretCluster {
	root := parse(t, strings.Replace(doc, `"Dummy"/>`, `"Dummy"><instance_attributes id="i"><nvpair id="p" name="passwd" value="sesame1"/></instance_attributes></primitive>`, 1))
	return &secretCluster{stub{snap: &ops.State{CIB: root, Attributes: []ops.Attribute{{Name: "token", Value: "sesame3"}}, Fencing: []ops.Fencing{{Output: "-P sesame1"}}}}}
}

func TestViewOnlySessionSeesNoSecret(t *testing.T) {
	h := New(Config{Cluster: newSecretCluster(t)}).HandlerFor("root")
	get := func(mode ops.Mode, path string) *httptest.ResponseRecorder {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequestWithContext(context.WithValue(t.Context(), visitorKey{}, access.Visitor{Mode: mode}), "GET", path, nil))
		return w
	}
	for _, route := range ops.Routes() {
		if body := get(ops.ModeLook, route.Path+"?cib=true").Body.String(); strings.Contains(body, "sesame") {
			t.Errorf("%s: %s", route.Path, body)
		}
	}
	if w := get(ops.ModeLook, "/v1/cib?xpath=//nvpair[@value='sesame1']"); w.Code != 404 {
		t.Errorf("an XPath confirms the password: %d", w.Code)
	}
	for _, path := range []string{"/v1/cib", "/v1/node", "/v1/attributes", "/v1/history/1", "/v1/lost/a", "/v1/versions/1"} {
		if !strings.Contains(get(ops.ModeAll, path).Body.String(), "sesame") {
			t.Errorf("%s is redacted for a session that edits the configuration", path)
		}
	}
}

func TestAuditLogHasNoSecret(t *testing.T) {
	var got []string
	h := New(Config{Cluster: newSecretCluster(t), Deeds: func(d ops.Deed) { got = append(got, d.Did, d.Result) }}).HandlerFor("root")
	r := httptest.NewRequest("POST", "/v1/cib", strings.NewReader(`{"edits":[{"op":"modify","xml":"<nvpair id='p' name='passwd' value='sesame2'/>"}]}`))
	r.Header.Set(Did, "tool sesame1 sesame2")
	h.ServeHTTP(httptest.NewRecorder(), r)
	if !reflect.DeepEqual(got, []string{"tool … …", "invalid value ******"}) {
		t.Errorf("recorded %q", got)
	}
}

func TestOversizedRequestIsNotRead(t *testing.T) {
	h := New(Config{Cluster: newSecretCluster(t)}).HandlerFor("root")
	for _, route := range ops.Routes() {
		w, r := httptest.NewRecorder(), httptest.NewRequest(route.Method, route.Path, iotest.ErrReader(errors.New("the body was read")))
		r.ContentLength = 100 << 20
		if h.ServeHTTP(w, r); !strings.Contains(w.Body.String(), "too large") {
			t.Errorf("%s %s: %s", route.Method, route.Path, w.Body)
		}
	}
	w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "/v1/session", strings.NewReader(`"`+strings.Repeat("a", maxLoginBody)))
	r.ContentLength = -1
	if h.ServeHTTP(w, r); !strings.Contains(w.Body.String(), "too large") {
		t.Errorf("without a declared length: %s", w.Body)
	}
}
