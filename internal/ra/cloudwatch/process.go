package cloudwatch

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/pure/hang"
)

// process identifies a process, even if its ID is reused.
type process struct {
	pid     int
	started uint64
}

func (p process) dir() string { return "/proc/" + strconv.Itoa(p.pid) }

// readText returns "" for a process that has exited.
func readText(path string) string {
	text, _ := os.ReadFile(path)
	return string(text)
}

func readLink(path string) string {
	target, _ := os.Readlink(path) // as in readText
	return target
}

// parseStat reads proc_pid_stat(5). The state is "" if the text is incomplete.
func parseStat(text string) (state string, started uint64) {
	f := strings.Fields(text[strings.LastIndexByte(text, ')')+1:])
	if len(f) < 20 {
		return "", 0
	}
	started, _ = strconv.ParseUint(f[19], 10, 64)
	return f[0], started
}

// readState returns "" once the process has exited.
func (p process) readState() string {
	if state, started := parseStat(readText(p.dir() + "/stat")); started == p.started && state != "Z" {
		return state
	}
	return ""
}

// readDemand returns a thread's time on a CPU and in a run queue, or 0 if the kernel does not count it.
func readDemand(dir string) time.Duration {
	var running, waiting time.Duration
	_, _ = fmt.Sscan(readText(dir+"/schedstat"), &running, &waiting)
	return running + waiting
}

func readActivity(processes []process) (a hang.Activity) {
	for _, p := range processes {
		threads, _ := filepath.Glob(p.dir() + "/task/*") // the pattern is valid
		for _, dir := range threads {
			state, _ := parseStat(readText(dir + "/stat"))
			a.Runnable = a.Runnable || state == "R"
			a.InKernel = a.InKernel || state == "D"
			a.Traced = a.Traced || state == "t"
			a.Demand += readDemand(dir)
		}
	}
	return a
}

func (p process) kill() error {
	handle, err := os.FindProcess(p.pid) // a pidfd, which keeps referring to the process that is compared below
	if err != nil {
		return err
	}
	defer handle.Release()
	if p.readState() == "" {
		return nil
	}
	if err := handle.Kill(); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("kill process %d: %w", p.pid, err)
	}
	return nil
}

// census lists the IDs of the processes by systemd service.
type census map[string][]int

func takeCensus() census {
	c := census{}
	entries, _ := os.ReadDir("/proc") // without it, nothing is found and nothing is killed
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil || readLink("/proc/"+e.Name()+"/exe") == "" { // most are kernel threads
			continue
		}
		for line := range strings.Lines(readText("/proc/" + e.Name() + "/cgroup")) { // one for each hierarchy
			if unit, ok := strings.CutSuffix(filepath.Base(line), ".service\n"); ok && !slices.Contains(c[unit], pid) {
				c[unit] = append(c[unit], pid)
			}
		}
	}
	return c
}

// find returns the processes of a check, the oldest first. It omits those of containers and routers.
func (c census) find(check blueprint.HealthCheck) (found []process) {
	pids := c[check.Unit]
	if check.PIDFile != "" {
		pids = []int{0}
		_, _ = fmt.Sscan(readText(check.PIDFile), &pids[0]) // there is no process 0
	}
	for _, pid := range pids {
		p := process{pid: pid}
		_, p.started = parseStat(readText(p.dir() + "/stat"))
		program := filepath.Base(readLink(p.dir() + "/exe"))
		shares := func(namespace string) bool { return readLink(p.dir()+namespace) == readLink("/proc/self"+namespace) }
		if slices.ContainsFunc(check.Programs, func(name string) bool { return strings.HasPrefix(program, name) }) &&
			shares("/ns/net") && shares("/ns/pid") {
			found = append(found, p)
		}
	}
	slices.SortFunc(found, func(a, b process) int { return cmp.Or(cmp.Compare(a.started, b.started), a.pid-b.pid) })
	return found
}
