package qemu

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

// object is a JSON object of QMP.
type object = map[string]any

// message is a line from QEMU: its greeting, an answer, or an event.
type message struct {
	ID     uint64
	Return json.RawMessage
	Error  *struct{ Desc string }
	Event  string
	Data   struct {
		Reason, Error string
		Node          string `json:"node-name"`
	}
}

var errGone = errors.New("QEMU has ended")

// monitor speaks QMP. Answers are matched by id, because one that is out of band
// overtakes the others.
type monitor struct {
	conn *net.UnixConn
	gone chan struct{}

	mu      sync.Mutex
	last    uint64
	waiting map[uint64]chan message
}

// newMonitor makes a monitor and QEMU's end of it. It reads until that end is closed, and
// calls event for each event.
func newMonitor(event func(message)) (*monitor, *os.File, error) {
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
	m := &monitor{conn: conn.(*net.UnixConn), gone: make(chan struct{}), waiting: map[uint64]chan message{}}
	go func() {
		defer close(m.gone)
		defer conn.Close()
		for lines := json.NewDecoder(conn); ; {
			var in message
			if lines.Decode(&in) != nil {
				return
			}
			if in.Event != "" {
				event(in)
			} else if asker := m.forget(in.ID); asker != nil {
				asker <- in
			}
		}
	}()
	return m, theirs, nil
}

func (m *monitor) forget(id uint64) chan message {
	m.mu.Lock()
	defer m.mu.Unlock()
	asker := m.waiting[id]
	delete(m.waiting, id)
	return asker
}

// command is one of QMP.
type command struct {
	name string
	args object
}

// run carries commands out, up to the first that fails.
func (m *monitor) run(ctx context.Context, commands ...command) error {
	for _, c := range commands {
		if err := m.send(ctx, "execute", c, nil, nil); err != nil {
			return err
		}
	}
	return nil
}

// query reads the answer of a command without arguments.
func (m *monitor) query(ctx context.Context, name string, answer any) error {
	return m.send(ctx, "execute", command{name: name}, nil, answer)
}

// urgent sends a command out of band: QEMU hears it while its main loop waits for a peer.
func (m *monitor) urgent(ctx context.Context, c command, answer any) error {
	return m.send(ctx, "exec-oob", c, nil, answer)
}

// pass gives QEMU a descriptor, which later commands know by a name.
func (m *monitor) pass(ctx context.Context, name string, fd uintptr) error {
	return m.send(ctx, "execute", command{"getfd", object{"fdname": name}}, syscall.UnixRights(int(fd)), nil)
}

func (m *monitor) send(ctx context.Context, how string, c command, rights []byte, answer any) error {
	if ctx.Err() != nil {
		return fmt.Errorf("%s: %w", c.name, context.Cause(ctx))
	}
	reply := make(chan message, 1)
	m.mu.Lock()
	m.last++
	id := m.last
	m.waiting[id] = reply
	m.mu.Unlock()
	defer m.forget(id)
	out := object{how: c.name, "id": id}
	if c.args != nil {
		out["arguments"] = c.args
	}
	line, err := json.Marshal(out)
	if err != nil {
		return err
	}
	if _, _, err := m.conn.WriteMsgUnix(line, rights, nil); err != nil {
		return fmt.Errorf("%s: %w", c.name, errGone)
	}
	select {
	case <-ctx.Done():
		return fmt.Errorf("%s: %w", c.name, context.Cause(ctx))
	case <-m.gone:
		return fmt.Errorf("%s: %w", c.name, errGone)
	case in := <-reply:
		switch {
		case in.Error != nil:
			return fmt.Errorf("QEMU refuses %s: %s", c.name, in.Error.Desc)
		case answer != nil:
			return json.Unmarshal(in.Return, answer)
		}
		return nil
	}
}
