package handover

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"mainstay/internal/api/failure"
	"mainstay/internal/host/hostfs"
)

const (
	adminDir = "/etc/systemd/system"
	// localDir takes precedence over the units of packages. The alias cannot be in adminDir:
	// systemctl refuses to enable an alias there, and deletes it when the unit is disabled.
	localDir = "/usr/local/lib/systemd/system"

	pacemakerUnit = "pacemaker.service"
	corosyncUnit  = "corosync.service"
	qdeviceUnit   = "corosync-qdevice.service"
	sbdUnit       = "sbd.service"

	policyFile = "/usr/sbin/policy-rc.d"
	header     = "# Written by \"mainstay migrate switch mainstay\"; \"mainstay migrate switch pacemaker\" removes it.\n"
)

// placeholders maps the units whose work Mainstay does to their dependencies. A placeholder runs
// nothing, but keeps the dependencies of the original, so that scripts have the same effect.
func placeholders() map[string]string {
	const install = "\n[Install]\nWantedBy=multi-user.target\n"
	const service = "\n[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\n"
	return map[string]string{
		corosyncUnit: service + install,
		qdeviceUnit:  "Requires=corosync.service\nAfter=corosync.service\n" + service + install,
		sbdUnit:      "PartOf=corosync.service\n" + service + "\n[Install]\nRequiredBy=corosync.service pacemaker.service dlm.service\n",

		sbdRemoteUnit: service + "\n[Install]\nRequiredBy=pacemaker_remote.service\n",
	}
}

// replacedUnits returns the units that must not run their original programs.
func (h *Host) replacedUnits(keepCorosync bool) []string {
	if h.Remote {
		return []string{remoteUnit, sbdRemoteUnit}
	}
	if keepCorosync {
		return []string{pacemakerUnit, sbdUnit}
	}
	return []string{pacemakerUnit, sbdUnit, corosyncUnit, qdeviceUnit}
}

// replaceUnits installs the placeholders and then the alias.
func (h *Host) replaceUnits(ctx context.Context, r *record, keepCorosync bool) error {
	if err := h.installNodeUnit(); err != nil {
		return err
	}
	units := h.replacedUnits(keepCorosync)
	if err := h.writePolicy(r, units); err != nil {
		return err
	}
	for _, unit := range h.replacedUnits(false) {
		var err error
		if slices.Contains(units, unit) {
			err = h.replaceUnit(r, unit)
		} else {
			err = h.restoreFile(r, localDir+"/"+unit) // the engine has changed
		}
		if err != nil {
			return fmt.Errorf("replace %s: %w", unit, err)
		}
	}
	if h.findUnit(corosyncUnit) != "" && !h.Remote {
		// As with Pacemaker, starting the manager starts Corosync, and stopping Corosync stops the manager first.
		relation := "Requires=corosync.service\n"
		if !keepCorosync { // some releases mask the unit when its package is removed, which must not keep Mainstay from starting
			relation = "Wants=corosync.service\nPartOf=corosync.service\n"
		}
		if err := h.writeFile(r, localDir+"/mainstay.service.d/corosync.conf", header+"[Unit]\n"+relation, 0o644); err != nil {
			return err
		}
	}
	if err := h.orderDLM(r, keepCorosync); err != nil {
		return err
	}
	if !h.exists(localDir + "/" + h.PacemakerUnit()) {
		if err := h.unloadPacemakerUnit(ctx); err != nil {
			return err
		}
	}
	if err := h.writeLink(r, localDir+"/"+h.PacemakerUnit(), h.findUnit(h.MainstayUnit().Name)); err != nil {
		return err
	}
	return errors.Join(h.restoreLabels(ctx, r), h.reloadSystemd(ctx))
}

// installNodeUnit writes mainstay.service if no package provides it.
func (h *Host) installNodeUnit() error {
	if h.findUnit(h.MainstayUnit().Name) != "" {
		return nil
	}
	_, err := h.MainstayUnit().Install(h.Program)
	return err
}

// replaceUnit disables a unit, sets aside what would override its replacement, and writes its
// placeholder if it has one.
func (h *Host) replaceUnit(r *record, unit string) error {
	_, replaced := r.Replaced[localDir+"/"+unit]
	// A later installation would enable Corosync and sbd, and Mainstay would depend on their start.
	if !replaced && h.findUnit(unit) == "" && unit != corosyncUnit && !isSBDUnit(unit) {
		return nil
	}
	for _, path := range h.findOverrides(unit) {
		if err := h.setAside(r, path); err != nil {
			return err
		}
		if err := removeFile(h.Root + path); err != nil { // it was created again after an earlier switch
			return err
		}
	}
	for link := range h.findEnablement() {
		// sbd.service stays enabled, because Corosync would stop together with it.
		if !r.Complete && !isSBDUnit(unit) && filepath.Base(link) == unit {
			if err := removeFile(h.Root + link); err != nil {
				return err
			}
		}
	}
	body, ok := placeholders()[unit]
	if !ok {
		return nil
	}
	description := "[Unit]\nDescription=Placeholder for " + strings.TrimSuffix(unit, ".service") + ", which Mainstay replaces\nDocumentation=man:mainstay-migrate-switch(8)\n"
	return h.writeFile(r, localDir+"/"+unit, header+description+body, 0o644)
}

