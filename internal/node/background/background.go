// Package background keeps the scheduler and the garbage collector from delaying the event loop.
// It manages the daemon's thread priorities and heap.
package background

import (
	"log/slog"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/internal/host/linux"
)

// Runner runs long computations at ordinary priority in a real-time process.
//
// Lowering a thread is not enough. While the kernel keeps it waiting, it holds one of Go's
// GOMAXPROCS processors, and a garbage collection would stop the event loop until it runs again.
// So while there are such threads, the process has spare processors and automatic collection is
// off. Whatever stops the world goes through withRaised, which lends them the daemon's priority.
// See collectGarbage for the one exception to the spare processors.
//
// The event loop must not call its methods.
type Runner struct {
	log     *slog.Logger
	warned  sync.Once
	queries chan struct{} // one element for each running query
	collect func()        // runtime.GC, except in tests

	mu        sync.Mutex
	priority  linux.Priority // of the daemon
	threads   []int
	procs     int // GOMAXPROCS, and
	gcPercent int // GOGC, to restore after the last thread

	applyPriority func() // set by RaisePriority
	rival         uint32 // the highest real-time priority of a client
	lacksRealtime atomic.Bool
}

const (
	spareProcs     = 2 // for the event loop, and for an agent that is being started
	maxQueries     = 4
	heapCheckEvery = 20 * time.Millisecond
	markCheckEvery = 2 * time.Millisecond
	minGarbage     = 32 << 20 // bytes that are worth a collection
)

// NewRunner returns a Runner. A process needs only one.
func NewRunner(log *slog.Logger) *Runner {
	return &Runner{log: log, queries: make(chan struct{}, maxQueries), collect: runtime.GC}
}

// Run calls work on this goroutine, at ordinary priority. A nil Runner just calls it.
func (b *Runner) Run(work func()) {
	if b == nil {
		work()
		return
	}
	done := make(chan struct{})
	defer close(done)
	go b.collectUntil(done)
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	thread := unix.Gettid()
	b.withRaised(func() { b.add(thread) })
	defer b.withRaised(func() { b.remove(thread) })
	work()
}

// RunQuery is Run for work that clients can request in any amount. Each call costs a processor and
// changes of priority, so only a few run at once. They never delay a Run. work must not call it again.
func (b *Runner) RunQuery(work func()) {
	if b != nil {
		b.queries <- struct{}{}
		defer func() { <-b.queries }()
	}
	b.Run(work)
}

func (b *Runner) add(thread int) {
	if len(b.threads) == 0 {
		b.procs, b.gcPercent = runtime.GOMAXPROCS(0), debug.SetGCPercent(-1) // it waits for a running collection
	}
	b.threads = append(b.threads, thread)
	runtime.GOMAXPROCS(max(b.procs, len(b.threads)+spareProcs))
}

func (b *Runner) remove(thread int) {
	b.threads = slices.DeleteFunc(b.threads, func(t int) bool { return t == thread })
	if len(b.threads) > 0 {
		return
	}
	runtime.GOMAXPROCS(b.procs)
	if b.gcPercent >= 0 {
		debug.SetGCPercent(b.gcPercent)
	}
}

// collectUntil stands in for automatic garbage collection.
func (b *Runner) collectUntil(done <-chan struct{}) {
	tick := time.NewTicker(heapCheckEvery)
	defer tick.Stop()
	for {
		b.withRaised(func() { // readHeap spins until no thread is updating the statistics
			if h := readHeap(); h.objects > h.live+max(h.live/2, minGarbage) {
				b.collectGarbage()
			}
		})
		select {
		case <-done:
			return
		case <-tick.C:
		}
	}
}

// collectGarbage runs a collection, without the spare processors while it marks.
//
// To scan a running goroutine, the collector spins until it yields. The goroutine may be waiting for
// something at ordinary priority: a child of vfork(2), or its own thread if that is new. With no more
// processors than CPUs, the processor that it holds leaves a CPU free for that. Otherwise both would
// wait until the kernel throttles real-time work.
//
// Sweeping needs the spare processors, because it yields to the computation after each span.
func (b *Runner) collectGarbage() {
	all := runtime.GOMAXPROCS(min(b.procs, runtime.NumCPU()))
	before := readHeap().collections
	var collection sync.WaitGroup
	collection.Go(b.collect)
	for readHeap().collections == before {
		time.Sleep(markCheckEvery)
	}
	runtime.GOMAXPROCS(all)
	collection.Wait()
}

// withRaised calls do while the background threads have the daemon's priority.
func (b *Runner) withRaised(do func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.eachThread(b.priority.Apply)
	do()
	b.eachThread(b.priority.Ordinary().Apply)
}

// ReadStatistics calls a function that reads the runtime's heap statistics. That spins until no thread
// is updating them, so it must not outrank such a thread. A nil Runner just calls it.
func (b *Runner) ReadStatistics(read func()) {
	if b == nil {
		read()
		return
	}
	b.withRaised(read)
}

// reprioritize calls a function that sets the priority of all threads, and exempts the background threads.
func (b *Runner) reprioritize(set func()) {
	b.withRaised(func() {
		set()
		b.priority = linux.ProcessPriority()
	})
}

func (b *Runner) eachThread(set func(thread int) error) {
	for _, thread := range b.threads {
		if err := set(thread); err != nil {
			b.warned.Do(func() { b.log.Warn("cannot change the priority of the scheduler's thread", "error", err) })
		}
	}
}

// ifIdle calls do unless a computation is running, and lets none begin meanwhile.
func (b *Runner) ifIdle(do func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.threads) == 0 {
		do()
	}
}
