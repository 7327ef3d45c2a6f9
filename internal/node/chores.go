package node

import (
	"context"
	"sync"
)

// chores is what the loop has done beside it, because it may wait: for a disk, or for a
// name server. One is done after the other, in their order.
type chores struct {
	mu   sync.Mutex
	list []func()
	busy bool
}

// do adds one. It does not wait.
func (c *chores) do(work func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.list = append(c.list, work)
	if !c.busy {
		c.busy = true
		go c.run()
	}
}

// maxChores bounds the optional work that waits for a disk that hangs.
const maxChores = 4096

// doOptional adds one unless too many are waiting, and tells whether it did.
func (c *chores) doOptional(work func()) bool {
	c.mu.Lock()
	room := len(c.list) < maxChores
	c.mu.Unlock()
	if room {
		c.do(work)
	}
	return room
}

func (c *chores) run() {
	for {
		c.mu.Lock()
		if len(c.list) == 0 {
			c.busy = false
			c.mu.Unlock()
			return
		}
		work := c.list[0]
		c.list = c.list[1:]
		c.mu.Unlock()
		work()
	}
}

// wait returns when all that was added before is done, or with ctx.
func (c *chores) wait(ctx context.Context) {
	done := make(chan struct{})
	c.do(func() { close(done) })
	select {
	case <-done:
	case <-ctx.Done():
	}
}