// findOverrides returns the administrator's copy or mask of a unit, and those of its drop-ins
// that control the process. Drop-ins that only add dependencies or limits stay in effect.
func (h *Host) findOverrides(unit string) []string {
	var found []string
	if h.exists(adminDir + "/" + unit) {
		found = append(found, adminDir+"/"+unit)
	}
	process := regexp.MustCompile(`(?m)^\s*(Exec\w+|Type|Restart\w*|KillMode|PIDFile|User)\s*=`)
	for _, path := range h.glob(adminDir + "/" + unit + ".d/*.conf") {
		if text, err := os.ReadFile(h.Root + path); err != nil || process.Match(text) {
			found = append(found, path)
		}
	}
	return found
}

// writePolicy keeps Debian's maintainer scripts away from the replaced units. Otherwise an
// upgrade or removal of the pacemaker package would stop Mainstay through the alias.
func (h *Host) writePolicy(r *record, units []string) error {
	if !h.exists("/usr/bin/deb-systemd-invoke") {
		return nil
	}
	names := strings.ReplaceAll(strings.Join(units, "|"), ".service", "")
	return h.writeFile(r, policyFile, "#!/bin/sh\n"+header+
		"# Package upgrades and removals must not stop or restart the units that Mainstay replaces.\n"+
		"for word; do case $word in -*) ;; *) break ;; esac; done\n"+
		"case ${word%.service} in "+names+") exit 101 ;; esac\n"+
		"[ ! -x "+policyFile+asideSuffix+" ] || exec "+policyFile+asideSuffix+" \"$@\"\n"+
		"# An action in parentheses is one that invoke-rc.d denies by default.\n"+
		"case $* in *\\(*) exit 101 ;; esac\n", 0o755)
}

// unloadPacemakerUnit makes systemd forget pacemaker.service before it becomes an alias. On a
// reload, systemd would apply the saved state and control group of the old unit to Mainstay.
func (h *Host) unloadPacemakerUnit(ctx context.Context) error {
	if !h.hasSystemd() {
		return nil
	}
	if err := h.moveProcesses(h.PacemakerUnit(), h.MainstayUnit().Name); err != nil {
		return err
	}
	if err := h.reloadSystemd(ctx); err != nil {
		return err
	}
	_, _ = h.Run(ctx, "systemctl", "reset-failed", h.PacemakerUnit()) // it fails if the unit is not loaded
	loaded, err := h.Run(ctx, "systemctl", "list-units", "--all", "--plain", "--no-legend", h.PacemakerUnit())
	if err != nil || strings.TrimSpace(loaded) == "" {
		return err
	}
	running, err := h.IsMainstayRunning(ctx)
	if running {
		return failure.Newf(failure.Failed, "another unit refers to %s, so it cannot be replaced while Mainstay is running", h.PacemakerUnit()).
			WithRemedy("stop Mainstay on this node and repeat the command; in maintenance mode, the resources keep running")
	}
	return err
}

// moveProcesses moves the resources that one manager left running to the control group of the other.
func (h *Host) moveProcesses(from, to string) error {
	for _, slice := range []string{"/sys/fs/cgroup/system.slice/", "/sys/fs/cgroup/systemd/system.slice/", "/sys/fs/cgroup/unified/system.slice/"} {
		// A process can fork while its parent is moved, so read the list again.
		for range 10 {
			text, _ := os.ReadFile(h.Root + slice + from + "/cgroup.procs") // most hierarchies do not exist
			if len(text) == 0 {
				break
			}
			if err := os.MkdirAll(h.Root+slice+to, 0o755); err != nil {
				return fmt.Errorf("move the processes of %s: %w", from, err)
			}
			for pid := range strings.FieldsSeq(string(text)) {
				_ = os.WriteFile(h.Root+slice+to+"/cgroup.procs", []byte(pid), 0o644) // the process may have exited
			}
		}
	}
	return nil
}

