package handover

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mainstay/internal/adapter/dpkg"
	"mainstay/internal/adapter/settings"
	"mainstay/internal/host/hostfs"
	"mainstay/migration/removal"
)

const (
	aptFile = "/etc/apt/apt.conf.d/50mainstay-migration"
	// packagedDir receives what the old packages install in place of a diverted configuration file.
	packagedDir = Dir + "/packaged"
)

// HasDpkg reports whether the host's packages are managed by dpkg.
func (h *Host) HasDpkg() bool {
	return h.exists("/usr/bin/dpkg-divert") && h.exists("/var/lib/dpkg/status")
}

func (h *Host) database() dpkg.Database { return dpkg.Database{Run: h.Run} }

// packageDatabase is what dpkg and rpm have in common.
type packageDatabase interface {
	List(ctx context.Context, patterns []string) (map[string]removal.Package, error)
	RemoveStandIn(ctx context.Context) error
}

func (h *Host) packages() packageDatabase {
	if h.hasRPM() {
		return h.rpmDatabase()
	}
	return h.database()
}

// AptRemoval is the RemovalCommand of Debian and Ubuntu.
const AptRemoval = "apt-get purge --autoremove"

// RemovalCommand returns the command that removes packages, or "" on a host without dpkg and rpm.
func (h *Host) RemovalCommand() string {
	switch {
	case h.HasDpkg():
		return AptRemoval
	case !h.hasRPM():
		return ""
	case h.exists("/usr/bin/zypper"):
		return "zypper remove"
	case h.exists("/usr/bin/dnf"):
		return "dnf remove"
	}
	return "rpm --erase"
}

// PlanRemoval decides about the old packages on a host that has dpkg or rpm. It changes nothing.
func (h *Host) PlanRemoval(ctx context.Context, keepCorosync bool, uses []removal.Use) (removal.Plan, error) {
	host, err := h.describePackages(ctx, keepCorosync, uses)
	return removal.Decide(host), err
}

func (h *Host) describePackages(ctx context.Context, keepCorosync bool, uses []removal.Use) (removal.Host, error) {
	patterns := removal.Patterns()
	for _, u := range uses {
		if filepath.IsAbs(u.Path) && !slices.Contains(patterns, u.Path) {
			patterns = append(patterns, u.Path)
		}
	}
	packages, err := h.packages().List(ctx, patterns)
	if err != nil {
		return removal.Host{}, fmt.Errorf("list the installed packages: %w", err)
	}
	return removal.Host{Packages: packages, Uses: uses, Corosync: keepCorosync && !h.Remote,
		QuorumDevice: len(h.glob(adminDir+"/*.wants/"+qdeviceUnit)) > 0 || hostfs.FindProcess(h.Root, "corosync-qdevic") != 0}, nil
}

// Protect repeats the part of ToMainstay that makes it safe to remove the old packages. It does
// nothing on a host that has not been switched.
func (h *Host) Protect(ctx context.Context, o Options) error {
	r, err := h.loadRecord()
	if err != nil || r == nil {
		return err
	}
	if r.Complete && h.exists(localDir+"/"+corosyncUnit) && !h.exists(dlmDropIn) { // an earlier release switched the host
		if err := h.orderDLM(r, o.KeepCorosync || r.Remote); err != nil {
			return err
		}
		if err := h.reloadSystemd(ctx); err != nil {
			return err
		}
	}
	return h.forRecord(r).protect(ctx, r, o)
}

func (h *Host) protect(ctx context.Context, r *record, o Options) error {
	if !h.HasDpkg() && !h.hasRPM() {
		return nil
	}
	if err := h.divertSettings(ctx, r); err != nil {
		return fmt.Errorf("protect the configuration files from a purge: %w", err)
	}
	if err := h.divertDLMAgent(ctx, r); err != nil {
		return fmt.Errorf("protect %s from a removal of the old packages: %w", dlmAgent, err)
	}
	if h.hasRPM() && len(h.listToolPaths(o)) > 0 { // with the RPM, a new cluster has switched tools too
		return h.protectFromRPM(ctx, r, o)
	}
	if len(o.Tools) == 0 { // a new cluster owes nothing to the old packages
		return nil
	}
	host, err := h.describePackages(ctx, o.KeepCorosync, o.Uses)
	if err != nil {
		return err
	}
	if err := h.divertTools(ctx, r, host.Packages, o.Tools); err != nil {
		return fmt.Errorf("protect the tools from a removal of the old packages: %w", err)
	}
	if err := h.keepPackages(ctx, r, host); err != nil {
		return fmt.Errorf("protect the agents from a removal of the old packages: %w", err)
	}
	return nil
}

// divertSettings keeps the old packages' configuration files that Mainstay reads, because a purge
// leaves a diverted file alone. Unlike a fallback copy, the file cannot become outdated.
func (h *Host) divertSettings(ctx context.Context, r *record) error {
	var paths []string
	for _, f := range settings.All() {
		if h.exists(f.Own) || h.Remote && f.Own == settings.Cluster().Own {
			continue
		}
		paths = append(paths, slices.DeleteFunc(f.Former, func(path string) bool { return !h.exists(path) })...)
	}
	return h.divertConffiles(ctx, r, paths)
}

