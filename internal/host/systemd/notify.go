package systemd

import (
	"log/slog"
	"os"

	"github.com/coreos/go-systemd/v22/daemon"
)

// IsSupervisor reports whether systemd started this process as a unit.
func IsSupervisor() bool { return os.Getenv("INVOCATION_ID") != "" && os.Getppid() == 1 }

// Notify sends a state to systemd with sd_notify, if systemd expects one.
func Notify(log *slog.Logger, state string) {
	if _, err := daemon.SdNotify(false, state); err != nil {
		log.Warn("cannot notify systemd", "state", state, "error", err)
	}
}
