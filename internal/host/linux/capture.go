package linux

import (
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// keepOutput is how many bytes of a command's output are kept.
const keepOutput = 64 << 10

// pipeSize is how much output may wait to be read, in bytes.
const pipeSize = 256 << 10

// capture collects what a command writes to one of its outputs.
//
// The command's end of the pipe blocks, because few programs retry a write that fails with EAGAIN.
// Nobody waits for the pipe to be closed, because a service may have inherited it: what is in it
// when the command has ended is all that the command wrote.
type capture struct {
	child int // the command's end
	pipe  *os.File
	done  chan struct{}
	buf   []byte // small at first: most commands write nothing
	tail  []byte
	drain func(*os.File) // takes the pipe if it still has a writer after the command
	file  *os.File       // in place of the pipe: keeps all
}

// maxWhole bounds what is kept of the output of which all is wanted.
const maxWhole = 64 << 20

// newWhole makes a capture of all that a command writes: a file in memory.
func newWhole() (*capture, error) {
	fd, err := unix.MemfdCreate("output", unix.MFD_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("memfd: %w", err)
	}
	child, err := unix.FcntlInt(uintptr(fd), unix.F_DUPFD_CLOEXEC, 0)
	if err != nil {
		unix.Close(fd)
		return nil, fmt.Errorf("memfd: %w", err)
	}
	return &capture{child: child, file: os.NewFile(uintptr(fd), "output")}, nil
}

func (p *procs) newCapture() (*capture, error) {
	var ends [2]int
	if err := unix.Pipe2(ends[:], unix.O_CLOEXEC); err != nil {
		return nil, fmt.Errorf("pipe: %w", err)
	}
	own, child := ends[0], ends[1]
	if err := unix.SetNonblock(own, true); err != nil {
		return nil, errors.Join(fmt.Errorf("pipe: %w", err), unix.Close(own), unix.Close(child))
	}
	// A smaller pipe works too, if the limit of the user is reached.
	_, _ = unix.FcntlInt(uintptr(child), unix.F_SETPIPE_SZ, pipeSize)
	// An end that is open for reading too gets no SIGPIPE when the daemon dies. A supervisor outlives
	// the daemon, and a service with such an end would hang unnoticed if its drainer were killed.
	if !p.isSupervisor() {
		if both, err := unix.Open(fmt.Sprintf("/proc/self/fd/%d", child), unix.O_RDWR|unix.O_CLOEXEC, 0); err == nil {
			unix.Close(child)
			child = both
		}
	}
	return &capture{child: child, pipe: os.NewFile(uintptr(own), "output"), done: make(chan struct{}),
		buf: make([]byte, 1<<10), drain: p.drain}, nil
}

// started begins to read. The command's end stays open here, so that its exit wakes the daemon
// once, and not for each pipe as well.
func (c *capture) started() {
	if c.file != nil {
		return
	}
	go func() {
		defer close(c.done)
		for {
			n, err := c.pipe.Read(c.buf)
			c.add(c.buf[:n])
			if err != nil {
				return
			}
			if n == len(c.buf) && n < keepOutput {
				c.buf = make([]byte, keepOutput)
			}
		}
	}()
}

// add keeps the end of what came.
func (c *capture) add(b []byte) {
	c.tail = append(c.tail, b...)
	if over := len(c.tail) - keepOutput; over > keepOutput {
		c.tail = append(c.tail[:0], c.tail[over:]...)
	}
}

// abandon closes everything; the command was not started.
func (c *capture) abandon() {
	unix.Close(c.child)
	if c.file != nil {
		c.file.Close()
		return
	}
	c.pipe.Close()
}

// finish returns the end of the output; the command has ended.
func (c *capture) finish() []byte {
	unix.Close(c.child)
	if c.file != nil {
		defer c.file.Close()
		all, err := io.ReadAll(io.NewSectionReader(c.file, 0, maxWhole))
		if err != nil {
			return nil // cannot be: it is memory
		}
		return all
	}
	_ = c.pipe.SetReadDeadline(time.Unix(1, 0)) // a pipe can be polled
	<-c.done
	_ = c.pipe.SetReadDeadline(time.Time{})
	if c.rest() {
		c.pipe.Close()
	} else {
		c.drain(c.pipe)
	}
	if over := len(c.tail) - keepOutput; over > 0 {
		c.tail = c.tail[over:]
	}
	return c.tail
}

// rest takes what is in the pipe, at most its size: a child that writes on and on
// must not keep us. It reports whether the last writer is gone.
func (c *capture) rest() (closed bool) {
	raw, err := c.pipe.SyscallConn()
	if err != nil {
		return false
	}
	err = raw.Read(func(fd uintptr) bool {
		for got := 0; got < 2*pipeSize; {
			n, err := unix.Read(int(fd), c.buf)
			if err == unix.EINTR {
				continue
			}
			if err != nil || n <= 0 {
				closed = err == nil
				return true
			}
			got += n
			c.add(c.buf[:n])
		}
		return true
	})
	return err == nil && closed
}
