package linux

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sys/unix"
)

// kernelDriver models the watchdog core, or with ipmi the driver ipmi_watchdog.
type kernelDriver struct {
	ipmi, noWayOut bool
	minimum        int

	mu                           sync.Mutex
	opens, timeout               int
	running, startOnPing, closes bool
	pinged                       time.Time
}

func (k *kernelDriver) open() *unix.WatchdogInfo {
	k.opens, k.closes = k.opens+1, false
	if k.startOnPing = true; k.ipmi {
		return &unix.WatchdogInfo{Identity: [32]uint8{'I', 'P', 'M', 'I'}}
	}
	k.ping()
	return &unix.WatchdogInfo{Options: optMagicClose}
}

func (k *kernelDriver) ping() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.running, k.startOnPing, k.pinged = k.running || k.startOnPing, false, time.Now()
}

func (k *kernelDriver) set(request uint, value int) error {
	switch {
	case request == unix.WDIOC_SETTIMEOUT:
		k.timeout = max(value, k.minimum)
	case request != unix.WDIOC_SETOPTIONS || value != unix.WDIOS_DISABLECARD:
		return unix.ENOTTY
	case k.noWayOut && !k.ipmi:
		return unix.EBUSY
	default:
		k.running, k.startOnPing = false, false
	}
	return nil
}

func (k *kernelDriver) get(uint) (int, error) { return k.timeout, nil }
func (k *kernelDriver) keepAlive() error      { k.ping(); return nil }
func (k *kernelDriver) announceClose() error  { k.closes = !k.noWayOut; k.ping(); return nil }

func (k *kernelDriver) Close() error {
	if k.closes {
		k.running = false
	} else {
		k.ping()
	}
	return nil
}

// resetsWithin waits, and reports whether the timer has expired by then.
func (k *kernelDriver) resetsWithin(d time.Duration) bool {
	<-time.NewTimer(d).C
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.running && time.Since(k.pinged) > time.Duration(k.timeout)*time.Second
}

func watchdogOn(t *testing.T, k *kernelDriver, sysfs map[string]string) *watchdog {
	w := newWatchdog(filepath.Join(t.TempDir(), "watchdog"), "", boottime, slog.New(slog.DiscardHandler))
	w.sysfs = t.TempDir()
	for name, text := range sysfs {
		path := filepath.Join(w.sysfs, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text+"\n"), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	w.open = func(path string) (timer, error) { return newDeviceTimer(k, k.open(), w.sysfs, path), nil }
	t.Cleanup(func() {
		if w.disarm(); w.idle != nil {
			w.idle.take()
		}
	})
	return w
}

func TestWatchdogResetsOnlyWhileArmed(t *testing.T) {
	for name, k := range map[string]*kernelDriver{"core": {}, "core with nowayout": {noWayOut: true}, "ipmi": {ipmi: true}, "ipmi with nowayout": {ipmi: true, noWayOut: true}} {
		synctest.Test(t, func(t *testing.T) {
			w := watchdogOn(t, k, nil)
			for range 2 {
				if _, err := w.arm(3*time.Second, 0, true); err != nil {
					t.Fatalf("%s: %v", name, err)
				}
				if !k.resetsWithin(4 * time.Second) {
					t.Errorf("%s: armed and not fed, it does not reset the machine", name)
				}
				if w.disarm(); k.resetsWithin(time.Hour) {
					t.Errorf("%s: disarmed, it resets the machine", name)
				}
			}
		})
	}
}

func TestRefusedWatchdogDoesNotReset(t *testing.T) {
	const class = "class/watchdog/watchdog0/"
	for _, x := range []struct {
		driver *kernelDriver
		sysfs  map[string]string
		err    string
		opens  int
	}{
		{&kernelDriver{minimum: 60}, nil, "minimum timeout is 60 s", 1},
		{&kernelDriver{minimum: 60, noWayOut: true}, map[string]string{class + "nowayout": "1"}, "minimum timeout is 60 s", 1},
		{&kernelDriver{minimum: 60, noWayOut: true}, map[string]string{class + "nowayout": "1", class + "min_timeout": "60"}, "minimum timeout is 60 s", 0},
		{&kernelDriver{ipmi: true}, map[string]string{"module/ipmi_watchdog/parameters/action": "none"}, "action=none", 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			_, err := watchdogOn(t, x.driver, x.sysfs).arm(3*time.Second, 0, true)
			if err == nil || !strings.Contains(err.Error(), x.err) || x.driver.opens != x.opens {
				t.Errorf("%v: opened %d times, error %v", x.sysfs, x.driver.opens, err)
			}
			if x.driver.resetsWithin(time.Hour) {
				t.Errorf("%v: the refusal resets the machine", x.sysfs)
			}
		})
	}
}

func TestFileThatIsNoWatchdogIsNotWritten(t *testing.T) {
	path := filepath.Join(t.TempDir(), "disk")
	if err := os.WriteFile(path, []byte("data"), 0o600); err != nil {
		t.Fatal(err)
	}
	_, refusal := openTimer(path)
	if text, err := os.ReadFile(path); refusal == nil || err != nil || string(text) != "data" {
		t.Errorf("refusal %v; the file holds %q, %v", refusal, text, err)
	}
}
