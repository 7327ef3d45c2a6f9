package cli

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mainstay/blueprint"
	"mainstay/internal/face"
)

// cloudRoot is a folder with a description and some files of a node.
func cloudRoot(t *testing.T) (root, file string) {
	t.Helper()
	root = t.TempDir()
	file = filepath.Join(root, "cloud.conf")
	for name, text := range map[string]string{
		file:                                 blueprint.Example + "services: keystone glance\n",
		root + "/etc/glance/glance-api.conf": "[DEFAULT]\r\n# mine\r\ndebug = true\r\nrabbit_host = old\r\n[database]\r\nconnection = mysql+pymysql://glance:hunter2@old/glance\r\n",
		root + "/etc/haproxy/haproxy.cfg":    "global\n maxconn 77\n",
	} {
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return root, file
}

func TestOpenStackApply(t *testing.T) {
	root, file := cloudRoot(t)
	run := func(verb, node string) string {
		t.Helper()
		said, code := runAt(t, "", "mainstay", "openstack", verb, file, "--root", root, "--node", node)
		if code != face.OK {
			t.Fatalf("%s: exit %d\n%s", verb, code, said)
		}
		return said
	}
	first := run("plan", "node2")
	for _, want := range []string{"-[database] connection = mysql+pymysql://glance:********@old/glance", "+[DEFAULT] bind_host = 10.0.0.12", "files on node node2 would change",
		"glance-api.conf:4: error: rabbit_host"} {
		if !strings.Contains(first, want) {
			t.Errorf("the plan lacks %q:\n%s", want, first)
		}
	}
	if strings.Contains(first, "hunter2") {
		t.Error("the plan shows a password")
	}
	if _, err := os.Stat(root + "/etc/keystone"); err == nil {
		t.Error("the plan made files")
	}
	run("apply", "node2")
	glance, err := os.ReadFile(root + "/etc/glance/glance-api.conf")
	if err != nil || !strings.HasPrefix(string(glance), "[DEFAULT]\r\n# mine\r\ndebug = true\r\n") || strings.Count(string(glance), "\n") != strings.Count(string(glance), "\r\n") {
		t.Errorf("%v\n%q", err, glance)
	}
	if info, err := os.Stat(root + "/etc/glance/glance-api.conf"); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("%v, %v", info, err)
	}
	before := everyFile(t, root)
	if said := run("apply", "node2"); strings.Contains(said, "wrote") {
		t.Errorf("the second run wrote:\n%s", said)
	}
	if said := run("plan", "node2"); !strings.Contains(said, "already matches") {
		t.Errorf("the plan after it:\n%s", said)
	}
	if after := everyFile(t, root); after != before {
		t.Errorf("before\n%s\nafter\n%s", before, after)
	}
	if _, password, ok := strings.Cut(string(glance), "password = "); ok {
		password, _, _ = strings.Cut(password, "\r\n")
		if strings.Contains(run("plan", "node1"), password) {
			t.Error("a plan shows the new password")
		}
	} else {
		t.Errorf("there is no password in\n%s", glance)
	}
}

func everyFile(t *testing.T, root string) string {
	var b strings.Builder
	err := filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := os.ReadFile(name)
		b.WriteString(name + "\n" + string(text))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestOpenStackComplains(t *testing.T) {
	root, file := cloudRoot(t)
	for want, args := range map[string][]string{
		"\"node9\" is not in the cloud description, which lists node1, node2, node3": {"plan", file, "--root", root, "--node", "node9"},
		"no such file or directory":                                   {"apply", file + "x", "--root", root},
		"no OpenStack, HAProxy or MariaDB configuration files found":  {"check", "--root", t.TempDir()},
		"glance-api.conf:4: error: rabbit_host: this obsolete option": {"check", "--root", root},
	} {
		if said, code := runAt(t, "", append([]string{"mainstay", "openstack"}, args...)...); code == face.OK || !strings.Contains(said, want) {
			t.Errorf("%v: exit %d, nothing says %q in\n%s", args, code, want, said)
		}
	}
}
