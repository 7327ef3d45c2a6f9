package process

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"strings"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
	"golang.org/x/sys/unix"

	"mainstay/internal/api/client"
	"mainstay/internal/api/failure"
	"mainstay/internal/host"
	"mainstay/internal/host/fips"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/host/systemd"
)

// readyStep is how often a daemon that starts looks whether its API answers.
const readyStep = 10 * time.Millisecond

// NotifyReady reports readiness to systemd once this process, and no other daemon, answers at
// the API socket.
func NotifyReady(ctx context.Context, log *slog.Logger, socket string) {
	if os.Getenv("NOTIFY_SOCKET") == "" {
		return
	}
	tick := time.NewTicker(readyStep)
	defer tick.Stop()
	for SocketOwner(socket) != os.Getpid() {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
	// An error is an answer, too.
	_, _ = client.New(socket, host.Program).Status(ctx)
	systemd.Notify(log, daemon.SdNotifyReady)
}

// SocketOwner returns the PID of the process that listens at a Unix socket, or 0.
func SocketOwner(socket string) int {
	c, err := net.Dial("unix", socket)
	if err != nil {
		return 0
	}
	defer c.Close()
	raw, err := c.(*net.UnixConn).SyscallConn()
	if err != nil {
		return 0
	}
	pid := 0
	if err := raw.Control(func(fd uintptr) {
		if cred, err := unix.GetsockoptUcred(int(fd), unix.SOL_SOCKET, unix.SO_PEERCRED); err == nil {
			pid = int(cred.Pid)
		}
	}); err != nil {
		return 0
	}
	return pid
}

// failurePace is how long a daemon lives at least that cannot run. systemd starts it
// again at once, however often, because one that was killed has to be back at once.
const failurePace = 2 * time.Second

// FailStart logs why a daemon cannot run and returns the error to exit with. Under systemd it
// first shows the reason in "systemctl status" and pauses, which limits the restart rate. If no
// restart can help, the error has the exit code after which the unit stays down.
func FailStart(ctx context.Context, log *slog.Logger, began time.Time, why error) error {
	log.Error("the node daemon cannot run", "error", why)
	if systemd.IsSupervisor() {
		systemd.Notify(log, "STATUS="+strings.ReplaceAll(why.Error(), "\n", "; "))
		select {
		case <-ctx.Done():
		case <-time.After(failurePace - time.Since(began)):
		}
	}
	if errors.Is(why, fips.ErrForbidden) || failure.KindOf(why) == failure.NotConfigured {
		return failure.Wrap(failure.Unavailable, why)
	}
	return failure.Newf(failure.Failed, "%v", why)
}

// LockNode makes this process the only cluster manager of its node. It must be called before the
// process touches the node's agents, jobs or files.
func LockNode(state, socket string) (release func(), err error) {
	if pid := SocketOwner(socket); pid != 0 {
		return nil, fmt.Errorf("another node daemon (pid %d) is listening on %s; check \"systemctl status mainstay\", or stop it first", pid, socket)
	}
	if err := CheckNoPacemaker(); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(state, 0o750); err != nil {
		return nil, err
	}
	dir, err := os.Open(state)
	if err != nil {
		return nil, err
	}
	if err := unix.Flock(int(dir.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		dir.Close()
		return nil, fmt.Errorf("another node daemon is using %s (%w); stop it first, or run this one with its own --state, --run-dir and --socket", state, err)
	}
	return func() { dir.Close() }, nil
}

// CheckNoPacemaker fails if Pacemaker is running on this node.
func CheckNoPacemaker() error {
	if pid := hostfs.FindProcess("", hostfs.PacemakerDaemons()...); pid != 0 {
		return failure.Newf(failure.Failed, "this node is running Pacemaker (pid %d), and two cluster managers must not control the same resources", pid).
			WithRemedy("run \"systemctl stop mainstay\", and replace Pacemaker with \"mainstay migrate run\"")
	}
	return nil
}
