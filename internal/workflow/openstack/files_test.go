package openstack

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/adapter/cloudkeys"
	"mainstay/internal/check/need"
)

func TestHAProxyAcceptsItsConfiguration(t *testing.T) {
	need.Programs(t, "haproxy")
	const public = "public: 203.0.113.5/24 cloud.example.org\n"
	for _, more := range []string{"", public, public + "tls: all", "public: 10.0.0.100/24 cloud.example.org",
		public + "mode: active/passive\ndatabase_disk: /dev/a\nqueue_disk: /dev/b"} {
		cloud, _ := blueprint.Parse([]byte(blueprint.Example+more), "cloud.conf")
		cloud.ApplyDefaults(cloud.NewDefaults())
		dir := t.TempDir()
		certificates, err := cloudkeys.Node{Root: dir, Now: time.Now()}.Certificates(nil, cloudkeys.Settings{Names: cloud.CertificateNames()})
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range cloud.Files(cloud.Nodes[0], blueprint.Secrets{Certificates: certificates}, blueprint.Machine{}) {
			text := strings.ReplaceAll(f.Text(""), "/etc/haproxy/", dir+"/")
			if err := os.WriteFile(filepath.Join(dir, filepath.Base(f.Path)), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if out, err := exec.Command("haproxy", "-c", "-f", dir+"/haproxy.cfg").CombinedOutput(); err != nil || strings.Contains(string(out), "WARNING") {
			t.Errorf("%q: %v\n%s", more, err, out)
		}
	}
}

// Services read their launchers as their own users, also if apply ran with a strict umask.
func TestDirectoriesIgnoreTheUmask(t *testing.T) {
	root := t.TempDir()
	defer syscall.Umask(syscall.Umask(0o077))
	f := cloudFile{File: blueprint.File{Owner: "root:root", Mode: 0o644}, path: root + "/lib/mainstay/filter.py"}
	if err := f.write(root); err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string]os.FileMode{root + "/lib": 0o755, root + "/lib/mainstay": 0o755, f.path: 0o644} {
		if info, err := os.Stat(path); err != nil {
			t.Error(err)
		} else if got := info.Mode().Perm(); got != want {
			t.Errorf("%s has mode %o, want %o", path, got, want)
		}
	}
}
