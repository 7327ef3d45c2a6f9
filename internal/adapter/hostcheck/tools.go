package hostcheck

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"mainstay/internal/host"
	"mainstay/ops"
)

// toolDir holds the tools that a switch replaces. pcs and many hooks call them by this path.
const toolDir = "/usr/sbin/"

// findForeignTools reports the names that lead to another program, or will still do so after a switch.
func (c Checker) findForeignTools(switched bool) []ops.HostProblem {
	var restored, shadowing []string
	for _, name := range slices.Sorted(slices.Values(c.Tools)) {
		if c.KeepCorosync && strings.HasPrefix(name, "corosync-") {
			continue
		}
		usual := c.findForeignTarget(toolDir + name)
		if switched && usual != "" {
			restored = append(restored, toolDir+name)
		}
		for _, dir := range []string{"/usr/local/sbin/", "/usr/local/bin/"} { // these come first in PATH
			if target := c.findForeignTarget(dir + name); target != "" && target != usual {
				shadowing = append(shadowing, dir+name)
			}
		}
	}
	paths, remedy := restored, `run "mainstay migrate switch mainstay"`
	if len(restored) == 0 {
		paths, remedy = shadowing, "remove them, or make them call the tools in /usr/sbin"
	}
	if len(paths) == 0 {
		return nil
	}
	const shown = 5
	list := strings.Join(paths[:min(len(paths), shown)], ", ")
	if len(paths) > shown {
		list += fmt.Sprintf(" and %d more", len(paths)-shown)
	}
	return newProblem(ops.HostTools, "these tools do not lead to Mainstay: "+list, remedy)
}

// findForeignTarget returns the program to which a path leads, or "" if that is Mainstay or missing.
func (c Checker) findForeignTarget(path string) string {
	target, err := filepath.EvalSymlinks(c.Host.Root + path)
	name := filepath.Base(target)
	if err != nil || name == filepath.Base(c.Host.Program) || strings.HasPrefix(name, host.Program) {
		return ""
	}
	return target
}
