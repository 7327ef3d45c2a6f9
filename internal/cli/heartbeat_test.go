package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mainstay/conf"
	"mainstay/heartbeat"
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

// TestImportedIpfail runs the scheduler on an imported pair, through a series of ping results.
func TestImportedIpfail(t *testing.T) {
	for _, pings := range []struct{ line, id, attribute string }{{"ping 192.0.2.254", "ping", "pingd"}, {"ping_group g 192.0.2.253 192.0.2.254", "ping-g", "pingd-group1"}} {
		for _, resources := range []string{"192.0.2.80", "192.0.2.80 192.0.2.81 192.0.2.82 Xinetd::a", "drbddisk::r0 192.0.2.80", "drbddisk::r0"} {
			for failback, last := range map[string]string{"on": "n1", "off": "n2"} {
				tool := importedPair(t, "node n1 n2\nrespawn hacluster /usr/lib/heartbeat/ipfail\nauto_failback "+failback+"\n"+pings.line, "n1 "+resources)
				reached := strings.TrimSpace(tool("crm_resource", "-r", pings.id, "-g", "multiplier"))
				owner := []string{"crm_resource", "-Q", "-W", "-r", "ip-192.0.2.80"}
				if !strings.Contains(resources, "192") {
					owner = []string{"crm_resource", "-W", "-r", "drbd-r0-both"}
				}
				for _, step := range [][3]string{{reached, reached, "n1"}, {"0", "0", "n1"}, {"0", reached, "n2"}, {reached, reached, last}} {
					for i, node := range []string{"n1", "n2"} {
						tool("crm_attribute", "-t", "status", "-N", node, "-n", pings.attribute, "-v", step[i])
						tool("crm_attribute", "-t", "status", "-N", node, "-n", "master-drbd-r0", "-v", "10000")
					}
					tool("crm_simulate", "-S")
					if got := strings.TrimSpace(tool(owner...)); got != step[2] && !strings.Contains(got, step[2]+" Promoted") && !strings.Contains(got, step[2]+" Master") {
						t.Errorf("%s, %s, auto_failback %s, scores %v: %s", pings.line, resources, failback, step, got)
					}
				}
			}
		}
	}
}

// importedPair loads Heartbeat's files into a CIB file with two online nodes, and returns a
// function that runs Pacemaker's tools on it.
func importedPair(t *testing.T, main, resources string) func(args ...string) string {
	s, err := heartbeat.Read(heartbeat.Files{Main: main, Resources: resources})
	if err != nil {
		t.Fatal(err)
	}
	file := written(t, "cib.xml", "node 1: n1\nnode 2: n2\n"+s.Resources(heartbeat.Host{}))
	tool := func(args ...string) string {
		t.Helper()
		var out strings.Builder
		env := argumentsEnv(t, &out)
		env.Socket, env.Getenv = "", func(name string) string { return map[string]string{"CIB_file": file}[name] }
		if args[0] == "crm_simulate" {
			args = append(args, "-x", file, "-O", file)
		}
		if code := Run(t.Context(), env, args); code != face.OK {
			t.Fatalf("%v: exit code %d: %s", args, code, &out)
		}
		return out.String()
	}
	tool("crm_simulate", "--node-up", "n1", "--node-up", "n2", "--quorum", "true")
	return tool
}
