// Package handover switches one host between Pacemaker and Mainstay: the systemd units, their
// enablement, and the command-line tools. It starts and stops no cluster manager. Every
// operation can be repeated after an interruption.
package handover

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"mainstay/internal/api/failure"
	"mainstay/internal/host/hostfs"
	"mainstay/migration/removal"
)

// Dir holds the records of a migration. It is outside the daemon's state directory, which a
// migration or a restore replaces.
const Dir = "/var/lib/mainstay-migration"

const (
	recordFile = Dir + "/switch.json"
	// asideSuffix marks a file that was set aside. systemd ignores files with this suffix.
	asideSuffix = ".before-mainstay"
)

// Host is the host to switch.
type Host struct {
	Root    string // prefix of all paths; "" except in tests
	Program string // path of the mainstay program
	Remote  bool   // the host is a remote node
	// InPackageScript is set if dpkg or rpm runs this process, which then cannot install or remove packages.
	InPackageScript bool
	// Run executes a command and returns its standard output.
	Run func(ctx context.Context, argv ...string) (string, error)
}

// Local returns the host on which this process runs.
func Local() (*Host, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("cannot determine the path of this program: %w", err)
	}
	inScript := os.Getenv("DPKG_MAINTSCRIPT_PACKAGE") != "" || os.Getenv("MAINSTAY_PACKAGE_SCRIPT") != ""
	return &Host{Program: program, Run: RunCommand, InPackageScript: inScript}, nil
}

// RunCommand executes a command in the C locale and returns its standard output. An error
// includes the command's standard error.
func RunCommand(ctx context.Context, argv ...string) (string, error) {
	c := exec.CommandContext(ctx, argv[0], argv[1:]...)
	var stderr bytes.Buffer
	c.Stderr, c.Env = &stderr, append(os.Environ(), "LC_ALL=C")
	out, err := c.Output()
	if err != nil {
		err = fmt.Errorf("%s: %w: %s", strings.Join(argv, " "), err, strings.TrimSpace(stderr.String()))
	}
	return string(out), err
}

// Options say what ToMainstay switches.
type Options struct {
	KeepCorosync bool           // Mainstay runs on top of the installed Corosync
	Tools        []string       // names of the tools to switch; the packages always switch all
	Remote       RemoteSettings // of a remote node
	Uses         []removal.Use  // the agents in use, if they are known
}

// record is what a switch to Mainstay changed. Each entry is saved before the change is made.
type record struct {
	// Links are the links that enabled the original units, with their targets.
	Links map[string]string `json:"links"`
	// Replaced lists the files that were replaced or removed, and whether each had existed.
	Replaced map[string]bool `json:"replaced"`
	// Diverted has the target of each path that was diverted from the old packages.
	Diverted map[string]string `json:"diverted,omitempty"`
	// Kept lists the packages that must not be removed automatically.
	Kept []string `json:"kept,omitempty"`
	// Triggers is set if the host has been given the stand-in RPM.
	Triggers bool `json:"triggers,omitempty"`
	// Adopted lists the files that were moved or copied to Mainstay's own directory.
	Adopted []Adoption `json:"adopted,omitempty"`
	// Complete is set when the enablement has been transferred to Mainstay.
	Complete bool `json:"complete"`
	// Remote is set if the host was switched as a remote node.
	Remote bool `json:"remote,omitempty"`
}

// State is how far a host has been switched.
type State int

// The states of a host.
const (
	Original State = iota // the units are those of Pacemaker
	Partial               // a switch was interrupted
	Switched              // the units refer to Mainstay
)

// State returns how far the host has been switched.
func (h *Host) State() (State, error) {
	r, err := h.loadRecord()
	switch {
	case r == nil:
		return Original, err
	case r.Complete:
		return Switched, nil
	}
	return Partial, nil
}

// ToMainstay makes pacemaker.service an alias of mainstay.service, and enables Mainstay if
// Pacemaker was enabled. It fails without a change if Pacemaker is running.
func (h *Host) ToMainstay(ctx context.Context, o Options) error {
	r, err := h.loadRecord()
	if err != nil {
		return err
	}
	h = h.forRecord(r)
	o.KeepCorosync = o.KeepCorosync || h.Remote // a Corosync on a remote node is not this cluster's
	if err := h.checkOriginalsStopped(o.KeepCorosync); err != nil {
		return err
	}
	if r == nil {
		r = &record{Links: h.findEnablement(), Replaced: map[string]bool{}, Remote: h.Remote}
		if err := h.saveRecord(r); err != nil {
			return err
		}
	}
	if h.Remote {
		if err := h.writeRemoteSettings(r, o.Remote); err != nil {
			return err
		}
	}
	if err := h.replaceUnits(ctx, r, o.KeepCorosync); err != nil {
		return err
	}
	if err := h.switchTools(ctx, r, o); err != nil {
		return err
	}
	if err := h.protect(ctx, r, o); err != nil {
		return err
	}
	if !r.Complete && r.enables(h.PacemakerUnit()) {
		if _, err := h.Run(ctx, "systemctl", "enable", h.MainstayUnit().Name); err != nil {
			return err
		}
	}
	if err := h.syncChanges(r); err != nil {
		return err
	}
	r.Complete = true
	return h.saveRecord(r)
}

