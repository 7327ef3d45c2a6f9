package apiserver_test

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"

	"mainstay/cib"
	"mainstay/internal/api/apiserver"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/internal/api/client"
	"mainstay/ops"
)

// through hands the requests of a remote node to a member's handler, without a network.
type through struct{ http.Handler }

func (h through) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w.Result(), nil
}

// onRemote is a client on the remote node "far" of a cluster.
func onRemote(t *testing.T, c *fake.Cluster) *client.Client {
	t.Helper()
	socket := filepath.Join(t.TempDir(), "api.sock")
	l, err := apiserver.Listen(socket, "")
	if err != nil {
		t.Fatal(err)
	}
	s := apiserver.PassOn(through{apiserver.New(apiserver.Config{Cluster: c}).RemoteHandler("far")}, slog.New(slog.DiscardHandler))
	go s.Serve(l)
	t.Cleanup(func() { s.Close() })
	return client.New(socket, "test")
}

// On a remote node "this node" is the remote one, and its users have their own rights.
func TestRemoteNode(t *testing.T) {
	cluster := fake.New(cib.Empty(), "node1")
	c := onRemote(t, cluster)
	if now, err := c.Node(t.Context()); err != nil || now.Self != "far" || now.Coordinator != "node1" {
		t.Errorf("it is asked who it is: %+v, %v", now, err)
	}
	if err := c.Tell(t.Context(), ops.SetAttribute{Name: "master-db", Value: "100"}); err != nil {
		t.Fatal(err)
	}
	if list, err := c.Attributes(t.Context(), "far", "master-db"); err != nil || len(list) != 1 || list[0].Value != "100" {
		t.Errorf("the attribute is not that of the remote node: %+v, %v", list, err)
	}
	for _, q := range []ops.Request{ops.Leave{}, ops.Reload{}, ops.ChangeVotes{Votes: new(int)}} {
		if err := c.Tell(t.Context(), q); err == nil {
			t.Errorf("%T was done to the member", q)
		}
	}
}

// Access lists bind the users of a remote node by their names and groups there.
func TestRemoteUsers(t *testing.T) {
	root, err := cib.Parse([]byte(`<cib><configuration>
	  <crm_config><cluster_property_set id="o"><nvpair id="o1" name="enable-acl" value="true"/></cluster_property_set></crm_config>
	  <nodes/><resources/><constraints/>
	  <acls><acl_role id="look"><acl_permission id="p" kind="read" xpath="/cib"/></acl_role><acl_group id="watchers"><role id="look"/></acl_group></acls>
	</configuration><status/></cib>`))
	if err != nil {
		t.Fatal(err)
	}
	h := apiserver.New(apiserver.Config{Cluster: fake.New(root, "node1")}).RemoteHandler("far")
	for _, c := range []struct {
		method, path, asker string
		want                int
	}{
		{"GET", "/v1/cib", "name=eve&group=watchers", 200},
		{"GET", "/v1/cib", "name=eve", 403},
		{"POST", "/v1/cleanup", "name=eve&group=watchers", 403},
		{"POST", "/v1/cleanup", "name=root", 200},
		{"POST", "/v1/cleanup", "", 403},
		{"GET", "/metrics", "name=root", 400},
	} {
		r := httptest.NewRequest(c.method, c.path, nil)
		r.Header.Set("Mainstay-Asker", c.asker)
		w := httptest.NewRecorder()
		if h.ServeHTTP(w, r); w.Code != c.want {
			t.Errorf("%s %s by %q: %d %s, want %d", c.method, c.path, c.asker, w.Code, w.Body, c.want)
		}
	}
}
