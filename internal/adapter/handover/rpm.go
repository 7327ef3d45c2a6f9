package handover

import (
	"context"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"

	"mainstay/internal/adapter/rpmdb"
	"mainstay/internal/api/failure"
	"mainstay/migration/removal"
)

const (
	// rpmMacros is read after the other macros.* files, whose list of shared paths it extends.
	rpmMacros = "/etc/rpm/macros.zz-mainstay"
	// dnfProtected lists the packages that dnf refuses to remove.
	dnfProtected = "/etc/dnf/protected.d/mainstay.conf"
)

// hasRPM reports whether the host's packages are managed by rpm, which Debian can also install.
func (h *Host) hasRPM() bool {
	return !h.HasDpkg() && (h.exists("/usr/bin/rpm") || h.exists("/bin/rpm"))
}

func (h *Host) rpmDatabase() rpmdb.Database { return rpmdb.Database{Run: h.Run} }

// protectFromRPM makes it safe to update or erase the old packages. rpm has no diversions, so the
// triggers of the stand-in package repair what it does to the tools.
func (h *Host) protectFromRPM(ctx context.Context, r *record, o Options) error {
	if err := h.switchTools(ctx, r, o); err != nil {
		return err
	}
	if err := h.releaseUnits(ctx); err != nil { // rpm was killed between two triggers
		return err
	}
	if h.InPackageScript {
		if r.Triggers {
			return nil
		}
		return failure.Newf(failure.Failed, "an update or removal of Pacemaker's packages would stop Mainstay").
			WithRemedy("run \"mainstay migrate switch mainstay\" on this node first, which restarts nothing")
	}
	host, err := h.describePackages(ctx, o.KeepCorosync, o.Uses)
	if err != nil {
		return err
	}
	plan := removal.Decide(host)
	if err := h.recordKept(r, plan.Keep); err != nil {
		return err
	}
	if h.exists("/etc/dnf") {
		if err := h.writeFile(r, dnfProtected, header+strings.Join(append(plan.Depends, ""), "\n"), 0o644); err != nil {
			return err
		}
	}
	// A recommendation prevents an automatic removal. With a requirement, removing such a package by
	// name would first remove the triggers.
	standIn := rpmdb.StandIn{Provides: plan.Provides, Recommends: r.Kept, Triggers: h.listTriggers()}
	if _, packaged := host.Packages["mainstay"]; packaged {
		standIn.Requires = []string{"mainstay"}
	}
	if err := h.rpmDatabase().InstallStandIn(ctx, standIn); err != nil {
		return fmt.Errorf("install the package %s: %w", removal.StandIn, err)
	}
	r.Triggers = true
	return h.saveRecord(r)
}

// eraseTriggers ends a rollback. The triggers do nothing without the record, so a busy or damaged
// package database must not keep Pacemaker from starting.
func (h *Host) eraseTriggers(ctx context.Context) {
	if !h.hasRPM() {
		return
	}
	if err := h.removeStandIn(ctx); err != nil {
		slog.Warn("cannot erase the package; run \"rpm --erase "+removal.StandIn+"\" later", "error", err)
	}
}

// hideFromRPM declares paths as shared with other hosts, so that rpm neither replaces nor erases them.
func (h *Host) hideFromRPM(ctx context.Context, r *record, paths []string) error {
	shared, err := h.rpmDatabase().ListSharedPaths(ctx)
	if err != nil {
		return err
	}
	shared = slices.Compact(slices.Sorted(slices.Values(append(shared, paths...))))
	return h.writeFile(r, rpmMacros, header+"%_netsharedpath "+strings.Join(shared, ":")+"\n", 0o644)
}

// restoreLabels gives the replaced or restored files the SELinux labels of their paths. A file that
// was set aside loses its label when the file system is relabelled.
func (h *Host) restoreLabels(ctx context.Context, r *record) error {
	const program = "/sbin/restorecon"
	if !h.exists("/sys/fs/selinux/enforce") || !h.exists(program) {
		return nil
	}
	paths := []string{localDir}
	for path := range r.Replaced {
		paths = append(paths, path, filepath.Dir(path))
	}
	slices.Sort(paths)
	_, err := h.Run(ctx, append([]string{program, "-i"}, slices.Compact(paths)...)...)
	return err
}