// ToPacemaker disables Mainstay and restores the units and tools that ToMainstay found. With
// enable, it also restores their enablement. It fails without a change if Mainstay is running.
func (h *Host) ToPacemaker(ctx context.Context, enable bool) error {
	r, err := h.loadRecord()
	if err != nil {
		return err
	}
	h = h.forRecord(r)
	running, err := h.IsMainstayRunning(ctx)
	if err != nil {
		return err
	}
	if running {
		return failure.Newf(failure.Failed, "the Mainstay daemon is running on this node").
			WithRemedy("stop it with \"systemctl stop %s\"; in maintenance mode, the resources keep running", strings.TrimSuffix(h.MainstayUnit().Name, ".service"))
	}
	if err := h.releaseUnits(ctx); err != nil { // rpm was killed between two triggers
		return err
	}
	if r == nil {
		if err := h.restoreUnrecorded(ctx, enable); err != nil {
			return err
		}
	}
	if err := h.disableMainstay(ctx); err != nil {
		return err
	}
	if r == nil {
		return nil
	}
	r.Complete = false
	if err := h.saveRecord(r); err != nil {
		return err
	}
	if err := h.returnAdopted(r); err != nil {
		return err
	}
	if err := h.unprotect(ctx, r); err != nil {
		return err
	}
	if err := h.restoreUnits(ctx, r, enable); err != nil {
		return err
	}
	if err := h.releaseTools(ctx); err != nil {
		return err
	}
	if err := h.syncChanges(r); err != nil {
		return err
	}
	if err := removeFile(h.Root + recordFile); err != nil {
		return err
	}
	defer h.eraseTriggers(ctx)
	return hostfs.SyncDir(h.Root + Dir)
}

// syncChanges makes the switch durable, so that a power loss cannot bring back the other manager.
func (h *Host) syncChanges(r *record) error {
	dirs := map[string]bool{adminDir + "/multi-user.target.wants": true, "/etc/alternatives": true, "/usr/sbin": true}
	for path := range r.Replaced {
		dirs[filepath.Dir(path)] = true
	}
	for path := range r.Links {
		dirs[filepath.Dir(path)] = true
	}
	for dir := range dirs {
		if err := hostfs.SyncDir(h.Root + dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

func (h *Host) checkOriginalsStopped(keepCorosync bool) error {
	if pid := h.FindPacemaker(); pid != 0 {
		return failure.Newf(failure.Failed, "this node is running Pacemaker (pid %d)", pid).
			WithRemedy("use \"mainstay migrate run\", or enable maintenance mode and run \"systemctl stop %s\"", strings.TrimSuffix(h.PacemakerUnit(), ".service"))
	}
	if pid := hostfs.FindProcess(h.Root, "corosync"); pid != 0 && !keepCorosync {
		return failure.Newf(failure.Failed, "this node is running Corosync (pid %d)", pid).
			WithRemedy("run \"systemctl stop corosync\", or set system.engine to corosync to keep it")
	}
	return nil
}

func (h *Host) loadRecord() (*record, error) {
	text, err := os.ReadFile(h.Root + recordFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	r := &record{Replaced: map[string]bool{}}
	if err := json.Unmarshal(text, r); err != nil {
		return nil, fmt.Errorf("read %s: %w", recordFile, err)
	}
	return r, nil
}

func (h *Host) saveRecord(r *record) error {
	text, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	if err := os.MkdirAll(h.Root+Dir, 0o700); err != nil {
		return err
	}
	if err := hostfs.WriteFile(h.Root+recordFile, append(text, '\n'), 0o600); err != nil {
		return err
	}
	return hostfs.SyncDir(h.Root + Dir)
}

// setAside records a path, and moves an existing file there out of the way.
func (h *Host) setAside(r *record, path string) error {
	existed, known := r.Replaced[path]
	if !known {
		existed = h.exists(path)
		r.Replaced[path] = existed
		if err := h.saveRecord(r); err != nil {
			return err
		}
	}
	if existed && !h.exists(path+asideSuffix) && h.exists(path) {
		return os.Rename(h.Root+path, h.Root+path+asideSuffix)
	}
	return os.MkdirAll(filepath.Dir(h.Root+path), 0o755)
}

// writeFile puts a file in the place of whatever is at path.
func (h *Host) writeFile(r *record, path, text string, mode fs.FileMode) error {
	if err := h.setAside(r, path); err != nil {
		return err
	}
	return hostfs.WriteFileMode(h.Root+path, []byte(text), mode)
}

// writeLink puts a symbolic link in the place of whatever is at path.
func (h *Host) writeLink(r *record, path, target string) error {
	if err := h.setAside(r, path); err != nil {
		return err
	}
	return hostfs.Symlink(target, h.Root+path)
}

// restoreFile undoes setAside, writeFile or writeLink.
func (h *Host) restoreFile(r *record, path string) error {
	existed, known := r.Replaced[path]
	switch {
	case h.isReinstalled(r, path):
		return removeFile(h.Root + path + asideSuffix)
	case known && !existed:
		return removeFile(h.Root + path)
	case known && h.exists(path+asideSuffix):
		return os.Rename(h.Root+path+asideSuffix, h.Root+path)
	}
	return nil
}

// exists also reports true for a dangling link.
func (h *Host) exists(path string) bool {
	_, err := os.Lstat(h.Root + path)
	return err == nil
}

// removeFile succeeds if there is no such file, even on a read-only file system.
func removeFile(path string) error {
	if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return nil
	}
	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
