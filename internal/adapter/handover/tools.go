package handover

import (
	"context"
	"fmt"
	"path/filepath"

	"mainstay/internal/api/failure"
)

// The scripts of the packages. Only the Debian package has toolsScript.
const (
	toolsScript  = "/usr/lib/mainstay/alternatives"
	agentsScript = "/usr/lib/mainstay/agents"
)

// The groups of tools that toolsScript switches.
const (
	pacemakerTools = "crm_mon"
	corosyncTools  = "corosync-cfgtool"
)

// switchTools makes the tools in /usr/sbin Mainstay's, and links the agents that the package
// ships. The Debian package diverts the original tools; elsewhere they are set aside.
func (h *Host) switchTools(ctx context.Context, r *record, o Options) error {
	if h.exists(toolsScript) {
		if _, err := h.Run(ctx, toolsScript, "take", pacemakerTools); err != nil || o.KeepCorosync {
			return err
		}
		_, err := h.Run(ctx, toolsScript, "take", corosyncTools)
		return err
	}
	for _, path := range h.listToolPaths(o) {
		if err := h.linkTool(r, path); err != nil {
			return fmt.Errorf("replace %s: %w", path, err)
		}
	}
	if !h.exists(agentsScript) {
		return nil
	}
	_, err := h.Run(ctx, agentsScript, "link")
	return err
}

// releaseTools undoes what switchTools did through the package's scripts. It must follow the
// restoration of the recorded files.
func (h *Host) releaseTools(ctx context.Context) (err error) {
	if err := removeFile(h.Root + agentsFenceHelper); err != nil {
		return err
	}
	switch {
	case h.exists(toolsScript):
		_, err = h.Run(ctx, toolsScript, "release")
	case h.exists(agentsScript) && (h.HasOriginalTool("pacemakerd") || h.HasOriginalTool("pacemaker-remoted")):
		_, err = h.Run(ctx, agentsScript, "unlink-unused")
	}
	return err
}

// HasOriginalTool reports whether the original of a program in /usr/sbin is installed.
func (h *Host) HasOriginalTool(name string) bool {
	_, err := h.FindOriginalTool(name)
	return err == nil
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
// over the enablement of Mainstay, and gets its tools back.
func (h *Host) restoreUnrecorded(ctx context.Context, enable bool) error {
	if enable && h.findUnit(h.PacemakerUnit()) != "" && h.exists(adminDir+"/multi-user.target.wants/"+h.MainstayUnit().Name) {
		argv := []string{"systemctl", "enable", corosyncUnit, pacemakerUnit}
		if h.Remote {
			argv = []string{"systemctl", "enable", remoteUnit}
		}
		if _, err := h.Run(ctx, argv...); err != nil {
			return err
		}
	}
	return h.releaseTools(ctx)
}
