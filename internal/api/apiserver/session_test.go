package apiserver

import (
	"context"
	"log/slog"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/internal/api/access"
	"mainstay/ops"
)

// The way of the console's process: it has the rights of the session that a request carries,
// and no others, whatever it says of itself.
func TestConsoleWay(t *testing.T) {
	gate := access.New(access.Config{Self: "n1", Log: slog.New(slog.DiscardHandler), Now: time.Now, Keys: func() [][]byte { return [][]byte{[]byte("key")} },
		Nodes: func() []string { return nil }, Open: func() (string, error) { return "", nil }, Account: AccountOf, Group: "haclient", Owner: Owner,
		Password: func(context.Context, string, *string) error { return nil }, Tell: func(string) {}})
	enter := func(user string, mode ops.Mode) string {
		link, err := gate.Invite(cib.Account{Name: user, Groups: []string{"haclient"}}, mode)
		if err != nil {
			t.Fatal(err)
		}
		s, err := gate.LogIn(t.Context(), ops.LogIn{Code: strings.TrimPrefix(link.URL, "/#/enter?code=")}, access.Origin{})
		if err != nil {
			t.Fatal(err)
		}
		return s.Token
	}
	c := &stub{snap: &ops.State{Self: "n1", CIB: parse(t, aclDoc), Attributes: []ops.Attribute{{Node: "n1", Name: "secret", Value: "1"}}}, edit: func(string, ops.Edit) {}}
	var deeds []ops.Deed
	h := New(Config{Cluster: c, Gate: gate, Deeds: func(d ops.Deed) { deeds = append(deeds, d) }}).ConsoleHandler()
	change := `{"edits":[{"op":"modify","scope":"resources","xml":"<primitive id=\"a\" description=\"x\"/>"}]}`
	root, joe, wall := enter("root", ""), enter("joe", ""), enter("root", ops.ModeLook)
	for _, q := range []struct {
		name, token, method, path, body string
		code                            int
		has                             string
	}{
		{"a stranger reads", "", "GET", "/v1/cib", "", 401, "not logged in"},
		{"a stranger looks at the metrics", "", "GET", "/metrics", "", 401, "not logged in"},
		{"a stranger asks for a link", "", "POST", "/v1/console/links", "{}", 401, "not logged in"},
		{"a stranger changes", "x.y", "POST", "/v1/cib", change, 401, "not logged in"},
		{"root reads", root, "GET", "/v1/cib", "", 200, `id="b"`},
		{"root changes", root, "POST", "/v1/cib", change, 200, "version"},
		{"joe reads his part", joe, "GET", "/v1/cib", "", 200, `id="a"`},
		{"joe reads attributes", joe, "GET", "/v1/attributes", "", 403, "enable-acl"},
		{"joe changes his part", joe, "POST", "/v1/cib", change, 200, "version"},
		{"joe is told what he may", joe, "GET", "/v1/session", "", 200, `"may":["configure"]`},
		{"the wall reads", wall, "GET", "/v1/cib", "", 200, `id="b"`},
		{"the wall changes", wall, "POST", "/v1/cib", change, 403, "is read-only"},
		{"the wall makes a link", wall, "POST", "/v1/console/links", "{}", 403, "is read-only"},
	} {
		r := httptest.NewRequest(q.method, q.path, strings.NewReader(q.body))
		r.Header.Set("Authorization", "Bearer "+q.token)
		r.Header.Set(ActAs, "root")
		r.Header.Set(From, "10.0.0.9")
		r.Header.Set(Did, "mainstay resource stop a")
		w := httptest.NewRecorder()
		// The token counts, and not the process that made the connection.
		h.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), peerKey{}, "root")))
		if w.Code != q.code || !strings.Contains(w.Body.String(), q.has) {
			t.Errorf("%s: %d %s", q.name, w.Code, w.Body)
		}
	}
	if len(deeds) != 2 || deeds[1].User != "joe" || deeds[1].From != "10.0.0.9" || deeds[1].Did != "mainstay resource stop a" || deeds[1].Result != "ok" {
		t.Errorf("what was done: %+v", deeds)
	}
	// Logins are kept, too, and those that were refused are not: they may be many.
	link, err := gate.Invite(cib.Account{Name: "root"}, "")
	if err != nil {
		t.Fatal(err)
	}
	for range 2 { // the second time it is spent
		body := `{"code":"` + strings.TrimPrefix(link.URL, "/#/enter?code=") + `"}`
		h.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("POST", "/v1/session", strings.NewReader(body)))
	}
	if len(deeds) != 3 || deeds[2].User != "root" || deeds[2].Changed != "log in" || deeds[2].Session == "" {
		t.Errorf("of the logins: %+v", deeds[2:])
	}
	// Root ends the session of somebody else; a user whom access lists bind does not.
	v, err := gate.Visitor(joe)
	if err != nil {
		t.Fatal(err)
	}
	end := func(token, session string) int {
		r := httptest.NewRequest("DELETE", "/v1/sessions/"+session, nil)
		r.Header.Set("Authorization", "Bearer "+token)
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		return w.Code
	}
	for _, q := range []struct {
		token, session string
		code           int
	}{{joe, deeds[2].Session, 403}, {wall, v.Session, 403}, {root, "nonsense", 404}, {root, v.Session, 200}} {
		if got := end(q.token, q.session); got != q.code {
			t.Errorf("end %s: %d, want %d", q.session, got, q.code)
		}
	}
	if _, err := gate.Visitor(joe); err == nil {
		t.Error("the session goes on")
	}
	if last := deeds[len(deeds)-1]; last.Changed != "end a session" || last.Session != v.Session {
		t.Errorf("%+v", last)
	}
}

