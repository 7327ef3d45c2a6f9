package migrator

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"mainstay/conf"
	"mainstay/engine"
	"mainstay/internal/adapter/handover"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/api/failure"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/node"
	"mainstay/migration/cutover"
)

const (
	pacemakerCIB = "/var/lib/pacemaker/cib/cib.xml"
	// engineSection is added to the configuration by --keep-corosync, and removed by a rollback.
	engineSection = "\n# Added by \"mainstay migrate run --keep-corosync\".\nsystem {\n\tengine: corosync\n}\n"
	// responseWait is how long a manager that has just started may take to respond.
	responseWait = 30 * time.Second
)

// FindConfig returns the configuration file that the Mainstay daemon reads.
func FindConfig() string {
	if hostfs.Exists(node.DefaultConfig) {
		return node.DefaultConfig
	}
	return node.CorosyncConfig
}

// ReadConfig parses a configuration file. Its problems are left to the checks and to the daemon.
func ReadConfig(path string) (*conf.Config, error) {
	text, err := setup.ReadConfig(path)
	if err != nil {
		return nil, err
	}
	c, _ := engine.ParseConfig(text, path)
	return c, nil
}

func (a *Agent) systemctl(ctx context.Context, args ...string) error {
	_, err := a.Host.Run(ctx, append([]string{"systemctl"}, args...)...)
	return err
}

// stopManager stops whichever manager is running, and then the SBD watcher. Corosync keeps
// running, so that the nodes on which Pacemaker has not stopped yet keep their quorum.
func (a *Agent) stopManager(ctx context.Context) error {
	running, err := a.findSafeToStop(ctx)
	if err != nil {
		return err
	}
	if running == "" && a.hasQueuedJob(ctx, unitOf(cutover.Mainstay)) {
		running = cutover.Mainstay // a start that still waits for another unit would otherwise follow the rollback
	}
	if running != "" {
		if err := a.systemctl(ctx, "stop", unitOf(running)); err != nil {
			return err
		}
	}
	if pid := a.Host.FindPacemaker(); pid != 0 {
		return fmt.Errorf("process %d of Pacemaker is still running", pid)
	}
	return a.stopSBDWatcher(ctx)
}

func (a *Agent) hasQueuedJob(ctx context.Context, unit string) bool {
	jobs, err := a.Host.Run(ctx, "systemctl", "list-jobs", "--no-legend", unit)
	return err == nil && strings.Contains(jobs, unit)
}

// stopSBDWatcher uses SIGTERM, on which both watchers disarm the watchdog. Stopping sbd.service would
// stop Corosync too.
func (a *Agent) stopSBDWatcher(ctx context.Context) error {
	pid, err := a.Host.FindSBD(ctx)
	if err != nil {
		return err
	}
	if pid != 0 {
		if err := syscall.Kill(pid, syscall.SIGTERM); err != nil && !errors.Is(err, syscall.ESRCH) {
			return fmt.Errorf("stop the SBD watcher: %w", err)
		}
	}
	return await(ctx, func() error {
		pid, err := a.Host.FindSBD(ctx)
		if pid != 0 {
			return fmt.Errorf("the SBD watcher (pid %d) is still running", pid)
		}
		return err
	})
}

func unitOf(m cutover.Manager) string {
	if m == cutover.Pacemaker {
		return "pacemaker.service"
	}
	return "mainstay.service"
}

// findSafeToStop returns the manager that is running, if any, unless it is not safe to stop.
func (a *Agent) findSafeToStop(ctx context.Context) (cutover.Manager, error) {
	running, err := a.findRunning(ctx)
	if err == nil && running != "" {
		err = a.checkSafeToStop(ctx, running)
	}
	return running, err
}

// checkSafeToStop fails if stopping the manager would stop resources.
func (a *Agent) checkSafeToStop(ctx context.Context, running cutover.Manager) error {
	managing := false
	err := awaitBriefly(ctx, responseWait, func() error {
		root, err := a.connect(running).query(ctx)
		managing = err == nil && cutover.IsLoaded(root) && !a.isInMaintenance(root)
		return err
	})
	switch {
	case managing:
		return failure.Newf(failure.Failed, "%s is not in maintenance mode, so stopping it would stop the resources", running).
			WithRemedy("enable maintenance mode again")
	case err != nil && a.systemctl(ctx, "is-active", "--quiet", unitOf(running)) == nil: // a daemon that fails to start manages nothing
		return fmt.Errorf("cannot verify that %s is in maintenance mode: %w", running, err)
	}
	return nil
}

// switchNode discards what the target remembers of an earlier time before it switches the units,
// so that not even a reboot can start the target with an outdated configuration.
func (a *Agent) switchNode(ctx context.Context, j *cutover.Journal) error {
	running, err := a.findRunning(ctx)
	if err != nil {
		return err
	}
	if running != "" {
		return fmt.Errorf("%s has been started again", running)
	}
	if j.Target == cutover.Pacemaker {
		err = resetPacemaker(j)
	} else {
		err = resetMainstay(ctx, j)
	}
	if err != nil {
		return fmt.Errorf("set the former state of %s aside: %w", j.Target, err)
	}
	return a.switchUnits(ctx, j)
}

