package sbd

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"time"

	"mainstay/internal/host/linux"
	"mainstay/internal/host/logging"
	"mainstay/sbd"
)

// Button stops this machine. Path is linux.Button for the kernel's own; a letter goes to
// any other file in its place, and nothing else happens to the machine. There is no
// default, so that nobody stops a machine by having forgotten to say which.
type Button struct {
	Path string
	// Dump has it write a crash dump in place of any reset, Harmless has it go on (sbd's
	// trace modes).
	Dump, Harmless bool
	Log            *slog.Logger
}

// check refuses a button that is not there.
func (b Button) check() error {
	if b.Path == "" {
		return errors.New("no SysRq trigger is configured for self-fencing")
	}
	return nil
}

// letter is the kernel's for a way to end.
func letter(m sbd.Message) byte {
	switch m {
	case sbd.Off:
		return linux.ButtonOff
	case sbd.Crashdump:
		return linux.ButtonCrash
	}
	return linux.ButtonReset
}

// logTime is how long a log may take that must hold nothing up: it may be on a disk that
// was lost.
const logTime = 100 * time.Millisecond

// soon does something and waits for its end, but not for long.
func soon(do func()) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		do()
	}()
	late := time.NewTimer(logTime)
	defer late.Stop()
	select {
	case <-done:
	case <-late.C:
	}
}

// press stops the machine. It returns if that is not meant, or failed.
func (b Button) press(e sbd.End) error {
	soon(func() {
		b.Log.Error("self-fencing: stopping this machine immediately", "event", "panic", "how", e.How.Message.String(), "reason", e.Reason)
		logging.Flush(b.Log, linux.LogWait)
	})
	if b.Harmless {
		return nil
	}
	if e.How.Flush {
		linux.Flush()
	}
	l := letter(e.How.Message)
	if b.Dump {
		l = linux.ButtonCrash
	}
	if b.Path != linux.Button {
		return os.WriteFile(b.Path, []byte{l}, 0o600)
	}
	return fmt.Errorf("cannot stop this machine: %w", linux.Stop(l, e.Reason))
}
