package linux

import (
	"context"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"mainstay/internal/host"
	"mainstay/internal/pure/workload"
)

// restartAllowance is how long an operator may take to start a server again after a clean shutdown.
const restartAllowance = 5 * time.Second

// serverWatches reports the exit of servers that OCF agents have started.
//
// Agents judge by a PID file, and their stop does nothing once that process is gone. Just after a
// crash this is wrong in ways that a periodic monitor rarely meets, so the report waits until:
//
//   - the process is reaped, because "kill -0" finds a zombie;
//   - its wrappers have exited, because mysqld_safe starts a new server, which has no PID file
//     during its recovery;
//   - no orphan or successor is left: a PostgreSQL backend that can still write, a worker that holds
//     the port, or the new server after a restart or binary upgrade.
//
// It opens no file of the service, because the Filesystem agent kills processes that have one open.
type serverWatches struct {
	put       func(host.Completion)
	allowance time.Duration

	mu     sync.Mutex
	cancel map[string]context.CancelFunc // by resource
}

func newServerWatches(put func(host.Completion)) *serverWatches {
	return &serverWatches{put: put, allowance: restartAllowance, cancel: map[string]context.CancelFunc{}}
}

// replace ends the watch of a resource, and begins a new one if it names programs. It does not block.
func (s *serverWatches) replace(resource string, w workload.Watch) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if cancel := s.cancel[resource]; cancel != nil {
		cancel()
		delete(s.cancel, resource)
	}
	if len(w.Programs) == 0 {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	s.cancel[resource] = cancel
	go s.begin(ctx, resource, w, boottime()-clockTick)
}

func (s *serverWatches) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, cancel := range s.cancel {
		cancel()
	}
}

// begin watches the servers that had started by a time. Later ones may be the monitor's own commands,
// such as "nginx -V". If instances cannot be told apart, the exit of any causes a monitor.
func (s *serverWatches) begin(ctx context.Context, resource string, w workload.Watch, startedBy time.Duration) {
	known := slices.DeleteFunc(findServers(w), func(p processID) bool { return p.started > startedBy })
	own := slices.DeleteFunc(slices.Clone(known), func(p processID) bool { return p.readLink("cwd") != w.Dir })
	if w.Dir == "" || len(own) == 0 {
		own = known
	}
	families := map[processID][]processID{}
	for _, server := range known {
		families[server] = nil
	}
	for _, server := range own {
		families[server] = server.withWrappers()
	}
	for _, server := range own {
		go func() {
			if s.awaitOutage(ctx, w, server, families) {
				s.put(host.Stirred{About: resource})
			}
		}()
	}
}

// awaitOutage waits until a server and its remnants are gone. It returns false if the watch has ended.
// families has a key for each server that was running, and lists the processes of those that are watched.
func (s *serverWatches) awaitOutage(ctx context.Context, w workload.Watch, server processID,
	families map[processID][]processID) bool {
	for awaited := families[server]; len(awaited) > 0; awaited = findRemnants(w, families) {
		for _, p := range awaited {
			if !p.awaitReaping(ctx) {
				return false
			}
		}
		if _, err := os.Lstat(w.PIDFile); err != nil && !waitOrCancel(ctx, s.allowance) {
			return false
		}
	}
	return ctx.Err() == nil
}

// findRemnants lists orphans, successors, and the wrappers of servers that have exited.
func findRemnants(w workload.Watch, families map[processID][]processID) (remnants []processID) {
	running := findServers(w)
	for _, p := range running {
		if _, known := families[p]; !known {
			remnants = append(remnants, p.withWrappers()...)
		}
	}
	for server, family := range families {
		if !slices.Contains(running, server) && slices.ContainsFunc(family, processID.exists) {
			remnants = append(remnants, family...)
		}
	}
	return remnants
}

// findServers lists the processes of a workload, except for workers and those in containers.
func findServers(w workload.Watch) (servers []processID) {
	namespace, _ := os.Readlink("/proc/self/ns/pid") // empty for all processes if there are no namespaces
	for _, pid := range listProcesses() {
		if !slices.Contains(w.Programs, readProgramName(pid)) {
			continue
		}
		stat := readProcessStat(pid)
		p := processID{pid, stat.started}
		if other := p.readLink("ns/pid"); !stat.alive || other != "" && other != namespace {
			continue
		}
		if !slices.Contains(w.Programs, readProgramName(stat.parent)) &&
			(w.Argument == "" || p.hasArgument(w.Argument)) {
			servers = append(servers, p)
		}
	}
	return servers
}

func readProgramName(pid int) string {
	name, _ := os.ReadFile(procFile(pid, "comm")) // empty once it is reaped
	return strings.TrimSpace(string(name))
}

// processID identifies a process, even if its number is reused.
type processID struct {
	pid     int
	started time.Duration
}

func (p processID) readLink(name string) string {
	target, _ := os.Readlink(procFile(p.pid, name)) // empty if it is unknown
	return target
}

func (p processID) hasArgument(argument string) bool {
	line, _ := os.ReadFile(procFile(p.pid, "cmdline")) // empty once it has exited
	return slices.Contains(strings.Split(string(line), "\x00"), argument)
}

// withWrappers returns the process and those ancestors that it does not share with this one.
func (p processID) withWrappers() []processID {
	shared := listAncestry(os.Getpid())
	wrappers := listAncestry(readProcessStat(p.pid).parent)
	return append(slices.DeleteFunc(wrappers, func(a processID) bool { return slices.Contains(shared, a) }), p)
}

// listAncestry returns a process and its ancestors below init.
func listAncestry(pid int) (line []processID) {
	for pid > 1 {
		stat := readProcessStat(pid)
		line, pid = append(line, processID{pid, stat.started}), stat.parent
	}
	return line
}

// exists is true for a zombie, too.
func (p processID) exists() bool {
	if stat := readProcessStat(p.pid); stat.alive {
		return stat.started == p.started
	}
	return readProgramName(p.pid) != ""
}

// awaitReaping polls for what a pidfd does not report, which is everything on an old kernel.
func (p processID) awaitReaping(ctx context.Context) bool {
	if p.exists() {
		ended(ctx, p.pid)
	}
	for pause := time.Millisecond; p.exists(); pause = min(2*pause, time.Second/2) {
		if !waitOrCancel(ctx, pause) {
			return false
		}
	}
	return ctx.Err() == nil
}

func waitOrCancel(ctx context.Context, d time.Duration) (elapsed bool) {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}
