package linux

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// An agent cannot be told from a service by looking at it: a service inherits its environment, and
// may put its workers into process groups of their own. So agents are recorded when they start.

// agentRecords are directories with an empty file, named by identifyProcess, for each agent that
// runs without a supervisor. The first directory that accepts the file is used.
type agentRecords []string

// locateAgentRecords falls back on the state directory, because an unusable run directory is what
// leaves even a start without a supervisor.
func locateAgentRecords(runsDir, stateDir string) agentRecords {
	if runsDir == "" {
		return nil
	}
	dir := runsDir + ".pids"
	if stateDir == "" {
		return agentRecords{dir}
	}
	return agentRecords{dir, filepath.Join(stateDir, filepath.Base(dir))}
}

// add returns the path of the new record, or "" if there is none.
func (r agentRecords) add(pid int) (path string, err error) {
	name := identifyProcess(pid)
	if name == "" {
		return "", nil
	}
	for _, dir := range r {
		path = filepath.Join(dir, name)
		if err = os.WriteFile(path, nil, 0o600); errors.Is(err, fs.ErrNotExist) {
			_ = os.Mkdir(dir, 0o700) // the start of another agent may have been faster
			err = os.WriteFile(path, nil, 0o600)
		}
		if err == nil {
			return path, nil
		}
	}
	return "", err
}

func (r agentRecords) listRunning() (pids []int) {
	for _, dir := range r {
		entries, _ := os.ReadDir(dir) // it is created with the first record
		for _, e := range entries {
			number, _, _ := strings.Cut(e.Name(), ".")
			if pid, err := strconv.Atoi(number); err == nil && identifyProcess(pid) == e.Name() {
				pids = append(pids, pid)
			}
		}
	}
	return pids
}

// RecordAgent has the next EndOrphans kill an agent of a daemon that is too old to record it.
func RecordAgent(runsDir string, pid int) error {
	_, err := locateAgentRecords(runsDir, "").add(pid)
	return err
}

// orphanWait bounds how long EndOrphans waits for what it killed.
const orphanWait = 2 * time.Second

// EndOrphans kills the process groups of an earlier daemon's agents that are still running, and
// whose results nobody can collect: they must not go on beside the recovery. The arguments are
// Config.Runs and Config.StateDir. It returns how many it killed.
func EndOrphans(runsDir, stateDir string) int {
	records := locateAgentRecords(runsDir, stateDir)
	var killed []int
	for _, pid := range slices.Concat(records.listRunning(), findAbandoned(runsDir), findUncollectable(runsDir)) {
		if pid > 1 && syscall.Kill(-pid, syscall.SIGKILL) == nil {
			killed = append(killed, pid)
		}
	}
	for _, dir := range records {
		_ = os.RemoveAll(dir) // an outdated record matches no process
	}
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for end := time.Now().Add(orphanWait); anyAlive(killed) && time.Now().Before(end); {
		<-tick.C
	}
	return len(killed)
}

// findAbandoned lists the agents that have outlived their supervisors.
func findAbandoned(runsDir string) (pids []int) {
	entries, _ := os.ReadDir(runsDir) // see findUncollectable
	for _, e := range entries {
		f, err := os.Open(filepath.Join(runsDir, e.Name()))
		if err != nil {
			continue
		}
		if !isLocked(f) {
			if run, _ := readRecord(f); run.Result == nil && isAgentRunning(run, f) {
				pids = append(pids, run.PID)
			}
		}
		f.Close()
	}
	return pids
}

func isAgentRunning(run runEvent, record *os.File) bool {
	if run.Process != "" {
		return identifyProcess(run.PID) == run.Process
	}
	// A supervisor of release 0.1.0 wrote only the ID, right after it had started the agent.
	info, err := record.Stat()
	s := readProcessStat(run.PID)
	return err == nil && s.alive && (boottime()-s.started-time.Since(info.ModTime())).Abs() < time.Second
}

// findUncollectable lists the agents whose records were deleted. Their supervisors still have them open.
func findUncollectable(runsDir string) (pids []int) {
	home, err := filepath.EvalSymlinks(filepath.Dir(runsDir))
	if err != nil {
		return nil // no daemon was ever there
	}
	for _, supervisor := range listProcesses() {
		link := procFile(supervisor, "fd/"+strconv.Itoa(recordFD))
		target, _ := os.Readlink(link)
		if !strings.HasSuffix(target, " (deleted)") ||
			filepath.Dir(target) != filepath.Join(home, filepath.Base(runsDir)) || !seesSameDirectory(supervisor, home) {
			continue
		}
		if f, err := os.Open(link); err == nil {
			if run, _ := readRecord(f); readProcessStat(run.PID).parent == supervisor {
				pids = append(pids, run.PID)
			}
			f.Close()
		}
	}
	return pids
}

// seesSameDirectory is false for a process in a container, where the same path is another place.
func seesSameDirectory(pid int, path string) bool {
	here, err := os.Stat(path)
	there, err2 := os.Stat(procFile(pid, "root"+path))
	return err == nil && err2 == nil && os.SameFile(here, there)
}
