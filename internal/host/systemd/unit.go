// Package systemd installs the program's systemd units and reports a daemon's state to
// systemd.
package systemd

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"os/exec"

	"mainstay/internal/host/hostfs"
	"mainstay/packaging"
)

// Upgrade replaces the unit under which this daemon runs, if an earlier release wrote it.
func (u Unit) Upgrade(ctx context.Context, log *slog.Logger) {
	program, err := os.Executable()
	if err != nil || !IsSupervisor() || !hostfs.Exists(u.File()) || u.packaged() {
		return
	}
	wrote, err := u.Install(program)
	if err == nil && wrote {
		err = exec.CommandContext(ctx, "systemctl", "daemon-reload").Run()
		log.Info("replaced the systemd unit of an earlier release", "file", u.File())
	}
	if err != nil {
		log.Warn("cannot replace the systemd unit of an earlier release; this node may be fenced when it shuts down",
			"file", u.File(), "error", err)
	}
}

// Unit is a systemd unit of this program.
type Unit struct {
	Name string
	text func(program string) string
}

// The units that this program starts.
var (
	NodeUnit   = Unit{"mainstay.service", packaging.Node}
	RemoteUnit = Unit{"mainstay-remote.service", packaging.Remote}
)

// File returns the path of the unit file if no package provides it.
func (u Unit) File() string { return "/etc/systemd/system/" + u.Name }

// packaged tells whether a package brought it.
func (u Unit) packaged() bool {
	return hostfs.Exists("/lib/systemd/system/"+u.Name) || hostfs.Exists("/usr/lib/systemd/system/"+u.Name)
}

// Install writes the unit file, unless a package or an administrator provided one, and reports
// whether it did. A unit of an earlier release is replaced, because it got nodes fenced at
// shutdown.
func (u Unit) Install(program string) (bool, error) {
	have, err := os.ReadFile(u.File())
	missing := errors.Is(err, fs.ErrNotExist)
	switch {
	case err != nil && !missing:
		return false, err
	case !missing && !packaging.IsFormer(have), missing && u.packaged():
		return false, nil
	case u.packaged():
		return false, os.Remove(u.File())
	}
	return true, os.WriteFile(u.File(), []byte(u.text(program)), 0o644)
}

// UnitDirectories is systemd's search path, highest precedence first (systemd.unit(5)).
func UnitDirectories() []string {
	return []string{"/etc/systemd/system.control", "/run/systemd/system.control", "/run/systemd/transient", "/run/systemd/generator.early",
		"/etc/systemd/system", "/etc/systemd/system.attached", "/run/systemd/system", "/run/systemd/system.attached", "/run/systemd/generator",
		"/usr/local/lib/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system", "/run/systemd/generator.late"}
}
