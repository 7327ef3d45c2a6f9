package catalog

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/shell/crm"
)

// The examples cause no warning, whichever of their agents are installed.
func TestExamplesHaveNoMistakes(t *testing.T) {
	files, _ := filepath.Glob("../../../examples/*.crm")
	cache, checked := New(os.Getenv).newCache(), 0
	for _, name := range files {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		statements, _ := crm.Parse(string(text))
		resources := cib.New("resources")
		for _, st := range statements {
			if st.Kind == "primitive" || st.Kind == "rsc_template" {
				resources = resources.Append(st.Elem)
				checked++
			}
		}
		root := cib.Empty().Put(cib.New("configuration").Append(resources))
		for _, p := range findMistakes(cib.Empty(), root, cache) {
			t.Errorf("%s: %v", name, p)
		}
	}
	if checked == 0 {
		t.Fatal("no examples found")
	}
}

func TestMistakes(t *testing.T) {
	metadata := &agent.Metadata{Actions: []agent.Action{{Name: "backup"}}, Parameters: []agent.Parameter{
		{Name: "port", Type: "integer"},
		{Name: "force", Type: "boolean", Default: "true", Long: `"safe" avoids blocking.`},
		{Name: "mode", Type: "select", Options: []string{"sync", "async"}},
		{Name: "base_dir", Type: "boolean", Default: "/var"},
	}}
	cache := Catalog{ocf: t.TempDir()}.newCache()
	cache.known[agent.Name{Class: "ocf", Provider: "heartbeat", Type: "db"}] = metadata
	cache.known[agent.Name{Class: "stonith", Type: "fence_x"}] = metadata
	for definition, want := range map[string]string{
		"db op moniter interval=10s":                  "did you mean monitor?",
		"@t op moniter interval=10s":                  "did you mean monitor?",
		"absent op moniter interval=10s":              "did you mean monitor?",
		"systemd:x op check interval=10s":             "operation check",
		"db op promote interval=0":                    "remove it",
		"db op stop interval=0 timout=5":              "did you mean timeout?",
		"db params port=8O":                           "use a number",
		"db params force=ture":                        "use true or false",
		"@t params mode=snyc":                         "use one of sync, async",
		"@t params prot=1":                            "did you mean port?",
		"stonith:fence_x params pcmk_host_lsit=a":     "did you mean pcmk_host_list?",
		"stonith:fence_x params pcmk_delay_max=2m0s":  "is not a duration",
		"IPaddr2 params ip=192.0.2.80/24":             "cidr_netmask",
		"IPaddr2 params ip=192.0.2.800":               "expected an IP address",
		"IPaddr2 params ip=192.0.2.8 cidr_netmask=33": "from 1 to 32",

		"db op backup interval=1h op start interval=0":        "",
		"absent op backup interval=1h":                        "",
		"db params port=5s force=safe mode=SYNC":              "",
		"db params port=lrm:// base_dir=/srv":                 "",
		"stonith:fence_x params pcmk_on_timeout=5 base-dir=/": "",
		"IPaddr2 params nic=eth0 params ip=2001:db8::1":       "",
	} {
		root, _, problems := crm.Load("rsc_template t db\nprimitive a "+definition, cib.Empty(), crm.Update)
		if root == nil {
			t.Fatalf("%s: %v", definition, problems)
		}
		got := findMistakes(cib.Empty(), root, cache)
		if len(got) != min(len(want), 1) || cib.HasErrors(got) || want != "" && !strings.Contains(got[0].String(), want) {
			t.Errorf("%s: got %v, want %q", definition, got, want)
		}
		if got := findMistakes(root, root, cache); len(got) > 0 {
			t.Errorf("%s: the unchanged resource got %v", definition, got)
		}
	}
}
