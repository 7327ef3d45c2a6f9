// Package qmp is a client for the QEMU Machine Protocol. It talks to a QEMU child process over
// a socket pair, which no other process can reach.
package qmp

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"sync"
	"syscall"
)

// Object is a JSON object, such as the arguments of a command.
type Object = map[string]any

// Event is an asynchronous notification from QEMU. Data has only the fields that callers use.
type Event struct {
	Name string `json:"event"`
	Data struct {
		Status, Reason, Error string
		Node                  string `json:"node-name"`
	}
}

// message is QEMU's greeting, a response or an event.
type message struct {
	Event
	ID     uint64
	Return json.RawMessage
	Error  *struct{ Desc string }
}

// ErrClosed means that the connection is closed, normally because QEMU has exited.
var ErrClosed = errors.New("QEMU has exited")

// Client is a QMP connection. It is safe for concurrent use. Responses are matched by ID,
// because an out-of-band response overtakes the others.
type Client struct {
	conn *net.UnixConn
	done chan struct{}

	mu      sync.Mutex
	lastID  uint64
	pending map[uint64]chan message
}

// NewPair returns a client and the other end of its socket, which the caller passes to QEMU
// and then closes. The first command must be qmp_capabilities. onEvent is called for each event
// on the goroutine that reads responses, so it must not wait for a command.
func NewPair(onEvent func(Event)) (*Client, *os.File, error) {
	ends, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, nil, err
	}
	ours, theirs := os.NewFile(uintptr(ends[0]), "monitor"), os.NewFile(uintptr(ends[1]), "monitor")
	defer ours.Close()
	conn, err := net.FileConn(ours)
	if err != nil {
		return nil, nil, errors.Join(err, theirs.Close())
	}
	c := &Client{conn: conn.(*net.UnixConn), done: make(chan struct{}), pending: map[uint64]chan message{}}
	go c.readMessages(onEvent)
	return c, theirs, nil
}

func (c *Client) readMessages(onEvent func(Event)) {
	defer close(c.done)
	defer c.conn.Close()
	for lines := json.NewDecoder(c.conn); ; {
		var in message
		if lines.Decode(&in) != nil {
			return
		}
		if in.Name != "" {
			onEvent(in.Event)
		} else if reply := c.takePending(in.ID); reply != nil {
			reply <- in
		}
	}
}

func (c *Client) takePending(id uint64) chan message {
	c.mu.Lock()
	defer c.mu.Unlock()
	reply := c.pending[id]
	delete(c.pending, id)
	return reply
}

// Done is closed when the connection has ended and its last event has been delivered.
func (c *Client) Done() <-chan struct{} { return c.done }

// Close ends the connection. A client whose QEMU has exited closes itself.
func (c *Client) Close() error { return c.conn.Close() }

// Execute runs a command and decodes its return value into result. args and result may be nil.
func (c *Client) Execute(ctx context.Context, name string, args Object, result any) error {
	return c.send(ctx, "execute", name, args, nil, result)
}

// ExecuteOOB is like Execute, but out of band: QEMU runs the command even while its main loop
// is blocked.
func (c *Client) ExecuteOOB(ctx context.Context, name string, args Object, result any) error {
	return c.send(ctx, "exec-oob", name, args, nil, result)
}

// PassFD sends a file descriptor to QEMU. Later commands refer to it by name.
func (c *Client) PassFD(ctx context.Context, name string, fd uintptr) error {
	return c.send(ctx, "execute", "getfd", Object{"fdname": name}, syscall.UnixRights(int(fd)), nil)
}

func (c *Client) send(ctx context.Context, verb, name string, args Object, rights []byte, result any) error {
	if ctx.Err() != nil {
		return fmt.Errorf("%s: %w", name, context.Cause(ctx))
	}
	reply := make(chan message, 1)
	c.mu.Lock()
	c.lastID++
	id := c.lastID
	c.pending[id] = reply
	c.mu.Unlock()
	defer c.takePending(id)
	out := Object{verb: name, "id": id}
	if args != nil {
		out["arguments"] = args
	}
	line, err := json.Marshal(out)
	if err != nil {
		return err
	}
	if _, _, err := c.conn.WriteMsgUnix(line, rights, nil); err != nil {
		return fmt.Errorf("%s: %w", name, ErrClosed)
	}
	select {
	case <-ctx.Done():
		return fmt.Errorf("%s: %w", name, context.Cause(ctx))
	case <-c.done:
		return fmt.Errorf("%s: %w", name, ErrClosed)
	case in := <-reply:
		switch {
		case in.Error != nil:
			return fmt.Errorf("QEMU rejected %s: %s", name, in.Error.Desc)
		case result != nil:
			return json.Unmarshal(in.Return, result)
		}
		return nil
	}
}
