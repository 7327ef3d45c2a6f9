package whole

import (
	"net"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
)

func TestRelay(t *testing.T) {
	for _, c := range []struct {
		args           []string
		signal         bool
		stdout, stderr string
		code           int
	}{
		{[]string{"sh", "-c", "cat; echo err >&2; exit 3"}, false, "in", "err\n", 3},
		{[]string{"sleep", "infinity"}, true, "", "", 128 + int(syscall.SIGTERM)},
		{[]string{"/nowhere"}, false, "", "fork/exec /nowhere: no such file or directory\n", 127},
	} {
		near, far := net.Pipe()
		go carryOut(far)
		signals := make(chan os.Signal, 1)
		if c.signal {
			signals <- syscall.SIGTERM
		}
		close(signals)
		var stdout, stderr strings.Builder
		code, err := relay(near, c.args, strings.NewReader("in"), &stdout, &stderr, signals)
		near.Close()
		if err != nil || code != c.code || stdout.String() != c.stdout || stderr.String() != c.stderr {
			t.Errorf("%q: exit %d, %q, %q, %v", c.args, code, &stdout, &stderr, err)
		}
	}
}

func TestLoadOrder(t *testing.T) {
	got := loadOrder("insmod /virtio.ko \ninsmod /virtio_blk.ko \nbuiltin ext4\ninsmod /virtio.ko \ninsmod /drbd.ko minor_count=8\n")
	if want := []string{"/virtio.ko", "/virtio_blk.ko", "/drbd.ko"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestClockOption(t *testing.T) {
	if got := clockOption([]byte("cpu MHz\t\t: 800.000\nbogomips\t: 5200.04\n")); got != "tsc=reliable tsc_early_khz=2600000" {
		t.Error(got)
	}
}
