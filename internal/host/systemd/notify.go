package systemd

import (
	"log/slog"
	"os"
	"time"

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

// ExtendStart keeps systemd's start timeout from expiring until done is called, and shows the
// reason in "systemctl status". The default timeout of 90 s then remains for the rest of the start.
func ExtendStart(log *slog.Logger, status string) (done func()) {
	const extend = "EXTEND_TIMEOUT_USEC=90000000"
	Notify(log, extend+"\nSTATUS="+status)
	stop, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		for {
			select {
			case <-time.After(10 * time.Second):
				Notify(log, extend)
			case <-stop:
				Notify(log, extend+"\nSTATUS=")
				return
			}
		}
	}()
	return func() {
		close(stop)
		<-stopped
	}
}
