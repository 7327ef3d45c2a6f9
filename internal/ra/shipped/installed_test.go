package shipped_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"mainstay/internal/check/need"
	"mainstay/internal/cli"
	"mainstay/internal/face"
	"mainstay/internal/ra/shipped"
)

// install links the agents to a copy of this program that every user may run, and
// returns the directory that stands for /usr/lib/ocf.
func install(t *testing.T) string {
	t.Helper()
	root := t.TempDir()
	if err := os.Chmod(filepath.Dir(root), 0o755); err != nil {
		t.Fatal(err)
	}
	from, err := os.Open("/proc/self/exe")
	if err != nil {
		t.Fatal(err)
	}
	defer from.Close()
	program := filepath.Join(root, "mainstay")
	to, err := os.OpenFile(program, os.O_CREATE|os.O_WRONLY, 0o755)
	if err != nil {
		t.Fatal(err)
	}
	_, err = io.Copy(to, from)
	if err := to.Close(); err != nil {
		t.Fatal(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	if code, said := mainstay(t, root, "install-agents", root+"/resource.d", "--program", program); code != face.OK {
		t.Fatal(said)
	}
	return root
}

// mainstay runs the command line without a cluster.
func mainstay(t *testing.T, root string, args ...string) (face.Code, string) {
	t.Helper()
	var out bytes.Buffer
	env := &face.Env{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Socket: root + "/no.sock", Getenv: func(name string) string {
		if name == "OCF_ROOT" {
			return root
		}
		return ""
	}}
	code := cli.Run(t.Context(), env, append([]string{"mainstay"}, args...))
	return code, out.String()
}

// An agent that is there already stays.
func TestInstallLeavesOthers(t *testing.T) {
	root := t.TempDir()
	theirs := filepath.Join(root, "openstack", "keystone")
	if err := os.MkdirAll(filepath.Dir(theirs), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(theirs, []byte("#!/bin/sh\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if code, said := mainstay(t, root, "install-agents", root, "--program", "/x/mainstay"); code != face.OK || said != "kept existing file "+theirs+"\n" {
			t.Errorf("exit code %d: %s", code, said)
		}
	}
	if text, err := os.ReadFile(theirs); err != nil || string(text) != "#!/bin/sh\n" {
		t.Errorf("%q, %v", text, err)
	}
	if to, err := os.Readlink(filepath.Join(root, "pacemaker", "haproxy")); err != nil || to != "/x/mainstay" {
		t.Errorf("haproxy leads to %q: %v", to, err)
	}
}

// The configurations of the documents name agents and parameters that are there.
func TestDocuments(t *testing.T) {
	root := install(t)
	for _, name := range []string{"fuel", "ha-guide-api", "ha-guide-network", "pcs-services", "compute-nodes"} {
		_, said := mainstay(t, root, "configure", "validate", "--missing-agents", "../../../examples/"+name+".crm")
		for line := range strings.Lines(said) {
			for _, provider := range []string{"openstack", "mirantis", "pacemaker"} {
				if strings.Contains(line, "ocf:"+provider+":") {
					t.Errorf("%s: %s", name, line)
				}
			}
		}
		if !strings.Contains(said, "is valid") {
			t.Errorf("%s: %s", name, said)
		}
	}
}

// The agents do what ocf-tester of resource-agents expects of any.
func TestTester(t *testing.T) {
	if testing.Short() {
		t.Skip("too slow for -short")
	}
	need.Programs(t, "ocf-tester", "xmllint")
	root := install(t)
	server := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(server.Close)
	s := newSite(t) // for its parameters
	run := fmt.Sprintf("binary=%s config=%s user=%s", s.env["OCF_RESKEY_binary"], s.env["OCF_RESKEY_config"], s.env["OCF_RESKEY_user"])
	more := "additional_parameters=" + s.env["OCF_RESKEY_additional_parameters"]
	for _, c := range []struct{ name, params, more string }{
		{"openstack/keystone", run + " os_username=admin os_password=secrete os_tenant_name=admin url=" + server.URL, more},
		{"openstack/cinder-volume", run + " amqp_server_port=" + s.env["OCF_RESKEY_amqp_server_port"], more},
		{"mirantis/quantum-agent-l3", run + " plugin_config=" + s.env["OCF_RESKEY_config"], more},
		{"pacemaker/haproxy", strings.NewReplacer("binary=", "binpath=", "config=", "conffile=").Replace(run), strings.Replace(more, "additional_parameters", "extraconf", 1)},
	} {
		args := []string{"-v", "-n", "tested", "-o", c.more}
		for _, p := range append(strings.Fields(c.params), "pid="+filepath.Join(s.env["HA_RSCTMP"], "tested.pid")) {
			args = append(args, "-o", p)
		}
		program := filepath.Join(root, "resource.d", c.name)
		if _, ok := shipped.Lookup(program); !ok {
			t.Fatalf("no agent %s", c.name)
		}
		out, err := exec.Command("ocf-tester", append(args, program)...).CombinedOutput()
		if err != nil {
			t.Errorf("%s: %v\n%s", c.name, err, out)
		}
	}
}
