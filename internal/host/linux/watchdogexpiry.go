package linux

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"
)

// watchdogExpiry says when a watchdog resets the machine if nothing feeds it again. Most drivers cannot
// be asked, and opening or closing the device feeds it, so the daemon records this in the run directory.
type watchdogExpiry struct {
	Device              string
	Timeout, Pretimeout time.Duration
	At                  time.Duration // CLOCK_BOOTTIME
	Restored            bool          // RestoreWatchdogExpiry has seen this record
}

// expiryFile holds a watchdogExpiry. It may be missing or too early, but never too late.
type expiryFile struct {
	mark string // see watchdog.mark

	mu      sync.Mutex
	current watchdogExpiry
}

func (f *expiryFile) path() string { return f.mark + "-expiry" }

// read returns the zero value if there is no intact record.
func (f *expiryFile) read() (e watchdogExpiry) {
	if text, err := os.ReadFile(f.path()); err != nil || json.Unmarshal(text, &e) != nil {
		return watchdogExpiry{}
	}
	return e
}

func (f *expiryFile) store(e watchdogExpiry) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.current = e
	f.write()
}

func (f *expiryFile) recordFeeding(at time.Duration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.current.At = max(f.current.At, at+f.current.Timeout)
	f.write()
}

func (f *expiryFile) write() {
	if f.mark == "" {
		return
	}
	if text, err := json.Marshal(f.current); err != nil || os.WriteFile(f.path(), text, 0o600) != nil {
		_ = os.Remove(f.path()) // feeding must go on, and a missing record grants nothing
	}
}

// RestoreWatchdogExpiry must run after a daemon has ended. The kernel feeds a watchdog whose holder exits.
// If the daemon had stopped feeding it, the reset could then follow the recovery of this node's resources.
// mark is the daemon's Config.WatchdogMark.
func RestoreWatchdogExpiry(mark string) error {
	return newWatchdog("", mark, boottime, slog.Default()).restoreExpiry()
}

func (w *watchdog) restoreExpiry() error {
	e := w.expiry.read()
	left := e.At - w.now()
	isOutdated := left < -e.Timeout // the machine still runs, so a release that keeps no record has fed it since
	if !w.state().Abandoned || isOutdated || e.Restored {
		return nil
	}
	// This also runs after each daemon that fails to start, and every use of the device feeds it.
	e.Restored = true
	if w.expiry.store(e); e.Timeout-left <= time.Second {
		return nil
	}
	device, err := w.open(e.Device)
	if err != nil {
		return err
	}
	for seconds := max(int(left/time.Second), shortest); seconds < int(e.Timeout/time.Second); seconds++ {
		if _, _, err = device.configure(seconds, int(e.Pretimeout/time.Second)); err == nil {
			break
		}
	}
	if err = errors.Join(err, device.leave()); err != nil {
		return fmt.Errorf("watchdog %s: %w", e.Device, err)
	}
	return nil
}
