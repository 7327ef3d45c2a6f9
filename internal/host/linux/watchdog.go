package linux

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/internal/host"
)

// DefaultWatchdog is the device of the kernel's first watchdog.
const DefaultWatchdog = "/dev/watchdog"

// options of a watchdog's identity (linux/watchdog.h).
const (
	optMagicClose = 0x0100
	optPretimeout = 0x0200
)

// timer is an open watchdog, as the kernel's "Linux Watchdog driver API" has it.
type timer interface {
	// configure sets the times, in seconds; it returns those in effect.
	configure(timeout, pretimeout int) (int, int, error)
	feed() error
	// outlives tells whether the timer goes on when its daemon dies.
	outlives() bool
	// disarm stops the timer and closes it, or returns errUnstoppable.
	disarm() error
	// leave closes it as the death of the daemon would.
	leave() error
}

// watchdog feeds the machine's watchdog from a goroutine of its own: a write to
// some devices takes seconds, and the loop must not wait for it.
type watchdog struct {
	path string // "off": none
	mark string // file that tells a later daemon of this boot that lives may be at stake
	open func(path string) (timer, error)
	now  func() time.Duration
	log  *slog.Logger

	sysfs  string
	expiry expiryFile

	mu      sync.Mutex
	timer   timer
	idle    *idleTimer
	timeout time.Duration
	noted   string // what the mark says
	food    chan feeding
	ended   chan struct{}
}

func newWatchdog(path, mark string, now func() time.Duration, log *slog.Logger) *watchdog {
	if path == "" {
		path = DefaultWatchdog
	}
	return &watchdog{path: path, mark: mark, open: openTimer, now: now, log: log, sysfs: sysfsRoot,
		expiry: expiryFile{mark: mark}}
}

// The words of the mark: the time since which nobody has fed, 0 while somebody does.
const fed = "0"

// state tells what there is before anything is armed.
func (w *watchdog) state() host.WatchdogState {
	var s host.WatchdogState
	if w.path == "off" {
		return s
	}
	st, err := os.Stat(w.path)
	s.Present = err == nil && st.Mode()&os.ModeCharDevice != 0
	text, err := os.ReadFile(w.mark)
	if w.mark == "" || err != nil {
		return s
	}
	s.Abandoned, s.Expiry = true, w.expiry.read().At
	if n, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil && n > 0 {
		s.Since = time.Duration(n)
	} else {
		s.Since = w.now()
	}
	return s
}

// arm starts the timer or changes its times. A device that refuses is let go of again:
// armed and not fed it would reset the machine later.
func (w *watchdog) arm(timeout, pretimeout time.Duration, relied bool) (time.Duration, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	opened := w.timer == nil
	if opened {
		if err := w.abandoned(); err != nil {
			return 0, err
		}
		t, err := w.acquireTimer(timeout)
		if err != nil {
			return 0, err
		}
		w.timer, w.food, w.ended = t, make(chan feeding, 1), make(chan struct{})
		go w.run(t, w.food, w.ended)
	}
	began := w.now()
	got, pre, err := w.set(int(timeout/time.Second), int(pretimeout/time.Second), relied)
	switch {
	case err != nil && opened:
		return 0, errors.Join(fmt.Errorf("watchdog %s: %w", w.path, err), w.letGo())
	case err != nil:
		_, _, again := w.timer.configure(int(w.timeout/time.Second), 0) // it is fed as before, until the node has left
		return 0, errors.Join(fmt.Errorf("watchdog %s: %w", w.path, err), again)
	case pretimeout > 0 && pre == 0:
		w.log.Warn("watchdog does not support a pretimeout", "device", w.path)
	}
	w.timeout = time.Duration(got) * time.Second
	w.expiry.store(watchdogExpiry{Device: w.path, Timeout: w.timeout, Pretimeout: pretimeout, At: began + w.timeout})
	w.log.Info("watchdog armed", "event", "watchdog", "device", w.path, "timeout_ms", w.timeout.Milliseconds(), "pretimeout_s", pre)
	return w.timeout, nil
}

