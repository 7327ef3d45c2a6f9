// Package dlmwatch reads the state of DLM for the readiness checks. On a node without DLM it has no
// timer and runs no program: each round of the checks looks for one directory.
package dlmwatch

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mainstay/lockspace"
	"mainstay/ops"
)

const (
	kernelDir = "/sys/kernel/dlm" // exists while the module is loaded
	// pollInterval is needed because DLM announces neither a block nor its end.
	pollInterval = 3 * time.Second
	toolTimeout  = 5 * time.Second
)

// Watcher follows the DLM of one host.
type Watcher struct {
	root     string // prefix of all paths; "" except in tests
	interval time.Duration
	timeout  time.Duration
	now      func() time.Time
	found    chan struct{} // starts the polling
	toolBusy atomic.Bool

	mu       sync.Mutex
	pid      int // of dlm_controld, as last seen
	filter   lockspace.Filter
	reported *ops.DLMFacts // without the settings
}

// New returns a Watcher of this host.
func New() *Watcher {
	return &Watcher{interval: pollInterval, timeout: toolTimeout, now: time.Now, found: make(chan struct{}, 1)}
}

// Describe returns nil if the host has neither dlm_controld nor a lockspace.
func (w *Watcher) Describe() *ops.DLMFacts {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.reported = w.look(); w.reported == nil {
		return nil
	}
	select {
	case w.found <- struct{}{}:
	default:
	}
	facts := *w.reported
	if w.pid != 0 {
		w.addSettings(&facts)
	}
	return &facts
}

// Run calls changed whenever the lockspaces differ from what Describe has returned, until ctx ends.
// It polls only while Describe finds DLM.
func (w *Watcher) Run(ctx context.Context, changed func()) {
	var next <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-w.found:
			next = time.After(w.interval)
		case <-next:
			w.mu.Lock()
			facts := w.look()
			same := reflect.DeepEqual(facts, w.reported)
			w.mu.Unlock()
			if !same {
				changed()
			}
			if next = nil; facts != nil {
				next = time.After(w.interval)
			}
		}
	}
}

// look returns the state of the lockspaces. The caller holds the lock.
func (w *Watcher) look() *ops.DLMFacts {
	facts := w.observe()
	if facts == nil {
		w.filter = lockspace.Filter{}
		return nil
	}
	w.filter.Apply(facts, w.now())
	return facts
}

func (w *Watcher) observe() *ops.DLMFacts {
	kernel, err := w.readKernel()
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	facts := &ops.DLMFacts{}
	for _, k := range kernel {
		facts.Lockspaces = append(facts.Lockspaces, k.Name)
	}
	switch w.findDaemon(); {
	case err != nil:
	case w.pid == 0 && len(kernel) == 0:
		return nil
	case w.pid == 0:
		for _, k := range kernel {
			facts.Blocked = append(facts.Blocked, ops.BlockedLockspace{Name: k.Name, Cause: ops.BlockedAbandoned})
		}
	case len(kernel) > 0:
		facts.Blocked, err = w.findBlocked(kernel)
	}
	if err != nil {
		facts.Unverified = err.Error()
	}
	return facts
}

func (w *Watcher) findBlocked(kernel []lockspace.Kernel) ([]ops.BlockedLockspace, error) {
	list, err := w.runTool("ls")
	if err != nil {
		return nil, err
	}
	if blocked, err := lockspace.FindBlocked(kernel, list, ""); len(blocked) == 0 {
		return nil, err
	}
	status, failed := w.runTool("status", "-v") // it only refines the causes
	blocked, err := lockspace.FindBlocked(kernel, list, status)
	if failed != nil {
		return blocked, failed
	}
	return blocked, err
}

func (w *Watcher) readKernel() (out []lockspace.Kernel, err error) {
	entries, err := os.ReadDir(w.root + kernelDir)
	for _, e := range entries {
		dir := kernelDir + "/" + e.Name()
		out = append(out, lockspace.Kernel{Name: e.Name(), RecoverStatus: w.read(dir + "/recover_status"), RecoverNodeID: w.read(dir + "/recover_nodeid")})
	}
	return out, err
}

// read returns "" for a file that cannot be read. Those of the kernel come and go.
func (w *Watcher) read(path string) string {
	text, _ := os.ReadFile(w.root + path)
	return strings.TrimSpace(string(text))
}
