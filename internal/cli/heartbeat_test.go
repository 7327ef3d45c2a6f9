package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mainstay/conf"
	"mainstay/internal/face"
)

// TestImport takes Heartbeat's files as Windows saves them, and keeps what is there already.
func TestImport(t *testing.T) {
	from, to := t.TempDir(), filepath.Join(t.TempDir(), "new")
	for name, text := range map[string]string{
		"ha.cf":       "\ufeffnode alpha beta\r\nauto_failback off\r\n",
		"haresources": "alpha 192.0.2.9 httpd\r\n",
	} {
		if err := os.WriteFile(filepath.Join(from, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	out, code := atSite(t, "", "import", from, "--to", to)
	if code != face.OK || !strings.Contains(out, "resources do not fail back") {
		t.Fatalf("exit %d:\n%s", code, out)
	}
	text, err := os.ReadFile(filepath.Join(to, "cluster.conf"))
	if err != nil {
		t.Fatal(err)
	}
	if _, problems := conf.Parse(text, "cluster.conf"); len(problems) > 0 {
		t.Errorf("%v in\n%s", problems, text)
	}
	if text, err := os.ReadFile(filepath.Join(to, "resources.crm")); err != nil || !strings.Contains(string(text), "ip=\"192.0.2.9\"") {
		t.Errorf("%v\n%s", err, text)
	}
	if out, code := atSite(t, "", "import", from, "--to", to); code != face.CantCreate {
		t.Errorf("a second time: exit %d:\n%s", code, out)
	}
	if out, code := atSite(t, "", "import", to); code != face.NoInput || !strings.Contains(out, "remedy") {
		t.Errorf("a directory without ha.cf: exit %d:\n%s", code, out)
	}
}

// TestPairOptions refuses what bm_ft refused, with its exit code.
func TestPairOptions(t *testing.T) {
	all := []string{"bm_ft", "master", "--master_ip=192.0.2.1", "--master_name=alpha", "--slave_ip=192.0.2.2", "--slave_name=beta"}
	for want, more := range map[string][]string{
		"--nova_compute or --common_ip is required": nil,
		"unknown flag: --nova":                      {"--nova=x"},
		"requires --common_ip":                      {"--bm_db=nova_bm"},
		"expected on or off":                        {"--auto_failback=maybe", "--common_ip=192.0.2.9"},
		"expected 0.02 to 600":                      {"--dead_time=1000", "--common_ip=192.0.2.9"},
		"not allowed in database settings":          {"--bm_db=a'b", "--common_ip=192.0.2.9"},
		"master and slave must be different":        {"--slave_name=alpha", "--common_ip=192.0.2.9"},
		"--slave_ip is required":                    {"--slave_ip="},
		"the role of this node: \"master":           {"slave"},
	} {
		if out, code := atSite(t, "", append(all[:len(all):len(all)], more...)...); code != face.BadParam || !strings.Contains(out, want) {
			t.Errorf("%v: exit %d, want %q in\n%s", more, code, want, out)
		}
	}
}
