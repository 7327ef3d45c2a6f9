package qb

import (
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// Budget limits the memory, in bytes, of the events that clients have not read. A client that would
// exceed it is disconnected, since it must not miss an event.
type Budget struct {
	PerClient, Total int64
	// Reserve is what each client may queue even when others have used up the total.
	Reserve int64

	used atomic.Int64
}

// ErrBacklog is the reason for disconnecting a client that has exceeded its Budget.
var ErrBacklog = errors.New("the client does not read its events")

// A client does not announce that it has made room, so a full buffer is polled.
const (
	firstRetry = 500 * time.Microsecond
	lastRetry  = 100 * time.Millisecond
)

func cost(event []byte) int64 {
	const queueEntry = 48
	return int64(cap(event)) + queueEntry
}

// Notify queues an event, and keeps it.
func (c *Conn) Notify(event []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.failure != nil {
		return
	}
	c.backlog = append(c.backlog, event)
	if total := c.charge(cost(event)); c.charged > c.budget.PerClient || total > c.budget.Total && c.charged > c.budget.Reserve {
		c.abortLocked(fmt.Errorf("%w (%d bytes are queued)", ErrBacklog, c.charged))
	}
	signal(c.queued)
}

// Backlog returns the size of the events that wait for room in the buffer. It never blocks.
func (c *Conn) Backlog() int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.charged
}

func (c *Conn) charge(size int64) (total int64) {
	c.charged += size
	return c.budget.used.Add(size)
}

func (c *Conn) writeEvents() {
	for {
		select {
		case <-c.queued:
		case <-c.hungUp:
			return
		}
		for pause := firstRetry; ; pause = min(2*pause, lastRetry) {
			progress, done := c.flush()
			if done {
				break
			}
			if progress {
				pause = firstRetry
			}
			select {
			case <-time.After(pause):
			case <-c.hungUp:
				return
			}
		}
	}
}

// maxHold keeps a condition that never ends from starving a client.
const maxHold = 10 * time.Second

// HoldEventsWhile delays each event until a condition has been false once since the event was queued.
func (c *Conn) HoldEventsWhile(condition func() bool) {
	c.flushing.Lock()
	defer c.flushing.Unlock()
	c.hold = condition
}

func (c *Conn) isHeld() bool {
	if c.hold != nil && c.hold() {
		if c.heldSince.IsZero() {
			c.heldSince = time.Now()
		}
		if time.Since(c.heldSince) < maxHold {
			return true
		}
	}
	c.heldSince = time.Time{}
	return false
}

// flush writes and announces as many events as the client has room for.
func (c *Conn) flush() (progress, done bool) {
	c.flushing.Lock()
	defer c.flushing.Unlock()
	c.mu.Lock()
	events := c.backlog
	c.mu.Unlock()
	if len(events) > 0 && c.isHeld() {
		return false, false
	}
	written := 0
	for ; written < len(events); written++ {
		if err := c.events.Write(events[written]); err != nil {
			if !errors.Is(err, ErrFull) {
				c.Abort(fmt.Errorf("write an event: %w", err))
			}
			break
		}
	}
	c.dequeue(written)
	c.unannounced += written
	c.announce()
	return written > 0, written == len(events) && c.unannounced == 0
}

func (c *Conn) dequeue(count int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.failure != nil {
		return
	}
	for _, event := range c.backlog[:count] {
		c.charge(-cost(event))
	}
	clear(c.backlog[:count])
	if c.backlog = c.backlog[count:]; len(c.backlog) == 0 {
		c.backlog = nil
	}
}

// announce never waits. It ignores errors: a full socket is tried again, and watchSocket notices a closed one.
func (c *Conn) announce() {
	if c.unannounced == 0 {
		return
	}
	_ = c.raw.Control(func(fd uintptr) {
		if n, err := unix.SendmsgN(int(fd), make([]byte, min(c.unannounced, 16<<10)), nil, nil, unix.MSG_NOSIGNAL); err == nil {
			c.unannounced -= n
		}
	})
}
