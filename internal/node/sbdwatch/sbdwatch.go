// Package sbdwatch starts and supervises the process that watches the SBD disks, and reports its
// state and the identity of the disks.
package sbdwatch

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/engine"
	disks "mainstay/internal/adapter/sbd"
	"mainstay/internal/node/platform"
	"mainstay/sbd"
)

// sbdPid is the file of the process that watches sbd's disks, the one of Debian's sbd too.
const sbdPid = "/run/sbd.pid"

// Watcher represents the process that watches the SBD disks. That process is separate from the
// daemon, so that a node whose daemon has died can still be fenced.
type Watcher struct {
	time     time.Duration // that it takes to fence a node by them; 0: there are none
	timeouts sbd.Timeouts  // on the disks
	start    func() error
	log      *slog.Logger
	runtime  platform.Runtime
	host     Host

	configured bool      // the settings name disks
	watchdog   bool      // and a watchdog
	seen       time.Time // when the watcher last ran
	reported   engine.SBDState
}

// New returns the Watcher of a node with disks, whose process is running. restart starts that again.
func New(r platform.Runtime, h Host, log *slog.Logger, watchdog bool, t sbd.Timeouts, restart func() error) *Watcher {
	return &Watcher{runtime: r, host: h, log: log, configured: true, watchdog: watchdog, start: restart,
		timeouts: t, time: sbd.FenceTime(t.Msgwait), seen: r.Now()}
}

// Observe observes a watcher that this process does not start, if there is one.
func Observe(log *slog.Logger) *Watcher {
	w := &Watcher{log: log, runtime: platform.Real{}, host: localHost{}}
	if s, err := disks.LoadSettings(os.Getenv, disks.Files()); err == nil && len(s.Devices) > 0 { // otherwise state asks the process
		w.configured, w.watchdog = true, s.Watchdog != sbd.NoWatchdog
	}
	w.reported = w.state(disks.Running(sbdPid))
	return w
}

// FenceTime returns how long fencing through the disks takes, 0 if this node has none.
func (w *Watcher) FenceTime() time.Duration { return w.time }

// Timeouts returns the timeouts stored on the disks, zero if this node has none.
func (w *Watcher) Timeouts() sbd.Timeouts { return w.timeouts }

// InitialState returns the state to assume until Supervise reports one. Call it before Supervise.
func (w *Watcher) InitialState() engine.SBDState { return w.reported }

// state is what the cluster has to know about the watcher with a process ID; 0 if none runs.
func (w *Watcher) state(pid int) engine.SBDState {
	if pid != 0 {
		w.seen = w.runtime.Now()
		return engine.SBDState{Unwatched: !w.configured && !w.host.HasDisks(pid), LostDisks: w.host.LostDisks(pid)}
	}
	// A watcher that was killed leaves its PID file and an armed watchdog, which resets the node.
	if w.host.HasPIDFile() && w.watchdog && w.runtime.Now().Sub(w.seen) < cmp.Or(w.time, time.Minute) {
		return w.reported
	}
	return engine.SBDState{Unwatched: true}
}

// FindWatchdog returns the watchdog device in the SBD settings: "off" if they disable it, and ""
// for the default.
func FindWatchdog(getenv func(string) string, files []string) string {
	s, err := disks.LoadSettings(getenv, files)
	switch {
	case err != nil: // the daemon has reported it
		return ""
	case s.Watchdog == sbd.NoWatchdog:
		return "off"
	}
	return s.Watchdog
}

// diskPatience bounds the look at the timeouts on a disk.
const diskPatience = 10 * time.Second

// Start starts the watcher if the SBD settings name disks and none is running. As with sbd, a node
// that cannot be fenced must not join: the caller treats an error as fatal.
func Start(ctx context.Context, log *slog.Logger, s sbd.Settings, socket, node string) (*Watcher, error) {
	if len(s.Devices) == 0 {
		return Observe(log), nil
	}
	if err := startWatch(ctx, log, socket, node, s); err != nil {
		return nil, err
	}
	t, err := disks.Common(s.Devices, diskPatience)
	if err != nil {
		return nil, fmt.Errorf("cannot read the timeouts from the SBD disks: %w", err)
	}
	restart := func() error { return startWatch(ctx, log, socket, node, s, disks.ResumeVariable+"=1") }
	return New(platform.Real{}, localHost{}, log, s.Watchdog != sbd.NoWatchdog, t, restart), nil
}

// startWatch returns when the disks are watched.
func startWatch(ctx context.Context, log *slog.Logger, socket, node string, s sbd.Settings, env ...string) error {
	if disks.Running(sbdPid) != 0 {
		return nil
	}
	program, err := os.Executable()
	if err != nil {
		return err
	}
	log.Info("waiting for the SBD disks before joining the cluster", "event", "disk", "disks", s.Devices)
	c := exec.CommandContext(ctx, program)
	c.Env = append(append(os.Environ(), "SBD_DELAY_START=no"), env...)   // see Delay
	c.Cancel = func() error { return c.Process.Signal(syscall.SIGTERM) } // it ends the watch that has not begun
	// The socket is an option, not a variable: that marks agents, which end with the daemon.
	c.Args = append([]string{"sbd", "-n", node, "-p", sbdPid, "--socket", socket}, strings.Fields(s.Options)...)
	c.Args = append(c.Args, "watch")
	if out, err := c.CombinedOutput(); err != nil {
		return fmt.Errorf("cannot join the cluster: the SBD watcher did not start, so this node could not be fenced: %s", strings.TrimSpace(string(out)))
	}
	log.Info("SBD watcher started", "event", "disk", "disks", s.Devices)
	return nil
}

// watchChecked is how often the watch is looked for.
const watchChecked = time.Second

// Supervise restarts the watcher if it dies, and reports changes of its state, until ctx ends.
func (w *Watcher) Supervise(ctx context.Context, report func(engine.SBDState)) {
	every := watchChecked
	if !w.configured { // most nodes never have a watcher
		every *= 10
	}
	said := ""
	for platform.Sleep(ctx, w.runtime, every, nil) {
		pid := w.host.FindProcess()
		if s := w.state(pid); s != w.reported {
			w.reported = s
			report(s)
		}
		if pid != 0 || w.start == nil {
			said = ""
			continue
		}
		if err := w.start(); err != nil && err.Error() != said {
			said = err.Error()
			w.log.Error("the SBD watcher is not running and cannot be restarted", "event", "disk", "error", err)
		}
	}
}

// ours tells whether a process runs this program: the watch may be another's, that of the
// sbd package.
func ours(pid int) bool {
	program, err := os.Executable()
	if err != nil {
		return false
	}
	runs, err := os.Readlink(fmt.Sprintf("/proc/%d/exe", pid))
	return err == nil && strings.TrimSuffix(runs, " (deleted)") == program // that of before an upgrade
}

// Stop terminates the watcher if the node left cleanly and the watcher runs this program.
func (w *Watcher) Stop(clean bool) {
	pid := disks.Running(sbdPid)
	if w.start == nil || !clean || pid == 0 || !ours(pid) {
		return
	}
	if err := unix.Kill(pid, syscall.SIGTERM); err != nil {
		w.log.Warn("cannot stop the SBD watcher", "event", "disk", "pid", pid, "error", err)
	}
}