func (a *Agent) switchUnits(ctx context.Context, j *cutover.Journal) error {
	if err := keepNodeIDs(ctx, j); err != nil {
		return fmt.Errorf("add the node IDs to %s: %w", node.CorosyncConfig, err)
	}
	if j.Target == cutover.Pacemaker {
		if err := a.Host.ToPacemaker(ctx, true); err != nil {
			return err
		}
		return editConfig(func(text []byte) []byte { return bytes.Replace(text, []byte(engineSection), nil, 1) })
	}
	c, err := ReadConfig(FindConfig())
	switch {
	case err != nil:
		return err
	case engine.OnCorosync(c):
	case j.KeepCorosync:
		err = editConfig(func(text []byte) []byte { return append(text, engineSection...) })
	case hostfs.FindProcess("", "corosync") != 0:
		err = a.systemctl(ctx, "stop", "corosync.service")
	}
	if err != nil {
		return err
	}
	return a.Host.ToMainstay(ctx, handover.Options{KeepCorosync: j.KeepCorosync || engine.OnCorosync(c), Tools: a.Tools})
}

func editConfig(edit func([]byte) []byte) error { return editFile(FindConfig(), edit) }

func editFile(name string, edit func([]byte) []byte) error {
	path, err := filepath.EvalSymlinks(name)
	if err != nil {
		return err
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	edited := edit(text)
	if bytes.Equal(edited, text) {
		return nil
	}
	return errors.Join(hostfs.WriteFile(path, edited, 0o644), hostfs.SyncDir(filepath.Dir(path)))
}

// asideDir returns the directory for the former state of the target.
func asideDir(j *cutover.Journal) (string, error) {
	dir := fmt.Sprintf("%s/%s-%d", handover.Dir, unitOf(j.Target), j.Generation)
	return dir, os.MkdirAll(dir, 0o700)
}

// resetPacemaker replaces cib.xml with a blank one, which the user of the directory must own.
func resetPacemaker(j *cutover.Journal) error {
	aside, err := asideDir(j)
	if err != nil {
		return err
	}
	if old, err := os.ReadFile(pacemakerCIB); err == nil && !hostfs.Exists(aside+"/cib.xml") {
		if err := hostfs.WriteFile(aside+"/cib.xml", old, 0o600); err != nil {
			return err
		}
	}
	var dir syscall.Stat_t
	if err := syscall.Stat(filepath.Dir(pacemakerCIB), &dir); err != nil {
		return fmt.Errorf("%s: %w", filepath.Dir(pacemakerCIB), err)
	}
	if err := os.RemoveAll(pacemakerCIB + ".sig"); err != nil {
		return err
	}
	if err := hostfs.WriteFile(pacemakerCIB, []byte(j.BlankCIB().String()), 0o600); err != nil {
		return err
	}
	return errors.Join(os.Chown(pacemakerCIB, int(dir.Uid), int(dir.Gid)), hostfs.SyncDir(filepath.Dir(pacemakerCIB)))
}

// resetMainstay empties the state directory, which may be a mount point, and makes the next
// daemon start as it would after a boot.
func resetMainstay(ctx context.Context, j *cutover.Journal) error {
	entries, err := os.ReadDir(node.DefaultStateDir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	aside, err := asideDir(j)
	if err != nil {
		return err
	}
	for _, e := range entries {
		from := filepath.Join(node.DefaultStateDir, e.Name())
		if _, err := handover.RunCommand(ctx, "mv", "--backup=numbered", "--no-target-directory", from, filepath.Join(aside, e.Name())); err != nil {
			return err
		}
	}
	return errors.Join(os.RemoveAll(node.DefaultRunDir+"/booted"), os.RemoveAll(node.DefaultRunDir+"/running"), hostfs.SyncDir(node.DefaultStateDir))
}

// startManager also completes a switch, because a command that is cancelled skips that step.
func (a *Agent) startManager(ctx context.Context, j *cutover.Journal) error {
	state, err := a.Host.State()
	if err != nil {
		return err
	}
	if state == handover.Partial || j.Snapshot != nil && (state == handover.Switched) != (j.Target == cutover.Mainstay) {
		if err := a.switchUnits(ctx, j); err != nil {
			return err
		}
	}
	units := []string{"start", unitOf(j.Target)}
	if c, err := ReadConfig(node.CorosyncConfig); err == nil && c.Quorum.Device != nil && j.Target == cutover.Pacemaker {
		units = append(units, "corosync-qdevice.service")
	}
	if err := a.systemctl(ctx, units...); err != nil {
		return err
	}
	return await(ctx, func() error {
		_, err := a.connect(j.Target).query(ctx)
		return err
	})
}
