// Package workqueue takes work that may block, such as a disk write, off the event loop.
package workqueue

import (
	"context"
	"sync"

	"mainstay/internal/node/platform"
)

// Queue runs functions one at a time, in order, on a goroutine that exists only while there is work.
// The zero value is ready to use.
type Queue struct {
	Runtime platform.Runtime // nil: the real one

	mu   sync.Mutex
	list []func()
	busy bool
}

// Add queues a function. It does not block.
func (q *Queue) Add(work func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.list = append(q.list, work)
	if !q.busy {
		q.busy = true
		q.runtime().Go(q.run)
	}
}

// maxOptional bounds the optional work that piles up behind a hung disk.
const maxOptional = 4096

// TryAdd queues a function unless the queue is too long, and reports whether it did.
func (q *Queue) TryAdd(work func()) bool {
	q.mu.Lock()
	room := len(q.list) < maxOptional
	q.mu.Unlock()
	if room {
		q.Add(work)
	}
	return room
}

func (q *Queue) run() {
	for {
		q.mu.Lock()
		if len(q.list) == 0 {
			q.busy = false
			q.mu.Unlock()
			return
		}
		work := q.list[0]
		q.list = q.list[1:]
		q.mu.Unlock()
		work()
	}
}

// Wait returns when all work queued so far is done, or when ctx ends.
func (q *Queue) Wait(ctx context.Context) {
	done := make(chan struct{})
	q.Add(func() { close(done) })
	q.runtime().Wait(ctx, done)
}

func (q *Queue) runtime() platform.Runtime {
	if q.Runtime == nil {
		return platform.Real{}
	}
	return q.Runtime
}
