package inspect

import (
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"mainstay/internal/pure/exposure"
	"mainstay/ops"
)

// listenOnWildcard opens a socket without an address, which only the loopback interface reaches.
func listenOnWildcard(t *testing.T) uint16 {
	t.Helper()
	fd, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { unix.Close(fd) })
	if err := unix.BindToDevice(fd, "lo"); err != nil {
		t.Fatal(err)
	}
	if err := unix.Listen(fd, 1); err != nil {
		t.Fatal(err)
	}
	at, err := unix.Getsockname(fd)
	if err != nil {
		t.Fatal(err)
	}
	return uint16(at.(*unix.SockaddrInet4).Port)
}

func TestExposure(t *testing.T) {
	port, file := listenOnWildcard(t), filepath.Join(t.TempDir(), "policy")
	if got := checkExposure(file); got != nil {
		t.Errorf("without a cloud: %v", got)
	}
	find := func(text, name string) (found ops.ResourceProblem) {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		for _, p := range checkExposure(file) {
			if p.Name == name {
				found = p
			}
		}
		return found
	}
	self := exposure.Identify("", string(readStart("/proc/self/comm", 64)))
	expect := func(address string) ops.ResourceProblem {
		rule := exposure.Rule{Owner: self, Address: netip.MustParseAddr(address), First: port, Last: port}
		return find(exposure.Policy{Rules: []exposure.Rule{rule}}.Encode(),
			netip.AddrPortFrom(netip.IPv4Unspecified(), port).String())
	}
	if p := expect("10.0.0.11"); !strings.Contains(p.Detail, "all addresses") || !strings.Contains(p.Fix, "10.0.0.11") {
		t.Errorf("on the wrong address: %+v", p)
	}
	if p := expect("0.0.0.0"); p.Name != "" {
		t.Errorf("on the expected address: %+v", p)
	}
	if p := find("{", "unchecked"); !strings.Contains(p.Detail, file) {
		t.Errorf("with a damaged file: %+v", p)
	}
}
