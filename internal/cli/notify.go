package cli

import (
	"context"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
	"golang.org/x/sys/unix"

	"mainstay/internal/api/client"
	"mainstay/internal/face"
)

// underSystemd tells whether systemd started this process as a unit.
func underSystemd() bool { return os.Getenv("INVOCATION_ID") != "" && os.Getppid() == 1 }

// tellSystemd tells systemd, if it wants to know, what has become of its unit.
func tellSystemd(log *slog.Logger, state string) {
	if _, err := daemon.SdNotify(false, state); err != nil {
		log.Warn("systemd cannot be told the state of the daemon", "state", state, "error", err)
	}
}

// readyStep is how often a daemon that starts looks whether its API answers.
const readyStep = 10 * time.Millisecond

// tellReady tells systemd that the daemon runs once its API answers, and not that of
// another daemon that has the socket.
func tellReady(ctx context.Context, log *slog.Logger, socket string) {
	if os.Getenv("NOTIFY_SOCKET") == "" {
		return
	}
	tick := time.NewTicker(readyStep)
	defer tick.Stop()
	for listener(socket) != os.Getpid() {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
	// An error is an answer, too.
	_, _ = client.New(socket, Name).Status(ctx)
	tellSystemd(log, daemon.SdNotifyReady)
}

// listener is the process that answers at a socket, 0 if none does.
func listener(socket string) int {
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

// cannotRun says why a daemon ends that began then: in the log, and for as long as it is
// held back, which keeps systemd from starting it ten times a second, to "systemctl status".
func cannotRun(ctx context.Context, log *slog.Logger, began time.Time, why error) error {
	log.Error("the node daemon cannot run", "error", why)
	if underSystemd() {
		tellSystemd(log, "STATUS="+strings.ReplaceAll(why.Error(), "\n", "; "))
		select {
		case <-ctx.Done():
		case <-time.After(failurePace - time.Since(began)):
		}
	}
	return face.Failf(face.Error, "%v", why)
}

// renewUnit replaces the unit of an earlier release under which this daemon runs.
func renewUnit(ctx context.Context, log *slog.Logger) {
	program, err := executable()
	if err != nil || !underSystemd() || !exists(nodeUnit.file()) || nodeUnit.packaged() {
		return
	}
	wrote, err := nodeUnit.place(program)
	if err == nil && wrote {
		err = exec.CommandContext(ctx, "systemctl", "daemon-reload").Run()
		log.Info("the unit of an earlier release is replaced", "file", nodeUnit.file())
	}
	if err != nil {
		log.Warn("the unit of an earlier release cannot be replaced; this node may be fenced when it is shut down", "file", nodeUnit.file(), "error", err)
	}
}
