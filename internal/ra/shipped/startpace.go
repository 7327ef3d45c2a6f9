package shipped

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"syscall"
	"time"

	"mainstay/agent"
	"mainstay/cib"
)

const (
	// paceStep is how often a start's use of the CPU is sampled.
	paceStep = 2 * time.Second
	// idleTurn ends the turn of a start that needs no CPU. It may be waiting for the next in line.
	idleTurn = 6 * time.Second
	// longestTurn ends the turn of a start that spins.
	longestTurn = 3 * time.Minute
)

// cpuTimes is how long a process has run, and how long it has waited for a CPU.
type cpuTimes struct{ ran, waited time.Duration }

// startPacer limits how many services of a node start at once, and gives a start more time on a
// loaded host. The turns are file locks, so an agent that is killed gives up its own.
type startPacer struct {
	dir      string // of the locks
	turns    int
	maxQueue time.Duration // after which a start proceeds without a turn
	timeout  time.Duration // does not count the time spent waiting for a turn or a CPU
	sample   func(context.Context) map[int]cpuTimes
}

// pace runs a start, under a startPacer if the operation has the meta-attribute unloaded-timeout.
func (d *daemon) pace(ctx context.Context, k keeper, start func(context.Context) error) error {
	text := d.Env("OCF_RESKEY_CRM_meta_unloaded_timeout")
	if text == "" {
		return start(ctx)
	}
	timeout, err := cib.ParseDuration(text)
	if err != nil || timeout <= 0 {
		return failf(agent.NotConfigured, "invalid unloaded-timeout %q: expected a duration such as 300s", text)
	}
	p := startPacer{dir: filepath.Dir(d.stateFile("")), turns: max(1, runtime.NumCPU()/2), timeout: timeout,
		sample: func(ctx context.Context) map[int]cpuTimes { return readCPUTimes(listStarting(ctx, k)) }}
	if !d.spec.IssuesTokens { // all others need Keystone
		p.maxQueue = (d.limit - timeout) / 3
	}
	return p.run(ctx, start)
}

// listStarting includes the processes of units that are still activating. An error costs one sample.
func listStarting(ctx context.Context, k keeper) (pids []int) {
	switch k := k.(type) {
	case *program:
		_, pids, _ = k.own()
	case *units:
		for _, unit := range k.names {
			more, _ := k.Units.Processes(ctx, unit)
			pids = append(pids, more...)
		}
	}
	return pids
}

func readCPUTimes(pids []int) map[int]cpuTimes {
	out := map[int]cpuTimes{}
	for _, pid := range pids {
		var t cpuTimes
		text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/schedstat", pid)) // it may have exited
		if _, err := fmt.Sscan(string(text), &t.ran, &t.waited); err == nil {
			out[pid] = t
		}
	}
	return out
}

func (p startPacer) run(ctx context.Context, start func(context.Context) error) error {
	endTurn := p.awaitTurn(ctx)
	defer endTurn()
	ctx, cancel := context.WithCancel(ctx)
	expired := make(chan bool)
	go func() {
		result := p.watch(ctx, endTurn)
		cancel()
		expired <- result
	}()
	err := start(ctx)
	if cancel(); <-expired && err != nil {
		return fmt.Errorf("not started within the unloaded-timeout of %v: %w", p.timeout, err)
	}
	return err
}

// awaitTurn returns the function that ends the turn. A lock that does not work delays no start.
func (p startPacer) awaitTurn(ctx context.Context) (end func()) {
	ctx, cancel := context.WithTimeout(ctx, p.maxQueue)
	defer cancel()
	_ = os.MkdirAll(p.dir, 0o755) // the next call fails too
	for {
		for i := range p.turns {
			f, err := os.OpenFile(filepath.Join(p.dir, fmt.Sprintf("start-turn-%d.lock", i)), os.O_CREATE, 0o600)
			if err != nil {
				return func() {}
			}
			if syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) != syscall.EWOULDBLOCK {
				return sync.OnceFunc(func() { f.Close() })
			}
			f.Close()
		}
		select {
		case <-ctx.Done():
			return func() {}
		case <-time.After(2 * step):
		}
	}
}

// watch follows a start until ctx ends, or reports that it has used up its time.
func (p startPacer) watch(ctx context.Context, endTurn func()) (expired bool) {
	began, known := time.Now(), map[int]cpuTimes{}
	var excused time.Duration
	for active := began; time.Since(began)-excused < p.timeout; {
		select {
		case <-ctx.Done():
			return false
		case <-time.After(paceStep):
		}
		var most cpuTimes // workers wait at the same time, so their times do not add up
		for pid, t := range p.sample(ctx) {
			most = cpuTimes{max(most.ran, t.ran-known[pid].ran), max(most.waited, t.waited-known[pid].waited)}
			known[pid] = t
		}
		if excused += most.waited; most.ran+most.waited > paceStep/10 {
			active = time.Now()
		}
		if time.Since(active) >= idleTurn || time.Since(began) >= longestTurn {
			endTurn()
		}
	}
	return true
}
