package handover

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"mainstay/internal/api/failure"
)

// The groups of update-alternatives that the Debian package registers, and its tools.
const (
	pacemakerTools = "crm_mon"
	corosyncTools  = "corosync-cfgtool"
	packagedTools  = "/usr/lib/mainstay/tools"
)

// switchTools makes the tools in /usr/sbin Mainstay's: through update-alternatives where the
// package has registered them, and otherwise by setting the originals aside.
func (h *Host) switchTools(ctx context.Context, r *record, o Options) error {
	if len(o.Tools) == 0 {
		return nil
	}
	if h.hasAlternatives(pacemakerTools) {
		if err := h.selectAlternative(ctx, r, pacemakerTools); err != nil || o.KeepCorosync {
			return err
		}
		return h.selectAlternative(ctx, r, corosyncTools)
	}
	for _, name := range o.Tools {
		path := "/usr/sbin/" + name
		target, _ := os.Readlink(h.Root + path) // most are not links
		if filepath.Base(target) == filepath.Base(h.Program) || o.KeepCorosync && strings.HasPrefix(name, "corosync-") {
			continue
		}
		if err := h.writeLink(r, path, h.Program); err != nil {
			return fmt.Errorf("replace %s: %w", path, err)
		}
	}
	return nil
}

func (h *Host) hasAlternatives(group string) bool {
	return h.exists("/var/lib/dpkg/alternatives/"+group) && h.exists(packagedTools+"/"+group)
}

func (h *Host) selectAlternative(ctx context.Context, r *record, group string) error {
	ours := packagedTools + "/" + group
	if _, known := r.Alternatives[group]; !known {
		out, err := h.Run(ctx, "update-alternatives", "--query", group)
		if err != nil {
			return err
		}
		r.Alternatives[group] = ""
		_, value, _ := strings.Cut(out, "\nValue: ")
		if value, _, _ = strings.Cut(value, "\n"); strings.Contains(out, "\nStatus: manual\n") && value != ours {
			r.Alternatives[group] = value
		}
		if err := h.saveRecord(r); err != nil {
			return err
		}
	}
	_, err := h.Run(ctx, "update-alternatives", "--quiet", "--set", group, ours)
	return err
}

func (h *Host) restoreAlternatives(ctx context.Context, choices map[string]string) error {
	for group, choice := range choices {
		if !h.hasAlternatives(group) {
			continue
		}
		argv := []string{"update-alternatives", "--quiet", "--auto", group}
		if choice != "" && h.exists(choice) {
			argv = []string{"update-alternatives", "--quiet", "--set", group, choice}
		}
		if _, err := h.Run(ctx, argv...); err != nil {
			return err
		}
	}
	return nil
}

// FindOriginalTool returns the path of one of Pacemaker's own tools, wherever a switch has left it.
func (h *Host) FindOriginalTool(name string) (string, error) {
	for _, path := range []string{"/usr/lib/mainstay/theirs/" + name, "/usr/sbin/" + name + asideSuffix, "/usr/sbin/" + name} {
		if target, err := filepath.EvalSymlinks(h.Root + path); err == nil && filepath.Base(target) != filepath.Base(h.Program) {
			return path, nil
		}
	}
	return "", failure.Newf(failure.Failed, "cannot find Pacemaker's own %s", name).
		WithRemedy("install or reinstall Pacemaker's command-line tools")
}

// restoreUnrecorded switches a node that was migrated by hand, without a record: Pacemaker takes
// over the enablement of Mainstay, and the tools return to automatic mode.
func (h *Host) restoreUnrecorded(ctx context.Context, enable bool) error {
	if enable && h.findUnit(pacemakerUnit) != "" && h.exists(adminDir+"/multi-user.target.wants/mainstay.service") {
		if _, err := h.Run(ctx, "systemctl", "enable", corosyncUnit, pacemakerUnit); err != nil {
			return err
		}
	}
	choices := map[string]string{}
	for _, group := range []string{pacemakerTools, corosyncTools} {
		if target, _ := os.Readlink(h.Root + "/etc/alternatives/" + group); filepath.Dir(target) == packagedTools {
			choices[group] = ""
		}
	}
	return h.restoreAlternatives(ctx, choices)
}
