package linux

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

func procFile(pid int, name string) string { return "/proc/" + strconv.Itoa(pid) + "/" + name }

func listProcesses() (pids []int) {
	entries, _ := os.ReadDir("/proc") // without it, no process can be identified
	for _, e := range entries {
		if pid, err := strconv.Atoi(e.Name()); err == nil {
			pids = append(pids, pid)
		}
	}
	return pids
}

// processStat is a part of proc_pid_stat(5). It is zero for a process that has exited.
type processStat struct {
	alive   bool
	parent  int
	started time.Duration // since the boot
}

// clockTick is the unit of times in /proc on all supported architectures.
const clockTick = 10 * time.Millisecond

func readProcessStat(pid int) processStat {
	text, _ := os.ReadFile(procFile(pid, "stat"))
	f := strings.Fields(string(text[bytes.LastIndexByte(text, ')')+1:])) // the name may contain anything
	if len(f) < 20 || f[0] == "Z" {
		return processStat{}
	}
	parent, _ := strconv.Atoi(f[1])
	ticks, _ := strconv.ParseInt(f[19], 10, 64)
	return processStat{alive: true, parent: parent, started: time.Duration(ticks) * clockTick}
}

func anyAlive(pids []int) bool {
	return slices.ContainsFunc(pids, func(pid int) bool { return readProcessStat(pid).alive })
}

var readBootID = sync.OnceValue(func() string {
	text, _ := os.ReadFile("/proc/sys/kernel/random/boot_id") // the start time still tells processes apart
	return strings.TrimSpace(string(text))
})

// identifyProcess returns a name that no later process with this ID has, or "" if it has exited.
func identifyProcess(pid int) string {
	s := readProcessStat(pid)
	if !s.alive {
		return ""
	}
	return fmt.Sprintf("%d.%d.%s", pid, s.started/clockTick, readBootID())
}
