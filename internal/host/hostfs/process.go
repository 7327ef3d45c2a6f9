package hostfs

import (
	"os"
	"slices"
	"strconv"
	"strings"
)

// PacemakerDaemons returns the process names, as the kernel truncates them, that show that
// Pacemaker is running. The controller outlives a pacemakerd that was killed.
func PacemakerDaemons() []string { return []string{"pacemakerd", "pacemaker-contr"} }

// FindProcess returns the PID of a process with one of the names, or 0. It reads /proc below root,
// and ignores other network namespaces, whose processes belong to containers.
func FindProcess(root string, names ...string) int {
	own, _ := os.Readlink(root + "/proc/self/ns/net")
	entries, _ := os.ReadDir(root + "/proc")
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil {
			continue
		}
		dir := root + "/proc/" + e.Name()
		name, _ := os.ReadFile(dir + "/comm") // the process may have exited
		if !slices.Contains(names, strings.TrimSpace(string(name))) {
			continue
		}
		if net, err := os.Readlink(dir + "/ns/net"); err == nil && net == own {
			return pid
		}
	}
	return 0
}
