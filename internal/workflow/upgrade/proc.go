package upgrade

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"mainstay/internal/host/linux"
	"mainstay/internal/ra/inspect"
)

func procPath(pid int, name string) string { return "/proc/" + strconv.Itoa(pid) + "/" + name }

// stat is a part of proc_pid_stat(5). It is zero for a process that does not exist.
type stat struct{ state, parent, group, session, childFaults string }

func readStat(path string) stat {
	text, _ := os.ReadFile(path)
	f := strings.Fields(string(text[bytes.LastIndexByte(text, ')')+1:])) // the name may contain anything
	if len(f) < 9 {
		return stat{}
	}
	return stat{state: f[0], parent: f[1], group: f[2], session: f[3], childFaults: f[8]}
}

// readList reads a process's cmdline or environ.
func readList(pid int, name string) []string {
	text, _ := os.ReadFile(procPath(pid, name))
	return strings.FieldsFunc(string(text), func(r rune) bool { return r == 0 })
}

func listThreads(pid int) []string {
	threads, _ := filepath.Glob(procPath(pid, "task/*")) // the pattern is valid
	return threads
}

// listChildren is exact only while the parent is frozen.
func listChildren(pid int) []int {
	var children []int
	for _, thread := range listThreads(pid) {
		text, err := os.ReadFile(thread + "/children")
		if err != nil { // the kernel lacks CONFIG_PROC_CHILDREN
			return searchChildren(pid)
		}
		for word := range strings.FieldsSeq(string(text)) {
			child, _ := strconv.Atoi(word)
			children = append(children, child)
		}
	}
	return children
}

func searchChildren(pid int) []int {
	var children []int
	entries, _ := os.ReadDir("/proc")
	for _, e := range entries {
		if child, err := strconv.Atoi(e.Name()); err == nil && readStat(procPath(child, "stat")).parent == strconv.Itoa(pid) {
			children = append(children, child)
		}
	}
	return children
}

// runsProgram reports whether a process runs the file that is now at a path.
func runsProgram(pid int, path string) bool { return isSameFile(procPath(pid, "exe"), path) }

func isSameFile(a, b string) bool {
	first, err := os.Stat(a)
	second, err2 := os.Stat(b)
	return err == nil && err2 == nil && os.SameFile(first, second)
}

// agentScanner finds the children of a daemon that must not be interrupted.
type agentScanner struct {
	daemon int
	// monitors were identified earlier. One that has exited no longer shows its arguments.
	monitors map[int]bool
}

func newAgentScanner(daemon int) *agentScanner { return &agentScanner{daemon, map[int]bool{}} }

func (s *agentScanner) findBusy() string {
	for _, pid := range listChildren(s.daemon) {
		if s.monitors[pid] {
			continue
		}
		st, id := readStat(procPath(pid, "stat")), strconv.Itoa(pid)
		if st.state == "" { // a daemon that is not frozen has collected it
			continue
		}
		args := readList(pid, "cmdline")
		// Every agent leads a process group, and the console also a session.
		if (st.group != id || st.session == id) && !isDaemonTask(args) {
			continue
		}
		if busy := describeAgent(args, readList(pid, "environ")); busy != "" {
			return busy
		}
		s.monitors[pid] = true
	}
	return ""
}

// listMonitors returns the children that findBusy has accepted, except alerts, which should be delivered.
func (s *agentScanner) listMonitors() []int {
	isAlert := func(setting string) bool { return strings.HasPrefix(setting, "CRM_alert_kind=") }
	return slices.DeleteFunc(listChildren(s.daemon), func(pid int) bool {
		return !s.monitors[pid] || slices.ContainsFunc(readList(pid, "environ"), isAlert)
	})
}

func isDaemonTask(args []string) bool {
	return len(args) > 0 && args[0] == linux.SupervisorName || len(args) == 3 && args[1] == "openstack" && args[2] == "task"
}

// describeAgent returns "" only for an agent that is known to change nothing. Fence agents read
// their action from standard input, so they never qualify.
func describeAgent(args, env []string) string {
	if len(args) == 0 {
		return "an agent that is starting or exiting"
	}
	getenv := func(name string) string {
		if i := slices.IndexFunc(env, func(e string) bool { return strings.HasPrefix(e, name+"=") }); i >= 0 {
			return env[i][len(name)+1:]
		}
		return ""
	}
	interval, _ := strconv.Atoi(getenv("OCF_RESKEY_CRM_meta_interval"))
	op := args[len(args)-1]
	switch {
	case isDaemonTask(args):
	case args[0] == inspect.ProcessName:
		return ""
	case slices.Contains([]string{"monitor", "status", "meta-data", "metadata"}, op), getenv("CRM_alert_kind") != "":
		return ""
	case interval > 0 && getenv("OCF_RESKEY_CRM_meta_name") == "monitor": // the agent has run another program
		return ""
	}
	if rsc := getenv("OCF_RESOURCE_INSTANCE"); rsc != "" {
		return "the agent of " + rsc
	}
	// Other arguments may be secret.
	if len(args) > 1 && filepath.IsAbs(args[1]) && !isDaemonTask(args) { // a script follows its interpreter
		return args[1]
	}
	return args[0]
}