// shortest is the least timeout that a busy machine can feed, in seconds.
const shortest = 2

// set gives the device the longest timeout that it takes, up to the one wanted: a
// shorter one resets sooner than the others count on.
func (w *watchdog) set(timeout, pretimeout int, relied bool) (got, pre int, err error) {
	if relied && !w.timer.outlives() {
		return 0, 0, errors.New("the kernel disarms this watchdog when the daemon exits, so other nodes cannot rely on it to reset this node; load its driver with nowayout=1, or use another device (resources.watchdog_device, SBD_WATCHDOG_DEV)")
	}
	for t := timeout; ; t /= 2 {
		got, pre, err = w.timer.configure(t, pretimeout)
		if err == nil || t/2 < min(shortest, timeout) {
			break
		}
	}
	if err == nil && got > timeout {
		err = minimumTooLong(got, timeout)
	}
	return got, pre, err
}

// letGo closes a device that was just opened. If an earlier daemon left lives at stake,
// the reset that the others count on still comes.
func (w *watchdog) letGo() error {
	close(w.food)
	<-w.ended
	t := w.timer
	w.timer = nil
	if w.noted != "" {
		return t.leave()
	}
	return w.stopTimer(t)
}

// abandoned notes, before the device is opened and so fed, that an earlier daemon
// left it.
func (w *watchdog) abandoned() error {
	text, err := os.ReadFile(w.mark)
	if w.mark == "" || err != nil {
		return nil
	}
	if w.noted = strings.TrimSpace(string(text)); w.noted != fed {
		return nil
	}
	return w.note(strconv.FormatInt(int64(w.now()), 10))
}

func (w *watchdog) note(what string) error {
	if w.mark == "" || w.noted == what {
		return nil
	}
	if err := os.WriteFile(w.mark, []byte(what+"\n"), 0o600); err != nil {
		return fmt.Errorf("watchdog: %w", err)
	}
	w.noted = what
	return nil
}

// feed puts the reset off. With stakes, a daemon that comes after this one must
// not feed before it may.
func (w *watchdog) feed(stakes bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.timer == nil {
		return
	}
	if stakes {
		if err := w.note(fed); err != nil {
			w.log.Error("not feeding the watchdog: cannot write its state file", "error", err)
			return
		}
	}
	select {
	case w.food <- feeding{time.Now(), w.now()}:
	default: // the last one is still on its way
	}
}

// feeding is a request to feed the device.
type feeding struct {
	queued   time.Time
	boottime time.Duration
}

// stale is how old food may get on its way to the device.
const stale = time.Second / 4

// boottime is CLOCK_BOOTTIME; unlike Machine.Now it may be read by any goroutine.
func boottime() time.Duration {
	var ts unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_BOOTTIME, &ts) // it cannot fail on a kernel that Go supports
	return time.Duration(ts.Nano())
}

// run carries food to the device; what got stale on the way is not given.
func (w *watchdog) run(t timer, food <-chan feeding, ended chan<- struct{}) {
	defer close(ended)
	failed := false
	for at := range food {
		if time.Since(at.queued) > stale {
			continue
		}
		err := t.feed()
		if err == nil {
			w.expiry.recordFeeding(at.boottime)
		} else if !failed {
			w.log.Error("cannot feed the watchdog", "device", w.path, "error", err)
		}
		failed = err != nil
	}
}

func (w *watchdog) disarm() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.timer == nil {
		return
	}
	close(w.food)
	<-w.ended
	if err := w.stopTimer(w.timer); err != nil {
		w.log.Error("cannot disarm the watchdog", "device", w.path, "error", err)
	} else {
		w.log.Info("watchdog disarmed", "event", "watchdog", "device", w.path)
	}
	w.timer, w.noted = nil, ""
	if w.mark != "" {
		if err := os.Remove(w.mark); err != nil && !errors.Is(err, os.ErrNotExist) {
			w.log.Error("cannot remove the watchdog state file", "file", w.mark, "error", err)
		}
	}
}
