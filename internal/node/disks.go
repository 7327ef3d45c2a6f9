package node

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
	"mainstay/internal/compat/sbdtools"
	"mainstay/internal/host"
	"mainstay/sbd"
)

// sbdPid is the file of the process that watches sbd's disks, the one of Debian's sbd too.
const sbdPid = "/run/sbd.pid"

// diskWatch is the process that watches sbd's disks. It is not part of this daemon: a
// node whose daemon died is fenced all the same.
type diskWatch struct {
	time     time.Duration // that it takes to fence a node by them; 0: there are none
	timeouts sbd.Timeouts  // on the disks
	start    func() error
	log      *slog.Logger

	configured bool      // the settings name disks
	watchdog   bool      // and a watchdog
	seen       time.Time // when the watcher last ran
	reported   engine.SBDState
}

// foreignWatch observes a watcher that this process does not start, if there is one.
func foreignWatch(log *slog.Logger) *diskWatch {
	w := &diskWatch{log: log}
	if s, err := disks.Load(os.Getenv, disks.Files()); err == nil && len(s.Devices) > 0 { // otherwise state asks the process
		w.configured, w.watchdog = true, s.Watchdog != sbd.NoWatchdog
	}
	w.reported = w.state(sbdtools.Running(sbdPid))
	return w
}

// state is what the cluster has to know about the watcher with a process ID; 0 if none runs.
func (w *diskWatch) state(pid int) engine.SBDState {
	if pid != 0 {
		w.seen = time.Now()
		return engine.SBDState{Unwatched: !w.configured && !sbdtools.HasDisks(pid), LostDisks: sbdtools.LostDisks(sbdPid, pid)}
	}
	// A watcher that was killed leaves its PID file and an armed watchdog, which resets the node.
	if _, err := os.Stat(sbdPid); err == nil && w.watchdog && time.Since(w.seen) < cmp.Or(w.time, time.Minute) {
		return w.reported
	}
	return engine.SBDState{Unwatched: true}
}

// sbdWatchdog is the watchdog of a machine that had sbd without disks, "" for the usual one.
func sbdWatchdog(getenv func(string) string, files []string) string {
	s, err := disks.Load(getenv, files)
	switch {
	case err != nil: // watchDisks tells of it
		return ""
	case s.Watchdog == sbd.NoWatchdog:
		return "off"
	}
	return s.Watchdog
}

// diskPatience bounds the look at the timeouts on a disk.
const diskPatience = 10 * time.Second

// watchDisks starts the watch where sbd's settings name disks, unless one runs already. As
// with sbd, a node that cannot be fenced does not join.
func watchDisks(ctx context.Context, cfg Config, node string) (*diskWatch, error) {
	s, err := disks.Load(os.Getenv, disks.Files())
	if err != nil || len(s.Devices) == 0 {
		return foreignWatch(cfg.Log), err
	}
	w := &diskWatch{log: cfg.Log, configured: true, watchdog: s.Watchdog != sbd.NoWatchdog,
		start: func() error { return startWatch(ctx, cfg, node, s, sbdtools.ResumeVariable+"=1") }}
	if err := startWatch(ctx, cfg, node, s); err != nil {
		return nil, err
	}
	t, err := disks.Common(s.Devices, diskPatience)
	if err != nil {
		return nil, fmt.Errorf("sbd's disks: %w", err)
	}
	w.timeouts, w.time, w.seen = t, sbd.FenceTime(t.Msgwait), time.Now()
	return w, nil
}

// startWatch returns when the disks are watched.
func startWatch(ctx context.Context, cfg Config, node string, s sbd.Settings, env ...string) error {
	if sbdtools.Running(sbdPid) != 0 {
		return nil
	}
	program, err := os.Executable()
	if err != nil {
		return err
	}
	cfg.Log.Info("this node joins when sbd's disks are watched; until they are there it waits", "event", "disk", "disks", s.Devices)
	c := exec.CommandContext(ctx, program)
	c.Env = append(os.Environ(), env...)
	c.Cancel = func() error { return c.Process.Signal(syscall.SIGTERM) } // it ends the watch that has not begun
	// The socket is an option, not a variable: that marks agents, which end with the daemon.
	c.Args = append([]string{"sbd", "-n", node, "-p", sbdPid, "--socket", cfg.Socket}, strings.Fields(s.Options)...)
	c.Args = append(c.Args, "watch")
	if out, err := c.CombinedOutput(); err != nil {
		return fmt.Errorf("this node cannot be fenced by sbd's disks, so it does not join: %s", strings.TrimSpace(string(out)))
	}
	cfg.Log.Info("sbd's disks are watched", "event", "disk", "disks", s.Devices)
	return nil
}

// keepDisks looks after sbd's disks and DRBD's, until ctx ends.
func (c *Cluster) keepDisks(ctx context.Context, w *diskWatch, h host.Host) {
	go w.keep(ctx, func(s engine.SBDState) { h.Inject(s) })
	go c.reportDiskIDs(ctx, h)
	go c.keepDRBD(ctx, drbdTools{"/"}, c.config.Log)
}

// watchChecked is how often the watch is looked for.
const watchChecked = time.Second

// keep starts the watch again when it died, and reports changes of its state, until ctx ends.
func (w *diskWatch) keep(ctx context.Context, report func(engine.SBDState)) {
	every := watchChecked
	if !w.configured { // most nodes never have a watcher
		every *= 10
	}
	tick := time.NewTicker(every)
	defer tick.Stop()
	said := ""
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		pid := sbdtools.Running(sbdPid)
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
			w.log.Error("nobody watches sbd's disks", "event", "disk", "error", err)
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

// leave ends the watch of a node that left nothing to be taken over.
func (w *diskWatch) leave(clean bool) {
	pid := sbdtools.Running(sbdPid)
	if w.start == nil || !clean || pid == 0 || !ours(pid) {
		return
	}
	if err := unix.Kill(pid, syscall.SIGTERM); err != nil {
		w.log.Warn("the watch of sbd's disks cannot be ended", "event", "disk", "pid", pid, "error", err)
	}
}
