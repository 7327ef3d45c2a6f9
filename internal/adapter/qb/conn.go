package qb

import (
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// Conn is the server's side of a connection. Notify and Abort never block, and any goroutine may call
// them. The other methods belong to the goroutine that serves the client.
type Conn struct {
	socket                      *net.UnixConn
	raw                         syscall.RawConn
	dir                         string
	requests, responses, events *Buffer
	budget                      *Budget

	workers    sync.WaitGroup
	doorbell   chan struct{} // the client has announced a request
	hungUp     chan struct{}
	queued     chan struct{} // there are events to write
	coalescing atomic.Bool
	mapped     sync.RWMutex // keeps Close from unmapping the buffers

	mu      sync.Mutex // never held while shared memory is accessed
	backlog [][]byte
	charged int64 // to the budget
	failure error

	flushing    sync.Mutex
	unannounced int // events in the buffer that have no byte on the socket yet
	hold        func() bool
	heldSince   time.Time
}

// Receive waits for a request. It returns io.EOF after the last request of a client that has exited.
func (c *Conn) Receive() ([]byte, error) {
	for last := false; ; {
		if err := c.err(); err != nil {
			return nil, err
		}
		if p, err := c.requests.Read(); p != nil || err != nil {
			return p, err
		}
		if last {
			return nil, io.EOF
		}
		select {
		case <-c.doorbell:
		case <-c.hungUp:
			last = true
		}
	}
}

// Respond answers a request. Earlier events are written first, because clients expect to find those
// that the request has caused.
func (c *Conn) Respond(p []byte) {
	c.flush()
	if err := c.responses.Write(p); err != nil {
		c.Abort(fmt.Errorf("write a response: %w", err))
	}
}

// Throttle switches flow control. While it is on, libcpg refuses multicasts with CS_ERR_TRY_AGAIN.
func (c *Conn) Throttle(on bool) {
	const multicastsOnly = 2
	level := uint32(0)
	if on {
		level = multicastsOnly
	}
	if err := c.requests.store(atFlow, level); err != nil {
		c.Abort(err)
	}
}

// HasUnreadEvents reports whether the client has yet to read some event. Other connections may call it.
func (c *Conn) HasUnreadEvents() bool {
	c.mapped.RLock()
	defer c.mapped.RUnlock()
	c.mu.Lock()
	queued, failed := len(c.backlog) > 0, c.failure != nil // first, because events move from here to the buffer
	c.mu.Unlock()
	if queued || failed {
		return queued
	}
	unread, _ := c.events.hasMessages() // the next write reports a damaged buffer
	return unread
}

// coalesceTime is about half of what a client needs to fill its socket.
const coalesceTime = 300 * time.Microsecond

// Coalesce lets the next requests accumulate briefly, once Receive has run out of them. The server
// outranks its clients, and would otherwise preempt a stream of requests after each one.
func (c *Conn) Coalesce() { c.coalescing.Store(true) }

// Abort discards the undelivered events, and makes Receive return the reason.
func (c *Conn) Abort(reason error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.abortLocked(reason)
}

func (c *Conn) abortLocked(reason error) {
	if c.failure != nil {
		return
	}
	c.failure, c.backlog = reason, nil
	c.charge(-c.charged)
	_ = c.socket.SetReadDeadline(time.Unix(1, 0)) // ends watchSocket; Close would wait for it
}

func (c *Conn) err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.failure
}

// Close disconnects the client and removes the buffers.
func (c *Conn) Close() {
	c.Abort(net.ErrClosed)
	c.socket.Close()
	c.workers.Wait()
	c.mapped.Lock()
	defer c.mapped.Unlock()
	if c.requests != nil {
		_ = c.requests.store(atReferences, 1) // libqb checks this before flow control, which may be on
	}
	c.requests.Close()
	c.responses.Close()
	c.events.Close()
	_ = os.RemoveAll(c.dir) // the next server removes what remains
}

// watchSocket reads even while requests are throttled, because libqb spins on a full socket.
func (c *Conn) watchSocket() {
	defer close(c.hungUp)
	for b := make([]byte, 1024); ; signal(c.doorbell) {
		if _, err := c.socket.Read(b); err != nil {
			return
		}
		if c.coalescing.Swap(false) {
			// Go would round the pause up to a millisecond. A signal may shorten it.
			_ = syscall.Nanosleep(new(syscall.NsecToTimespec(int64(coalesceTime))), nil)
		}
	}
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