// The record of a change tells no value: it may be a password.
func TestDeedsTellNoSecret(t *testing.T) {
	secret := cib.New("nvpair", cib.Attr{Name: "id", Value: "p"}, cib.Attr{Name: "name", Value: "passwd"}, cib.Attr{Name: "value", Value: "sesame"})
	for _, r := range []ops.Request{
		ops.Edit{Edits: []cib.Edit{{Op: cib.OpModify, Scope: "resources", Elem: secret}}},
		ops.SetAttribute{Node: "n1", Name: "key", Value: "sesame"},
		ops.KeepSecrets{Secrets: []ops.Secret{{Resource: "a", Parameter: "passwd", Value: "sesame"}}},
		ops.DeployCloud{Node: "n1", Task: ops.DeployApply, Inputs: map[string]string{"passwords": "admin: sesame"}},
		ops.AddAccount{Name: "eve", Password: "sesame"},
		ops.SetPassword{Name: "eve", Password: "sesame"},
		ops.JoinWitness{Token: "sesame"},
	} {
		if did := Describe(r); did == "" || strings.Contains(did, "sesame") {
			t.Errorf("%T: %q", r, did)
		}
	}
	if did := Describe(ops.Edit{DryRun: true}); did != "" {
		t.Errorf("what only tries: %q", did)
	}
}

func TestOnlyRootGrantsAccessAsAnotherUser(t *testing.T) {
	s := New(Config{Cluster: &stub{snap: &ops.State{Self: "n1", CIB: cib.Empty()}}})
	for _, path := range []string{"/v1/console/links", "/v1/credentials"} {
		for _, c := range []struct{ caller, as, want string }{
			{"joe", "root", "omit --user"}, {"joe", "ann", "omit --user"},
			// These pass the check, and find that this server has no console.
			{"joe", "joe", "not enabled"}, {"joe", "", "not enabled"}, {"root", "joe", "not enabled"},
		} {
			r, w := httptest.NewRequest("POST", path, strings.NewReader("{}")), httptest.NewRecorder()
			r.Header.Set(ActAs, c.as)
			s.HandlerFor(c.caller).ServeHTTP(w, r)
			if !strings.Contains(w.Body.String(), c.want) {
				t.Errorf("%s, %+v: %d %s", path, c, w.Code, w.Body)
			}
		}
	}
}
