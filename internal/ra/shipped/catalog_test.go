package shipped

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	"mainstay/agent"
	"mainstay/blueprint"
)

// The cluster restarts resources and validates configurations by the metadata, so it must not
// change by accident. A new agent needs no line in the file.
func TestMetadataUnchanged(t *testing.T) {
	all := map[string][]byte{FenceCompute: fenceMetadata()}
	for _, a := range All() {
		name := a.Provider + "/" + a.Type
		if all[name] != nil {
			t.Errorf("%s is defined twice", name)
		}
		all[name] = a.definition.metadata(a.Type)
	}
	sums, err := os.ReadFile("testdata/metadata.sum")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(sums)) {
		name, want, _ := strings.Cut(strings.TrimSpace(line), " ")
		if got := fmt.Sprintf("%.8x", sha256.Sum256(all[name])); got != want {
			t.Errorf("the metadata has changed; if that is intended, put \"%s %s\" into testdata/metadata.sum:\n%s", name, got, all[name])
		}
	}
}

func TestCatalogHasAgents(t *testing.T) {
	for _, d := range blueprint.Daemons() {
		for _, name := range daemonSpec(d).listNames() {
			if _, ok := Lookup("/usr/lib/ocf/resource.d/" + name); !ok {
				t.Errorf("%s has no agent", name)
			}
		}
	}
}

func TestAdvertisedActionsAreImplemented(t *testing.T) {
	env := map[string]string{"OCF_RESKEY_CRM_meta_promotable": "true", "OCF_RESKEY_replication_user": "r"}
	for _, a := range All() {
		d := a.definition
		opened := d.open(&resource{description: d.description, Call: Call{Env: func(name string) string { return env[name] }}})
		for _, action := range slices.Concat(d.actions, d.modeActions) {
			if action.name != "meta-data" && findOperation(opened, action.name) == nil {
				t.Errorf("%s/%s does not implement %s", a.Provider, a.Type, action.name)
			}
		}
	}
}

func TestNewDaemonNeedsOnlyItsRecord(t *testing.T) {
	broken, _ := api(t, http.StatusServiceUnavailable)
	for _, c := range []struct {
		daemon         blueprint.Daemon
		params, reason string
	}{
		{blueprint.Daemon{}, "", ""},
		{blueprint.Daemon{ExtraConfig: "/etc/new.ini"}, "plugin_config=/etc/new.ini", ""},
		{blueprint.Daemon{Port: broken}, fmt.Sprint("listen_port=", broken), ""},
		{blueprint.Daemon{Port: broken, HealthPath: "/health"}, "url= ca_file= server_name=", "returned 503"},
		{blueprint.Daemon{UsesBroker: true, UsesDatabase: true}, "amqp_server_port=5672 database_server_port=3306", "connected to port 5672"},
	} {
		c.daemon.Agent, c.daemon.Units, c.daemon.Program, c.daemon.User, c.daemon.Config = "new", []string{"new"}, "newd", "nobody", "/etc/new.conf"
		d := catalogAgents([]blueprint.Daemon{c.daemon}, nil)[0]
		var params []string
		for _, p := range d.params {
			params = append(params, p.name+"="+p.initial)
		}
		if want := strings.Fields("binary=newd config=/etc/new.conf user=nobody pid= additional_parameters= " + c.params); !slices.Equal(params, want) {
			t.Errorf("parameters %v, want %v", params, want)
		}
		code, said := run(t, d, &systemd{units: map[string]string{"new": "inactive"}}, "start", nil)
		if (code == agent.OK) != (c.reason == "") || !strings.Contains(said, c.reason) {
			t.Errorf("start with %s: exit code %d, %q; want %q", c.params, code, said, c.reason)
		}
	}
}
