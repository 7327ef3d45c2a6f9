package setup

import (
	"os"
	"strings"
	"testing"

	"mainstay/cib"
)

// A remote node gets the key and a connection, and no place among the members. It may come
// again, as after it was installed anew.
func TestJoinRemote(t *testing.T) {
	m := newMember(t, "127.0.0.1")
	m.listen(t)
	key, err := os.ReadFile(m.KeyFile)
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		j, err := JoinRemote(t.Context(), m.invite(t), "far", "10.0.0.7", "3122")
		if err != nil || string(j.Key) != string(key) || j.Config != "" {
			t.Fatalf("%+v, %v", j, err)
		}
	}
	rsc := m.root.Path("configuration", "resources").ChildID("primitive", "far")
	if len(m.added) != 0 || !strings.Contains(rsc.String(), `name="server" value="10.0.0.7"`) || !strings.Contains(rsc.String(), `name="port" value="3122"`) || len(m.cleaned) != 1 {
		t.Errorf("members %v, cleaned up %v, resource %s", m.added, m.cleaned, rsc)
	}
	for _, p := range cib.Validate(m.root) {
		if p.Severity == cib.Error {
			t.Error(p)
		}
	}
	m.root, err = cib.Apply(m.root, []cib.Edit{{Op: cib.OpCreate, Scope: "resources", Elem: cib.New("primitive",
		cib.Attr{Name: "id", Value: "web"}, cib.Attr{Name: "class", Value: "ocf"}, cib.Attr{Name: "provider", Value: "heartbeat"}, cib.Attr{Name: "type", Value: "Dummy"})}})
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"node1": "a cluster node named", "web": "is not a remote node"} {
		if _, err := JoinRemote(t.Context(), m.invite(t), name, "", ""); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
