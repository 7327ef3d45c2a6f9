package qb

import (
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"syscall"
	"time"
)

// The layout of the handshake.
const (
	pathMax      = 4096
	helloSize    = 24
	authenticate = 0xffffffff // the ID of both messages
	sharedMemory = 1

	atSize       = 8
	atError      = 16
	atTransport  = 24
	atMaxMessage = 28
	atPaths      = 40
	welcomeSize  = atPaths + 3*pathMax
)

// A client derives the size of the buffers by rounding maxMessage up to pages. These values give the
// same result for every page size, and hold the 1 MiB that Corosync's libraries assume.
const (
	bufferSize = 1<<20 + 64<<10
	maxMessage = bufferSize - 1024
)

const (
	acceptTimeout = 30 * time.Second
	rejectTimeout = time.Second
)

// Accept performs the server's handshake. It creates the buffers for a user, in a new directory whose
// path begins with prefix. After an error, the socket is closed.
func Accept(socket *net.UnixConn, prefix string, uid int, budget *Budget) (*Conn, error) {
	c := &Conn{socket: socket, budget: budget, doorbell: make(chan struct{}, 1), hungUp: make(chan struct{}), queued: make(chan struct{}, 1)}
	if err := c.handshake(prefix, uid); err != nil {
		c.Close()
		return nil, fmt.Errorf("IPC handshake: %w", err)
	}
	c.workers.Go(c.watchSocket)
	c.workers.Go(c.writeEvents)
	return c, nil
}

// Reject answers the handshake with an error, and closes the socket.
func Reject(socket *net.UnixConn, reason syscall.Errno) {
	defer socket.Close()
	if readHello(socket, rejectTimeout) == nil {
		_, _ = socket.Write(newWelcome(reason)) // the client is turned away in any case
	}
}

func (c *Conn) handshake(prefix string, uid int) (err error) {
	if err := readHello(c.socket, acceptTimeout); err != nil {
		return err
	}
	if c.raw, err = c.socket.SyscallConn(); err != nil {
		return err
	}
	if c.dir, err = os.MkdirTemp(filepath.Split(prefix)); err != nil {
		return err
	}
	welcome := newWelcome(0)
	for i, b := range []**Buffer{&c.requests, &c.responses, &c.events} {
		path := filepath.Join(c.dir, []string{"request", "response", "event"}[i])
		if *b, err = CreateBuffer(path, bufferSize, uid); err != nil {
			return err
		}
		copy(welcome[atPaths+i*pathMax:], path)
	}
	if err := os.Chmod(c.dir, 0o711); err != nil {
		return err
	}
	if _, err := c.socket.Write(welcome); err != nil {
		return err
	}
	return c.socket.SetDeadline(time.Time{})
}

func readHello(socket *net.UnixConn, timeout time.Duration) error {
	if err := socket.SetDeadline(time.Now().Add(timeout)); err != nil {
		return err
	}
	hello := make([]byte, helloSize)
	if _, err := io.ReadFull(socket, hello); err != nil {
		return err
	}
	if id := binary.NativeEndian.Uint32(hello); id != authenticate {
		return fmt.Errorf("unexpected message %d", id)
	}
	return nil
}

func newWelcome(errno syscall.Errno) []byte {
	b := make([]byte, welcomeSize)
	binary.NativeEndian.PutUint32(b, authenticate)
	binary.NativeEndian.PutUint32(b[atSize:], welcomeSize)
	binary.NativeEndian.PutUint32(b[atError:], -uint32(errno))
	binary.NativeEndian.PutUint32(b[atTransport:], sharedMemory)
	binary.NativeEndian.PutUint32(b[atMaxMessage:], maxMessage)
	return b
}
