package linux

import (
	"bufio"
	"bytes"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/internal/host"
)

// preloaded holds the program that was started before its command. One is enough: several nodes
// fall silent at once mostly when this one is cut off.
type preloaded struct {
	mu     sync.Mutex
	spare  *spare
	closed bool
}

// spare is a program that waits for its input.
//
// A fence agent whose input ends without an action reboots, so the death of the daemon must not
// end it. The input is therefore a socket of which the program holds our end, too: only shutdown(2)
// ends it. The next daemon kills a program that is left over (EndOrphans).
type spare struct {
	child
	cmd   host.Cmd
	input int // our end
}

// preload starts a program that is slow to load, and ends it if no command wants it in time.
// Failures are left to the command, which starts the program anew and reports them.
func (p *procs) preload(c host.Cmd, within time.Duration) {
	if c.Fresh || !isPython(c.Path) {
		return
	}
	l := &p.loaded
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed || l.spare != nil {
		return
	}
	ends, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return
	}
	defer unix.Close(ends[0])
	k, err := p.fork(c, uintptr(ends[0]), uintptr(ends[1]))
	if err != nil {
		unix.Close(ends[1])
		return
	}
	s := &spare{k, c, ends[1]}
	l.spare = s
	time.AfterFunc(within, func() { l.take(func(x *spare) bool { return x == s }).discard() })
}

// isPython tells a script that needs a tenth of a second to load. Others gain nothing, and a
// shell script is more likely to act without reading its input, or to read it with a timeout.
func isPython(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	line, err := bufio.NewReader(f).ReadSlice('\n')
	return err == nil && bytes.HasPrefix(line, []byte("#!")) && bytes.Contains(line, []byte("python"))
}

// take gives the spare away if it fits; else it returns nil.
func (l *preloaded) take(fits func(*spare) bool) *spare {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.spare
	if s == nil || !fits(s) {
		return nil
	}
	l.spare = nil
	return s
}

// release gives a command's input to the program that waits for it, if there is one.
func (l *preloaded) release(c host.Cmd) (child, bool) {
	s := l.take(func(s *spare) bool {
		return !c.Fresh && s.cmd.Path == c.Path && s.cmd.Whole == c.Whole && slices.Equal(s.cmd.Args, c.Args) && slices.Equal(s.cmd.Env, c.Env)
	})
	if s == nil {
		return child{}, false
	}
	// This fails if the program has ended: its exit code is no answer to the command.
	n, err := unix.SendmsgN(s.input, c.Stdin, nil, nil, unix.MSG_DONTWAIT|unix.MSG_NOSIGNAL)
	if err != nil || n < len(c.Stdin) || unix.Shutdown(s.input, unix.SHUT_WR) != nil {
		s.discard()
		return child{}, false
	}
	unix.Close(s.input)
	return s.child, true
}

// close ends the spare, and allows no other.
func (l *preloaded) close() {
	l.mu.Lock()
	s := l.spare
	l.spare, l.closed = nil, true
	l.mu.Unlock()
	s.discard()
}

// discard ends a program that has not got its input; s may be nil.
func (s *spare) discard() {
	if s == nil {
		return
	}
	_ = syscall.Kill(-s.pid, syscall.SIGKILL) // ESRCH: it has ended by itself
	_, _ = reap(s.pid)
	s.removeRecord()
	unix.Close(s.input)
	s.out.finish()
	s.errs.finish()
}
