package linux

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"mainstay/internal/check/need"
)

// An agent that outlived its daemon is ended; a service that it started is not,
// and neither is anything of somebody else.
func TestEndOrphans(t *testing.T) {
	need.Root(t)
	need.Programs(t, "unshare", "mount")
	mark := "MAINSTAY_SOCKET=" + t.TempDir()
	begin := func(env string, attr *syscall.SysProcAttr) *exec.Cmd {
		c := exec.Command("sleep", "100")
		c.Env, c.SysProcAttr = []string{"A=b", env, "C=d"}, attr
		if err := c.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Process.Kill() })
		return c
	}
	agent := begin(mark, &syscall.SysProcAttr{Setpgid: true})
	service := begin(mark, &syscall.SysProcAttr{Setsid: true})
	stranger := begin(mark+"x", &syscall.SysProcAttr{Setpgid: true})
	// An agent of a daemon in a container, for which the same path is another place.
	_, path, _ := strings.Cut(mark, "=")
	contained := exec.Command("unshare", "--mount", "sh", "-c", `mount -t tmpfs none "$0" && echo && exec sleep 100`, filepath.Dir(path))
	contained.Env, contained.SysProcAttr = []string{mark, "PATH=" + os.Getenv("PATH")}, &syscall.SysProcAttr{Setpgid: true}
	out, err := contained.StdoutPipe()
	if err == nil {
		err = contained.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	if _, err := out.Read(make([]byte, 1)); err != nil {
		t.Fatalf("a mount namespace cannot be made: %v", err)
	}
	if n := EndOrphans(mark); n != 1 {
		t.Errorf("%d were ended, want 1", n)
	}
	if err := agent.Wait(); err == nil {
		t.Error("the agent lives")
	}
	for _, c := range []*exec.Cmd{service, stranger, contained} {
		if err := c.Process.Signal(syscall.Signal(0)); err != nil {
			t.Errorf("%v was ended: %v", c.Env, err)
		}
		if err := c.Process.Kill(); err != nil {
			t.Error(err)
		}
		_ = c.Wait()
	}
}
