package handover

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"mainstay/internal/adapter/rpmdb"
	"mainstay/internal/host/hostfs"
)

// The steps that the triggers pass to "mainstay migrate trigger".
const (
	stepBeforeUpdate = "before-update" // or installation
	stepBeforeErase  = "before-erase"
	stepAfter        = "after"
)

const (
	// heldLinksFile has the enablement of the units while the scriptlets of an old package run.
	heldLinksFile = Dir + "/enablement.json"
	// remoteRestartMarker makes RHEL's pacemaker-remote start its unit at the end of a transaction. Its
	// scriptlet creates it even for a stopped unit, because an offline "is-active" always succeeds.
	remoteRestartMarker = "/var/lib/rpm-state/pacemaker/restart_pacemaker_remote"
	// stopGuard is the drop-in that keeps those scriptlets from stopping a unit.
	stopGuard = "/run/systemd/system/%s.d/mainstay-rpm.conf"
)

// The scriptlets of the old packages restart, stop and disable units that now refer to Mainstay.
// They inherit rpm's environment, in which SYSTEMD_OFFLINE turns such a request into a success
// without effect. A refusal would fail the update of RHEL's pacemaker-remote. "disable --now" ignores
// the variable, so holdUnits deals with that.
//
// arg[2] and arg[3] count the instances of the stand-in and of the old package that will remain.
const (
	luaBefore = `if tonumber(arg[2]) > 0 and posix.access(record) then
  os.execute(command .. (erasing and tonumber(arg[3]) == 0 and "` + stepBeforeErase + `" or "` + stepBeforeUpdate + `"))
  if not os.getenv("SYSTEMD_OFFLINE") then
    mainstay_offline = true
    posix.setenv("SYSTEMD_OFFLINE", "1")
  end
end`
	luaAfter = `if mainstay_offline then
  mainstay_offline = nil
  posix.unsetenv("SYSTEMD_OFFLINE")
end
if posix.access(record) then os.execute(command .. "` + stepAfter + `") end`
)

// listTriggers returns the triggers of the stand-in package.
func (h *Host) listTriggers() (list []rpmdb.Trigger) {
	command := "PATH=/usr/sbin:/usr/bin:/sbin:/bin '" + strings.ReplaceAll(h.Program, "'", `'\''`) + "' migrate trigger "
	add := func(name, script string, events ...rpmdb.Event) {
		for _, e := range events {
			locals := fmt.Sprintf("local record, command, erasing = %q, %q, %t\n", recordFile, command, e == rpmdb.BeforeErase)
			list = append(list, rpmdb.Trigger{Package: name, Event: e, Script: locals + script})
		}
	}
	for _, withUnit := range []string{"corosync", "corosync-qdevice", "pacemaker", "pacemaker-remote", "sbd"} {
		add(withUnit, luaBefore, rpmdb.BeforeInstall, rpmdb.BeforeErase)
		add(withUnit, luaAfter, rpmdb.AfterInstall, rpmdb.AfterErase)
	}
	for withTool := range strings.FieldsSeq("booth booth-core booth-site crmsh dlm libdlm pacemaker-cli pcs") {
		add(withTool, luaAfter, rpmdb.AfterInstall, rpmdb.AfterErase)
	}
	return list
}

// RunTrigger does the work of one RPM trigger. It reads no configuration, which could be invalid.
func (h *Host) RunTrigger(ctx context.Context, step string, tools []string) error {
	r, err := h.loadRecord()
	if err != nil || r == nil {
		return err
	}
	h = h.forRecord(r)
	switch step {
	case stepBeforeUpdate, stepBeforeErase:
		return h.holdUnits(ctx, step == stepBeforeErase)
	case stepAfter:
		if r.Complete {
			o := Options{KeepCorosync: h.keepsCorosync(), Tools: tools}
			err = errors.Join(h.forgetErasedTools(r), h.switchTools(ctx, r, o))
		}
		return errors.Join(err, removeFile(h.Root+remoteRestartMarker), h.releaseUnits(ctx), h.syncChanges(r))
	}
	return fmt.Errorf("unknown step %q: expected %s, %s or %s", step, stepBeforeUpdate, stepBeforeErase, stepAfter)
}

func (h *Host) keepsCorosync() bool { return !h.exists(localDir + "/" + corosyncUnit) }

// listHeldUnits returns Mainstay's unit, and those whose stop can propagate to it.
func (h *Host) listHeldUnits() []string {
	return append(h.replacedUnits(h.keepsCorosync()), h.MainstayUnit().Name)
}

// holdUnits saves the enablement of the units, and with refuseStop keeps them running.
func (h *Host) holdUnits(ctx context.Context, refuseStop bool) error {
	if err := h.restoreHeldLinks(); err != nil { // rpm was killed, and this is the next attempt
		return err
	}
	links, err := json.Marshal(h.findLinks(h.listHeldUnits()))
	if err != nil {
		return err
	}
	if err := h.writeDurably(heldLinksFile, links, 0o600); err != nil || !refuseStop || !h.hasSystemd() {
		return err
	}
	for _, unit := range h.listHeldUnits() {
		const text = "# Exists while rpm erases a package. \"mainstay migrate switch mainstay\" removes it.\n" +
			"[Unit]\nRefuseManualStop=yes\n"
		if err := h.writeDurably(fmt.Sprintf(stopGuard, unit), []byte(text), 0o644); err != nil {
			return err
		}
	}
	return h.reloadSystemd(ctx)
}

// releaseUnits undoes holdUnits, and what the scriptlets did to the enablement.
func (h *Host) releaseUnits(ctx context.Context) error {
	err := h.restoreHeldLinks()
	guards := h.glob(fmt.Sprintf(stopGuard, "*"))
	if len(guards) == 0 {
		return err
	}
	for _, path := range guards {
		err = errors.Join(err, removeFile(h.Root+path))
		_ = os.Remove(h.Root + filepath.Dir(path)) // only if it is empty
	}
	return errors.Join(err, h.reloadSystemd(ctx))
}

func (h *Host) restoreHeldLinks() error {
	text, err := os.ReadFile(h.Root + heldLinksFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var held map[string]string
	if err == nil {
		err = json.Unmarshal(text, &held)
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", heldLinksFile, err)
	}
	for link := range h.findLinks(h.listHeldUnits()) {
		if held[link] == "" {
			err = errors.Join(err, removeFile(h.Root+link))
		}
	}
	for link, target := range held {
		if !h.LinksTo(link, target) {
			err = errors.Join(err, os.MkdirAll(h.Root+filepath.Dir(link), 0o755), hostfs.Symlink(target, h.Root+link),
				hostfs.SyncDir(h.Root+filepath.Dir(link)))
		}
	}
	if err != nil {
		return fmt.Errorf("restore the enablement of %s: %w", h.MainstayUnit().Name, err)
	}
	return errors.Join(removeFile(h.Root+heldLinksFile), hostfs.SyncDir(h.Root+Dir))
}
