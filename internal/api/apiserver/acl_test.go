package apiserver

import (
	"context"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/internal/api/access"
	"mainstay/internal/pure/authorize"
	"mainstay/ops"
	"mainstay/status"
)

// Each route refuses a user without a role, and each change refuses a reader, on every listener.
func TestEveryRouteIsAuthorized(t *testing.T) {
	public := []string{"GET /v1/openapi.json", "GET /v1/node", "GET /v1/ping", "POST /v1/console/links",
		"POST /v1/credentials", "POST /v1/session", "GET /v1/session", "DELETE /v1/session"}
	state := &ops.State{Self: "n1", CIB: parse(t, aclDoc), Alarms: []ops.Alarm{{Text: "Dummy failed"}}}
	s := New(Config{Cluster: &secretCluster{stub{snap: state}}})
	bodies := map[string]string{"POST /v1/cib": `{"edits":[{"op":"bump"}]}`}
	for _, e := range s.endpoints() {
		if err := authorize.For(state.CIB, callerOf(asUser("root", "GET", "/", ""))).Check(e.request); err != nil {
			t.Errorf("%s by root: %v", e.pattern, err)
		}
		method, path, _ := strings.Cut(e.pattern, " ")
		users := []string{"eve", "ann"}
		if method == http.MethodGet {
			users = users[:1]
		}
		for _, user := range users {
			who := cib.Account{Name: user}
			for key, value := range map[any]any{peerKey{}: user, remoteKey{}: remoteUser{who, "far"},
				visitorKey{}: access.Visitor{Account: who, Mode: ops.ModeAll}} {
				w, r := httptest.NewRecorder(), asUser(user, method, path, bodies[e.pattern])
				s.Handler().ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), key, value)))
				if w.Code != http.StatusForbidden && !slices.Contains(public, e.pattern) ||
					strings.Contains(w.Body.String(), "Dummy") {
					t.Errorf("%s by %s with %T: %d %s", e.pattern, user, key, w.Code, w.Body)
				}
			}
		}
	}
}

func TestNoHandlerBypassesGuard(t *testing.T) {
	files, _ := filepath.Glob("*.go")
	for _, name := range files {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, call := range regexp.MustCompile(`[.]Handle(Func)?\(.*`).FindAllString(string(text), -1) {
			if !strings.Contains(call, "s.guard(") && name != "metrics_relay.go" { // the exporter is a client
				t.Errorf("%s: %s: add the route to endpoints instead", name, call)
			}
		}
	}
}

// eventCluster has a node with a password, and switches to another CIB before its only event.
type eventCluster struct {
	stub
	next *cib.Elem
}

func (c *eventCluster) Status(*cib.Elem) (*status.Cluster, error) {
	attributes := []status.Attribute{{Name: "db_password", Value: "sesame"}, {Name: "site", Value: "east"}}
	return &status.Cluster{Nodes: []status.Node{{Name: "n1", Attributes: attributes}}}, nil
}

func (c *eventCluster) Watch(context.Context, string) (string, <-chan ops.Event) {
	c.snap.CIB = c.next
	events := make(chan ops.Event, 1)
	events <- ops.Event{Text: "news"}
	close(events)
	return "", events
}

func TestReaderGetsMetricsAndEvents(t *testing.T) {
	c := &eventCluster{stub{snap: &ops.State{CIB: parse(t, aclDoc)}}, parse(t, aclDoc)}
	get := func(path string) string {
		w := httptest.NewRecorder()
		New(Config{Cluster: c}).Handler().ServeHTTP(w, asUser("ann", "GET", path, ""))
		return w.Body.String()
	}
	if text := get("/metrics"); strings.Contains(text, "sesame") || !strings.Contains(text, `"east"`) {
		t.Errorf("metrics: %s", text)
	}
	if text := get("/v1/events"); !strings.Contains(text, "news") {
		t.Errorf("events: %s", text)
	}
	c.next = parse(t, strings.Replace(aclDoc, `"ann"`, `"bob"`, 1))
	if text := get("/v1/events"); strings.Contains(text, "news") {
		t.Errorf("events after the role was revoked: %s", text)
	}
}

func TestGrantIsRefreshedAfterWaiting(t *testing.T) {
	open := strings.Replace(aclDoc, `value="true"`, `value="false"`, 1)
	c := &stub{snap: &ops.State{CIB: parse(t, open)}, edit: func(string, ops.Edit) { t.Error("the CIB was changed") }}
	s := New(Config{Cluster: c, AgentView: func(context.Context, ops.Request) (AgentView, error) {
		c.snap.CIB = parse(t, aclDoc)
		return AgentView{}, nil
	}})
	w, r := httptest.NewRecorder(), asUser("eve", "POST", "/v1/cib", `{"edits":[{"op":"bump"}]}`)
	r.Header.Set(AgentHeader, "true")
	if s.Handler().ServeHTTP(w, r); w.Code != http.StatusForbidden {
		t.Errorf("%d %s", w.Code, w.Body)
	}
}

func TestGroupsAreLookedUpOnlyUnderACLs(t *testing.T) {
	r, user := asUser("eve", "GET", "/", ""), remoteUser{cib.Account{Name: "eve", Groups: []string{"dba"}}, "far"}
	grant := authorize.For(cib.Empty(), callerOf(r.WithContext(context.WithValue(r.Context(), remoteKey{}, user))))
	if later := grant.On(parse(t, aclDoc)); grant.Groups != nil || !slices.Equal(later.Groups, user.Groups) {
		t.Errorf("groups without ACLs: %v, with ACLs: %v", grant.Groups, later.Groups)
	}
}
