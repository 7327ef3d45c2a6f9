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

// FindProcess returns the PID of a daemon with one of the names, or 0. It reads /proc below root,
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
		if !slices.Contains(names, strings.TrimSpace(string(name))) || isQuery(dir) {
			continue
		}
		if net, err := os.Readlink(dir + "/ns/net"); err == nil && net == own {
			return pid
		}
	}
	return 0
}

// isQuery reports whether a process is not a daemon, although it has a daemon's name. Resource
// agents run "pacemakerd --features" in every operation. A process that is exiting has no arguments.
func isQuery(dir string) bool {
	line, _ := os.ReadFile(dir + "/cmdline")
	queries := []string{"--features", "-F", "--version", "-$", "-v", "-t", "--help", "-h", "-?", "metadata"}
	return len(line) == 0 || slices.ContainsFunc(strings.Split(string(line), "\x00"), func(arg string) bool { return slices.Contains(queries, arg) })
}
