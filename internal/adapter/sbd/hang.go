package sbd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sys/unix"
)

// I/O to a hanging disk cannot be cancelled: each attempt costs a thread and a file until the disk
// is back. So whoever is stuck holds a lock on the device node, and others wait for that instead.

// hangError is the error of a call that is still in the kernel.
type hangError struct {
	path     string
	returned <-chan struct{}
}

func (e hangError) Error() string { return fmt.Sprintf("%s: %v", e.path, errSlow) }

// awaitReturn waits until the call behind an error has left the kernel; false if ctx ends first.
func awaitReturn(ctx context.Context, err error) bool {
	var hang hangError
	if !errors.As(err, &hang) {
		return true
	}
	select {
	case <-hang.returned:
		return true
	case <-ctx.Done():
		return false
	}
}

// abandon gives up a device whose call hangs, and closes it when the call has returned.
func (d *Device) abandon(returned <-chan struct{}) error {
	d.stuck = true
	if d.block { // a lock on a file may need the storage that hangs
		// Without the lock, others find out for themselves.
		_ = unix.FcntlFlock(d.file.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_RDLCK, Len: 1})
	}
	go d.file.Close() // takes effect when the call returns
	return hangError{d.Path, returned}
}

// awaitOthers waits, up to the device's timeout, until no other call on this machine hangs on the disk.
func (d *Device) awaitOthers() error {
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for deadline := time.Now().Add(d.patience); d.block; <-tick.C {
		lock := unix.Flock_t{Type: unix.F_WRLCK, Len: 1}
		if err := unix.FcntlFlock(d.file.Fd(), unix.F_OFD_GETLK, &lock); err != nil || lock.Type != unix.F_RDLCK || lock.Len != 1 {
			break
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("%s: %w", d.Path, errSlow)
		}
	}
	return nil
}
