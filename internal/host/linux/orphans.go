package linux

import (
	"bytes"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// orphanWait bounds how long EndOrphans waits for what it killed.
const orphanWait = 2 * time.Second

// EndOrphans kills the agents that outlived an earlier daemon without a supervisor,
// with all that they are waiting for; what they left running as a service goes on.
// Nobody can learn their results, and they must not go on beside the recovery. mark is a
// NAME=/path in the agents' environment that no other program has; the path leads them
// to the directory that it leads this daemon to. In a container or a playground's node
// on this machine the same path is another place. It returns how many it killed.
func EndOrphans(mark string) int {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return 0
	}
	_, path, _ := strings.Cut(mark, "=")
	home, err := os.Stat(filepath.Dir(path))
	if err != nil {
		return 0 // no daemon was ever there
	}
	var killed []int
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err == nil && pid != os.Getpid() && isAgent(pid, mark) && livesIn(pid, filepath.Dir(path), home) && syscall.Kill(-pid, syscall.SIGKILL) == nil {
			killed = append(killed, pid)
		}
	}
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for end := time.Now().Add(orphanWait); anyAlive(killed) && time.Now().Before(end); {
		<-tick.C
	}
	return len(killed)
}

// isAgent tells whether a process was started as an agent and is not a service that
// an agent left behind: it leads a process group, as every agent does, but no
// session, as daemons do.
func isAgent(pid int, mark string) bool {
	dir := "/proc/" + strconv.Itoa(pid)
	env, err := os.ReadFile(dir + "/environ")
	if err != nil || !bytes.Contains(append([]byte{0}, env...), []byte("\x00"+mark+"\x00")) {
		return false
	}
	_, group, session, ok := stat(dir)
	return ok && group == pid && session != pid && !hasSupervisor(dir)
}

// hasSupervisor reports whether an agent has a supervisor whose record the next daemon can find.
func hasSupervisor(dir string) bool {
	status, _ := os.ReadFile(dir + "/status") // a process that has ended has no parent
	_, rest, _ := strings.Cut(string(status), "\nPPid:\t")
	parent, _, _ := strings.Cut(rest, "\n")
	command, _ := os.ReadFile("/proc/" + parent + "/cmdline")
	record, err := os.Readlink("/proc/" + parent + "/fd/" + strconv.Itoa(recordFD))
	return string(command) == SupervisorName+"\x00" && err == nil && !strings.HasSuffix(record, " (deleted)")
}

// livesIn tells whether a path is the same directory for a process.
func livesIn(pid int, path string, home os.FileInfo) bool {
	there, err := os.Stat("/proc/" + strconv.Itoa(pid) + "/root" + path)
	return err == nil && os.SameFile(there, home)
}

// stat reads state, process group and session (proc_pid_stat(5)).
func stat(dir string) (state string, group, session int, ok bool) {
	text, err := os.ReadFile(dir + "/stat")
	at := bytes.LastIndexByte(text, ')') // the name before it may hold anything
	if err != nil || at < 0 {
		return "", 0, 0, false
	}
	w := strings.Fields(string(text[at+1:]))
	if len(w) < 4 {
		return "", 0, 0, false
	}
	group, err = strconv.Atoi(w[2])
	if err != nil {
		return "", 0, 0, false
	}
	session, err = strconv.Atoi(w[3])
	return w[0], group, session, err == nil
}

func anyAlive(pids []int) bool {
	for _, pid := range pids {
		if state, _, _, ok := stat("/proc/" + strconv.Itoa(pid)); ok && state != "Z" {
			return true
		}
	}
	return false
}
