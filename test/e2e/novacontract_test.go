//go:build e2e && openstack

package e2e

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"mainstay/internal/check/need"
	"mainstay/internal/ra/nova/novatest"
)

// enterRoot runs real_nova.py in a read-only view of the root file system $1, with $2 as /tmp.
const enterRoot = `mount --make-rprivate /
ip link set lo up
root=$2/root
mkdir "$root"
mount --bind "$1" "$root"
mount -o remount,bind,ro "$root"
mount --bind "$2" "$root/tmp"
mount --rbind /dev "$root/dev"
mount -t proc none "$root/proc"
exec chroot "$root" /usr/bin/python3 -B /tmp/real_nova.py /tmp`

// realNova is the novatest.Backend of testdata/real_nova.py.
type realNova struct{ *http.ServeMux }

// TestNovaContract runs the contract of the simulated Nova against Debian's.
func TestNovaContract(t *testing.T) {
	need.Root(t)
	root, work := cmp.Or(*cloudRoot, "/"), t.TempDir()
	need.Files(t, "nova-api", filepath.Join(root, "usr/lib/python3/dist-packages/nova"))
	need.Files(t, "placement-api", filepath.Join(root, "usr/lib/python3/dist-packages/placement"))
	if err := os.WriteFile(filepath.Join(work, "real_nova.py"), []byte(source(t, "test/e2e/testdata/real_nova.py")), 0o644); err != nil {
		t.Fatal(err)
	}
	var log bytes.Buffer
	server := exec.CommandContext(t.Context(), "sh", "-ec", enterRoot, "sh", root, work)
	server.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNS | syscall.CLONE_NEWNET, Pdeathsig: syscall.SIGKILL}
	server.Stderr = &log
	out, err := server.StdoutPipe()
	if err == nil {
		err = server.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := server.Wait(); t.Failed() {
			t.Logf("Nova: %v\n%s", err, log.Bytes()[max(0, log.Len()-20000):])
		}
	})
	version, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		t.Fatalf("Nova did not start: %v", err)
	}
	t.Logf("Nova %s", strings.TrimSpace(version))

	proxy := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) { r.Out.URL.Scheme, r.Out.URL.Host = "http", "nova" },
		Transport: &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", filepath.Join(work, "nova.sock"))
		}}}
	backend := realNova{http.NewServeMux()}
	backend.Handle("/", novatest.New(0))
	backend.Handle("/compute/", proxy)
	backend.Handle("/control/", proxy)
	novatest.RunContract(t, backend)
}

func (n realNova) post(t *testing.T, path, body string) []byte {
	t.Helper()
	r, w := httptest.NewRequestWithContext(t.Context(), http.MethodPost, path, strings.NewReader(body)), httptest.NewRecorder()
	r.Header = http.Header{"Content-Type": {"application/json"}, "X-Openstack-Nova-Api-Version": {"2.74"}}
	if n.ServeHTTP(w, r); w.Code >= 300 {
		t.Fatalf("POST %s: %d %s", path, w.Code, w.Body)
	}
	return w.Body.Bytes()
}

func (n realNova) StartCompute(t *testing.T, host string) { n.post(t, "/control/start/"+host, "") }
func (n realNova) KillCompute(t *testing.T, host string)  { n.post(t, "/control/kill/"+host, "") }

func (n realNova) CloseEvacuations(t *testing.T, id string) { n.post(t, "/control/close/"+id, "") }

func (n realNova) HasGuest(t *testing.T, host, id string) bool {
	return bytes.Contains(n.post(t, "/control/guests/"+host, ""), []byte(id))
}

func (n realNova) SetFault(t *testing.T, f novatest.Fault, on bool) {
	n.post(t, fmt.Sprintf("/control/%t/%s", on, f), "")
}

func (n realNova) Boot(t *testing.T, host string) string {
	t.Helper()
	var created struct{ Server struct{ ID string } }
	body := n.post(t, "/compute/v2.1/servers", fmt.Sprintf(`{"server": {"name": "till", "host": %q, "flavorRef": "1", "networks": "none",
		"imageRef": "00000000-0000-4000-8000-000000000001"}}`, host))
	if err := json.Unmarshal(body, &created); err != nil {
		t.Fatal(err)
	}
	return created.Server.ID
}