func (h *Host) divertConffiles(ctx context.Context, r *record, paths []string) error {
	if len(paths) == 0 {
		return nil
	}
	if h.hasRPM() {
		return h.hideFromRPM(ctx, r, paths)
	}
	targets := map[string]string{}
	for _, path := range paths {
		targets[path] = packagedDir + "/" + filepath.Base(filepath.Dir(path)) + "-" + filepath.Base(path)
	}
	if err := os.MkdirAll(h.Root+packagedDir, 0o700); err != nil {
		return err
	}
	return h.divert(ctx, r, targets)
}

// divertTools keeps the links that switchTools made without the package.
func (h *Host) divertTools(ctx context.Context, r *record, packages map[string]removal.Package, names []string) error {
	targets := map[string]string{}
	for _, old := range append(removal.Old(), "dlm-controld") { // that one has dlm_stonith
		for _, path := range packages[old].Files {
			if slices.Contains(names, strings.TrimPrefix(path, "/usr/sbin/")) && h.LinksTo(path, h.Program) {
				targets[path] = path + asideSuffix
			}
		}
	}
	return h.divert(ctx, r, targets)
}

// LinksTo reports whether path is a symbolic link to target.
func (h *Host) LinksTo(path, target string) bool {
	have, _ := os.Readlink(h.Root + path) // most are not links
	return have == target
}

// divert skips the paths that are diverted already, also by someone else.
func (h *Host) divert(ctx context.Context, r *record, targets map[string]string) error {
	existing, err := h.database().Diversions(ctx)
	if err != nil {
		return err
	}
	maps.DeleteFunc(targets, func(path, _ string) bool { return existing[path] != "" })
	if len(targets) == 0 {
		return nil
	}
	if r.Diverted == nil {
		r.Diverted = map[string]string{}
	}
	maps.Copy(r.Diverted, targets)
	if err := h.saveRecord(r); err != nil {
		return err
	}
	for _, path := range slices.Sorted(maps.Keys(targets)) {
		if err := h.database().Divert(ctx, path, targets[path]); err != nil {
			return err
		}
	}
	return nil
}

func (h *Host) keepPackages(ctx context.Context, r *record, host removal.Host) error {
	plan := removal.Decide(host)
	standIn, installed := host.Packages[removal.StandIn]
	if len(plan.Removable)+len(plan.Depends)+len(r.Kept) == 0 && !installed {
		return nil // the host has none of the old packages
	}
	if err := h.recordKept(r, plan.Keep); err != nil {
		return err
	}
	if err := h.writeFile(r, aptFile, formatAptFile(r.Kept), 0o644); err != nil {
		return err
	}
	if h.InPackageScript || slices.Equal(standIn.Provides, plan.Provides) && slices.Equal(standIn.Depends, plan.Depends) {
		return nil
	}
	return h.database().InstallStandIn(ctx, plan.Provides, plan.Depends)
}

// recordKept only adds: once the old packages are gone, nothing else tells which packages they brought.
func (h *Host) recordKept(r *record, names []string) error {
	r.Kept = slices.Compact(slices.Sorted(slices.Values(append(r.Kept, names...))))
	return h.saveRecord(r)
}

func formatAptFile(kept []string) string {
	var b strings.Builder
	b.WriteString(header + "# These packages contain agents, or programs that agents may run.\nAPT::NeverAutoRemove {\n")
	escape := strings.NewReplacer(".", "[.]", "+", "[+]")
	for _, name := range kept {
		fmt.Fprintf(&b, "\t\"^%s$\";\n", escape.Replace(name))
	}
	fmt.Fprintf(&b, "};\n# Removing Mainstay deletes this file, but its scripts cannot remove another package.\n"+
		"DPkg::Post-Invoke { \"test -e %s || dpkg --purge %s 2>/dev/null || true\"; };\n", aptFile, removal.StandIn)
	return b.String()
}

// unprotect undoes protect, except for the files in the record.
func (h *Host) unprotect(ctx context.Context, r *record) error {
	if !h.HasDpkg() {
		return nil
	}
	existing, err := h.database().Diversions(ctx)
	if err != nil {
		return err
	}
	for _, path := range slices.Sorted(maps.Keys(r.Diverted)) {
		if existing[path] != r.Diverted[path] {
			continue
		}
		if err := h.database().Undivert(ctx, path); err != nil {
			return err
		}
	}
	if err := os.RemoveAll(h.Root + packagedDir); err != nil {
		return err
	}
	if _, kept := r.Replaced[aptFile]; !kept {
		return nil
	}
	return h.removeStandIn(ctx)
}

func (h *Host) removeStandIn(ctx context.Context) error {
	if h.InPackageScript {
		return nil
	}
	packages, err := h.packages().List(ctx, nil)
	standIn, installed := packages[removal.StandIn]
	if err != nil || !installed {
		return err
	}
	for _, name := range standIn.Provides {
		if _, back := packages[name]; !back { // other packages still depend on the stand-in
			return nil
		}
	}
	return h.packages().RemoveStandIn(ctx)
}
