package openstack

import (
	"os"
	"strings"
	"testing"
	"time"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/internal/adapter/cloudkeys"
	"mainstay/internal/workflow"
	"mainstay/internal/workflow/change"
)

func TestInternalTLSChoice(t *testing.T) {
	const yes, no, data = "internal_tls: yes\n", "internal_tls: no\n", "/var/lib/mysql/keystone"
	for name, c := range map[string]struct {
		deployed, key, file, sent, want string
		begun                           bool
	}{
		"new":                      {want: "on"},
		"new, opted out":           {key: no, want: "off"},
		"adopted":                  {file: data, want: "off"},
		"adopted, opted in":        {file: data, key: yes, want: "on"},
		"blank among adopted":      {sent: "false", want: "off"},
		"adopted among blank":      {sent: "true", file: data, want: "existing cloud"},
		"deployed without":         {deployed: no, file: data, want: "off"},
		"opted in":                 {deployed: no, key: yes, want: "converts"},
		"interrupted early":        {deployed: no, begun: true, want: "converts"},
		"interrupted late":         {deployed: yes, begun: true, want: "converts"},
		"interrupted and reverted": {deployed: no, begun: true, key: no, want: "cannot be turned off"},
		"replaced controller":      {deployed: yes, want: "on"},
		"turned off":               {deployed: yes, key: no, want: "cannot be turned off"},
		"CIB rolled back":          {deployed: no, file: blueprint.InternalAuthority, want: "cannot be turned off"},
	} {
		dir := t.TempDir()
		s := &site{root: cib.Empty(), below: dir, keys: cloudkeys.Node{Root: dir, Secrets: "secrets"}}
		s.cloud, _ = blueprint.Parse([]byte(blueprint.Example+c.key), name)
		if s.deployed = c.deployed != ""; s.deployed {
			before, _ := blueprint.Parse([]byte(blueprint.Example+c.deployed), name)
			s.root = change.Parse(cib.Empty(), []byte(before.Cluster(false)), false).After
		}
		if err := s.keys.SetConversion(t.Context(), cloudkeys.Conversion{Begun: c.begun}); err != nil {
			t.Fatal(err)
		}
		if err := os.MkdirAll(s.path(c.file), 0o700); err != nil {
			t.Fatal(err)
		}
		dep := New(workflow.Env{Progress: func(workflow.Event) {}}, nil)
		dep.remote, dep.inputs[tlsDefaultInput] = c.sent != "", c.sent
		got := "off"
		switch err := dep.resolveInternalTLS(s, Options{Force: true}); {
		case err != nil:
			if got = err.Error(); strings.Contains(c.want, " ") && strings.Contains(got, c.want) {
				continue
			}
		case s.convertsToTLS():
			got = "converts"
		case s.cloud.InternalTLS:
			got = "on"
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// The first "apply --all" loads its site before the seed exists, and later sends its CA to the compute nodes.
func TestNewSeedReplacesPlaceholderAuthority(t *testing.T) {
	dir := t.TempDir()
	s := &site{below: dir, keys: cloudkeys.Node{Root: dir, Secrets: "secrets", Now: time.Now()}}
	s.cloud, _ = blueprint.Parse([]byte(blueprint.Example+"internal_tls: yes\n"), "")
	s.node = s.cloud.Nodes[0]
	dep := New(workflow.Env{Progress: func(workflow.Event) {}}, nil)
	load := func(create bool) string {
		if err := dep.loadSeedAndCertificates(t.Context(), s, Options{}, create); err != nil {
			t.Fatal(err)
		}
		return s.secrets.Certificates[blueprint.InternalAuthority]
	}
	if placeholder, first, later := load(false), load(true), load(false); first == placeholder || first != later {
		t.Error("the first apply does not use the CA of its new seed")
	}
}
