package upgrade

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// freezeLimit is far below the time after which other nodes suspect this one.
const freezeLimit = 50 * time.Millisecond

// killFrozen stops a process, and kills it if inspect finds nothing to wait for and prepare
// succeeds. Otherwise the process continues, at the latest after freezeLimit, even if inspect hangs
// or this process is killed.
func killFrozen(p *os.Process, inspect func() (busy string), prepare func() (undo func(), err error)) (busy string, err error) {
	release, err := thawOnExit(p.Pid)
	if err != nil {
		return "", fmt.Errorf("cannot prepare to pause the daemon: %w", err)
	}
	defer release()
	if err := p.Signal(unix.SIGSTOP); err != nil {
		return "", fmt.Errorf("cannot pause the daemon: %w", err)
	}
	var mu sync.Mutex // orders the kill and the thaw
	deadline, thawed := time.Now().Add(freezeLimit), false
	thaw := func() {
		mu.Lock()
		defer mu.Unlock()
		thawed = true
		_ = p.Signal(unix.SIGCONT) // it fails only if the process is gone
	}
	defer thaw()
	defer time.AfterFunc(freezeLimit, thaw).Stop()
	const slow = "the daemon to pause promptly"
	for !isStopped(p.Pid) {
		if time.Now().After(deadline) {
			return slow, nil
		}
		time.Sleep(100 * time.Microsecond)
	}
	if busy := inspect(); busy != "" {
		return busy, nil
	}
	undo, err := prepare()
	if err != nil {
		return "", err
	}
	mu.Lock()
	defer mu.Unlock()
	if thawed {
		undo()
		return slow, nil
	}
	if err := p.Kill(); err != nil {
		undo()
		return "", fmt.Errorf("cannot kill the daemon: %w", err)
	}
	return "", nil
}

// isStopped reports whether every thread has stopped. One that is in the middle of a mount or of
// starting a program has not.
func isStopped(pid int) bool {
	threads := listThreads(pid)
	running := slices.ContainsFunc(threads, func(dir string) bool { return readStat(dir+"/stat").state != "T" })
	return len(threads) > 0 && !running && slices.Equal(threads, listThreads(pid))
}

// thawOnExit has the kernel send SIGCONT to a process when this one exits, for whatever reason.
// Closing one end of a pipe signals the owner of the other end (fcntl(2), F_SETSIG).
func thawOnExit(pid int) (release func(), err error) {
	var ends [2]int
	if err := unix.Pipe2(ends[:], unix.O_CLOEXEC); err != nil {
		return nil, err
	}
	release = func() {
		unix.Close(ends[0])
		unix.Close(ends[1])
	}
	for _, fd := range ends { // either may be closed first
		// In this order, so that the process never gets the default signal, SIGIO.
		for _, setting := range [][2]int{{unix.F_SETSIG, int(unix.SIGCONT)}, {unix.F_SETOWN, pid}, {unix.F_SETFL, unix.O_ASYNC}} {
			if _, err := unix.FcntlInt(uintptr(fd), setting[0], setting[1]); err != nil {
				release()
				return nil, err
			}
		}
	}
	return release, nil
}

// RaisePriority lets this process run ahead of the agents, which shortens the daemon's pause and
// the gap that it needs between two monitors.
func RaisePriority() {
	for _, thread := range listThreads(os.Getpid()) { // later threads inherit it
		id, _ := strconv.Atoi(filepath.Base(thread))
		_ = unix.Setpriority(unix.PRIO_PROCESS, id, -20) // a container may forbid it
	}
}