// restoreUnits puts back every replaced file and, with enable, the links that enabled the units.
func (h *Host) restoreUnits(ctx context.Context, r *record, enable bool) error {
	if err := h.stopPlaceholders(ctx); err != nil {
		return err
	}
	for link := range h.findEnablement() {
		// Corosync is still in use if it has no placeholder, and its links were not changed.
		if _, replaced := r.Replaced[localDir+"/"+filepath.Base(link)]; replaced {
			if err := removeFile(h.Root + link); err != nil {
				return err
			}
		}
	}
	for _, path := range slices.Sorted(maps.Keys(r.Replaced)) {
		if err := h.restoreFile(r, path); err != nil {
			return fmt.Errorf("restore %s: %w", path, err)
		}
	}
	_ = os.Remove(h.Root + localDir + "/mainstay.service.d") // only if it is empty
	_ = os.Remove(h.Root + filepath.Dir(dlmDropIn))
	for link, target := range r.Links {
		if !enable && !isSBDUnit(filepath.Base(link)) {
			continue
		}
		if err := os.MkdirAll(filepath.Dir(h.Root+link), 0o755); err != nil {
			return err
		}
		if err := hostfs.Symlink(target, h.Root+link); err != nil {
			return err
		}
	}
	return errors.Join(h.restoreLabels(ctx, r), h.reloadSystemd(ctx))
}

// stopPlaceholders stops the placeholders, which systemd would otherwise take for running originals.
func (h *Host) stopPlaceholders(ctx context.Context) error {
	stop := []string{"systemctl", "stop", "--job-mode=ignore-dependencies"}
	for _, unit := range slices.Sorted(maps.Keys(placeholders())) {
		if text, _ := os.ReadFile(h.Root + localDir + "/" + unit); strings.HasPrefix(string(text), header) {
			stop = append(stop, unit)
		}
	}
	if len(stop) == 3 || !h.hasSystemd() {
		return nil
	}
	if err := h.reloadSystemd(ctx); err != nil { // an interrupted switch may not have loaded them
		return err
	}
	_, err := h.Run(ctx, stop...)
	if err == nil {
		return nil
	}
	// The stop also fails for a unit that systemd could not load.
	for _, unit := range stop[3:] {
		if running, unknown := h.isRunning(ctx, unit); running || unknown != nil {
			return err
		}
	}
	return nil
}

// disableMainstay removes the links itself if systemctl fails, as it does for an unreadable drop-in.
func (h *Host) disableMainstay(ctx context.Context) error {
	unit := h.MainstayUnit().Name
	if h.findUnit(unit) == "" {
		return nil
	}
	if _, refusal := h.Run(ctx, "systemctl", "disable", unit); refusal != nil {
		for link := range h.findLinks([]string{unit}) {
			if err := removeFile(h.Root + link); err != nil {
				return errors.Join(refusal, err)
			}
		}
	}
	return nil
}

// findEnablement returns the links that enable the original units, with their targets.
func (h *Host) findEnablement() map[string]string { return h.findLinks(h.replacedUnits(false)) }

func (h *Host) findLinks(units []string) map[string]string {
	links := map[string]string{}
	for _, unit := range units {
		for _, link := range append(h.glob(adminDir+"/*.wants/"+unit), h.glob(adminDir+"/*.requires/"+unit)...) {
			if target, err := os.Readlink(h.Root + link); err == nil {
				links[link] = target
			}
		}
	}
	return links
}

func (r *record) enables(unit string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(r.Links)), func(link string) bool { return filepath.Base(link) == unit })
}

// findUnit returns the path of a unit's file, or "" if it is not installed.
func (h *Host) findUnit(unit string) string {
	// The packaged file comes first: it outlasts a copy that an administrator or "mainstay init" made.
	for _, dir := range []string{"/lib/systemd/system", "/usr/lib/systemd/system", localDir, adminDir} {
		if h.exists(dir + "/" + unit) {
			return dir + "/" + unit
		}
	}
	return ""
}

func (h *Host) glob(pattern string) []string {
	paths, _ := filepath.Glob(h.Root + pattern) // the patterns are valid
	for i := range paths {
		paths[i] = strings.TrimPrefix(paths[i], h.Root)
	}
	return paths
}

// hasSystemd reports whether systemd is running, which it is not while an image is built.
func (h *Host) hasSystemd() bool { return h.exists("/run/systemd/system") }

func (h *Host) reloadSystemd(ctx context.Context) error {
	if !h.hasSystemd() {
		return nil
	}
	_, err := h.Run(ctx, "systemctl", "daemon-reload")
	return err
}

// IsMainstayRunning reports whether mainstay.service is running, starting or stopping.
func (h *Host) IsMainstayRunning(ctx context.Context) (bool, error) {
	return h.isRunning(ctx, h.MainstayUnit().Name)
}

func (h *Host) isRunning(ctx context.Context, unit string) (bool, error) {
	if !h.hasSystemd() {
		return false, nil
	}
	out, err := h.Run(ctx, "systemctl", "show", "--property=ActiveState", "--value", unit)
	if err != nil {
		return false, err
	}
	return !slices.Contains([]string{"inactive", "failed"}, strings.TrimSpace(out)), nil
}
