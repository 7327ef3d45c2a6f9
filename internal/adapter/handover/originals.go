package handover

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

const (
	toolDir = "/usr/sbin"
	// daemonDir is where crmsh and pcs of the RPM distributions ask the daemons for their options.
	daemonDir = "/usr/libexec/pacemaker"
	// packagedTools has a link for every name that the program answers to.
	packagedTools = "/usr/lib/mainstay/tools"
)

func isToolPath(path string) bool {
	return filepath.Dir(path) == toolDir && path != policyFile || filepath.Dir(path) == daemonDir
}

// listToolPaths returns the paths that must lead to this program. The RPM adds its own names, but
// shells and daemons only where the original is not installed.
func (h *Host) listToolPaths(o Options) (paths []string) {
	for _, name := range o.Tools {
		paths = append(paths, toolDir+"/"+name)
	}
	for _, link := range h.glob(packagedTools + "/*") {
		name := filepath.Base(link)
		path, yields := toolDir+"/"+name, name == "crm" || name == "pcs"
		if strings.HasPrefix(name, "pacemaker-") {
			path, yields = daemonDir+"/"+name, true
		}
		if h.hasRPM() && (!yields || !h.exists(path) && !h.exists("/usr/bin/"+name)) {
			paths = append(paths, path)
		}
	}
	return slices.DeleteFunc(paths, func(path string) bool {
		return (o.KeepCorosync || h.Remote) && strings.HasPrefix(path, toolDir+"/corosync-")
	})
}

// isReinstalled reports whether a package has put a tool in the place of a recorded link. Those
// links are absolute, whichever copy of the program made them.
func (h *Host) isReinstalled(r *record, path string) bool {
	_, known := r.Replaced[path]
	target, _ := os.Readlink(h.Root + path) // most are not links
	return known && isToolPath(path) && h.exists(path) && !filepath.IsAbs(target)
}

// linkTool keeps the newest original, because only that one fits the installed libraries.
func (h *Host) linkTool(r *record, path string) error {
	if target, _ := os.Readlink(h.Root + path); filepath.Base(target) == filepath.Base(h.Program) {
		return nil
	}
	if h.isReinstalled(r, path) {
		if err := h.dropOriginal(r, path, true); err != nil {
			return err
		}
	}
	return h.writeLink(r, path, h.Program)
}

// forgetErasedTools deletes the original of each link that rpm has erased in its place.
func (h *Host) forgetErasedTools(r *record) error {
	for path, existed := range r.Replaced {
		if existed && isToolPath(path) && !h.exists(path) {
			if err := h.dropOriginal(r, path, false); err != nil {
				return err
			}
		}
	}
	return nil
}

// dropOriginal deletes the copy that was set aside, and records whether a newer one follows.
func (h *Host) dropOriginal(r *record, path string, replaced bool) error {
	if r.Replaced[path] != replaced {
		r.Replaced[path] = replaced
		if err := h.saveRecord(r); err != nil {
			return err
		}
	}
	return removeFile(h.Root + path + asideSuffix)
}
