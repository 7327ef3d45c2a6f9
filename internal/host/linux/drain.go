package linux

import (
	"errors"
	"io"
	"os"
	"syscall"
	"time"
)

// drainDelay saves a process when the last writer is about to go, such as another agent that is
// between fork and exec.
const drainDelay = 100 * time.Millisecond

// drain takes over the pipe of an agent that has exited, and has left a service that may write to
// it. Without a reader, that service would block or get SIGPIPE.
func (p *procs) drain(pipe *os.File) {
	if p.isSupervisor() { // it is about to exit
		p.startDrainer(pipe)
		return
	}
	go func() {
		_ = pipe.SetReadDeadline(time.Now().Add(drainDelay)) // a pipe can be polled
		if _, err := io.Copy(io.Discard, pipe); err == nil {
			pipe.Close()
			return
		}
		_ = pipe.SetReadDeadline(time.Time{})
		p.startDrainer(pipe)
	}()
}

// startDrainer passes a pipe to a process that outlives the daemon, and exits with the last writer.
// If that fails, this process reads for as long as it lives.
func (p *procs) startDrainer(pipe *os.File) {
	pid := 0
	null, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err = errors.Join(err, syscall.SetNonblock(int(pipe.Fd()), false)); err == nil {
		err = p.forks.do(func() (err error) {
			// This program would take far more memory, and keep a replaced binary on the disk.
			pid, err = syscall.ForkExec("/bin/cat", []string{"cat"}, &syscall.ProcAttr{
				Dir: "/", Files: []uintptr{pipe.Fd(), null.Fd(), null.Fd()}, Sys: &syscall.SysProcAttr{Setsid: true},
			})
			return err
		})
	}
	null.Close()
	go func() {
		defer pipe.Close()
		if err == nil {
			awaitEnd(pid)
			_, _ = reap(pid)
		}
		_, _ = io.Copy(io.Discard, pipe)
	}()
}
