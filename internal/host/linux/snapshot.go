package linux

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"mainstay/internal/host"
)

const (
	// evidenceTimeout is the longest that evidence delays a signal or a result.
	evidenceTimeout = 500 * time.Millisecond
	// A read of /proc cannot be interrupted, so these also limit the threads that can be stuck.
	maxSnapshots      = 4
	maxProcessReaders = 2 * maxProcesses
)

// snapshotter records what processes are waiting for, and how busy the host is.
type snapshotter struct {
	proc           string // where procfs is mounted
	timeout        time.Duration
	scans, readers slots
}

func newSnapshotter() *snapshotter {
	return &snapshotter{"/proc", evidenceTimeout, make(slots, maxSnapshots), make(slots, maxProcessReaders)}
}

// slots limits how many calls that may hang run at a time.
type slots chan struct{}

// run reports whether work has finished before ctx ended. If not, work may still be running.
func (s slots) run(ctx context.Context, work func()) bool {
	select {
	case s <- struct{}{}:
	case <-ctx.Done():
		return false
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		work()
		<-s
	}()
	select {
	case <-done:
		return true
	case <-ctx.Done():
		return false
	}
}

// take returns what it has read by the end of ctx or of the timeout. list names the candidates for
// the process tree, which selectTree reduces to those of leader.
func (s *snapshotter) take(ctx context.Context, leader int, list func() []int) *host.Evidence {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	var mu sync.Mutex
	var pressure []string
	var found []processInfo
	complete := s.scans.run(ctx, func() {
		lines := s.readPressure()
		mu.Lock()
		pressure = lines
		mu.Unlock()
		for _, pid := range list() {
			if ctx.Err() != nil {
				return
			}
			if info, ok := s.readStatus(pid); ok {
				mu.Lock()
				found = append(found, info)
				mu.Unlock()
			}
		}
	})
	mu.Lock()
	e, tree := &host.Evidence{Pressure: pressure}, selectTree(found, leader)
	mu.Unlock()
	if more := len(tree) - maxProcesses; more > 0 {
		tree, e.Missing = tree[:maxProcesses], []string{fmt.Sprintf("%d more processes", more)}
	}
	var readers sync.WaitGroup
	for i := range tree {
		readers.Go(func() { tree[i] = s.addDetails(ctx, tree[i]) })
	}
	readers.Wait()
	for _, info := range tree {
		e.Processes = append(e.Processes, info.format()...)
	}
	if !complete || ctx.Err() != nil {
		e.Missing = append(e.Missing, fmt.Sprintf("some process details: /proc was not read within %v", s.timeout))
	}
	return e
}

// takeOfGroup is take for the leader of a process group.
func (s *snapshotter) takeOfGroup(leader int) *host.Evidence {
	return s.take(context.Background(), leader, func() []int {
		pids := listProcesses()
		slices.Sort(pids)
		at, _ := slices.BinarySearch(pids, leader)
		return slices.Concat(pids[at:], pids[:at]) // the likely ones first, in case time runs out
	})
}

// examineHost returns the evidence for a command that timed out without a process.
func (p *procs) examineHost(c host.Cmd, missing ...string) *host.Evidence {
	if !c.Examine {
		return nil
	}
	e := p.snapshots.take(context.Background(), 0, func() []int { return nil })
	e.Missing = append(e.Missing, missing...)
	return e
}

// read returns the beginning of a file in procfs, or "" if the process or the kernel feature is missing.
func (s *snapshotter) read(name string) string {
	f, err := os.Open(s.proc + "/" + name)
	if err != nil {
		return ""
	}
	defer f.Close()
	text, _ := io.ReadAll(io.LimitReader(f, 4096))
	return string(text)
}

// findField returns the value of a "Name: value" line.
func findField(text, name string) string {
	for line := range strings.Lines(text) {
		if value, ok := strings.CutPrefix(line, name+":"); ok {
			return strings.TrimSpace(value)
		}
	}
	return ""
}

// findNumber returns the first number of such a line, or 0.
func findNumber(text, name string) int {
	n, _ := strconv.Atoi(strings.Fields(findField(text, name) + " 0")[0])
	return n
}

func (s *snapshotter) readPressure() (lines []string) {
	var shares []string
	for _, kind := range [][2]string{{"cpu", "CPU"}, {"memory", "memory"}, {"io", "I/O"}} {
		var percent float64
		if _, err := fmt.Sscanf(s.read("pressure/"+kind[0]), "some avg10=%f", &percent); err == nil {
			shares = append(shares, fmt.Sprintf("%s %.0f%%", kind[1], percent))
		}
	}
	if shares == nil {
		lines = append(lines, "the kernel reports no pressure (boot option psi=1)")
	} else {
		lines = append(lines, "share of the last 10s in which tasks waited: "+strings.Join(shares, ", "))
	}
	load, _, _ := strings.Cut(s.read("loadavg"), " ")
	if memory := s.read("meminfo"); memory != "" {
		mib := func(name string) int { return findNumber(memory, name) >> 10 }
		lines = append(lines, fmt.Sprintf("load %s; %d of %d MiB available; %d MiB waiting to be written",
			load, mib("MemAvailable"), mib("MemTotal"), mib("Dirty")+mib("Writeback")))
	}
	return lines
}
