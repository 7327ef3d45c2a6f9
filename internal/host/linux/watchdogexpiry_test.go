package linux

import (
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

// abandonWatchdog arms a watchdog for 11 s, feeds it an hour later, and returns what the next process finds.
func abandonWatchdog(t *testing.T, stakes bool, after time.Duration) (*watchdog, *fakeTimer) {
	t.Helper()
	mark := filepath.Join(t.TempDir(), "watchdog")
	first, now := newFakeDog(t, &fakeTimer{}, mark)
	if _, err := first.arm(11*time.Second, 0, true); err != nil {
		t.Fatal(err)
	}
	*now += time.Hour
	first.feed(stakes)
	if err := first.letGo(); err != nil {
		t.Fatal(err)
	}
	device := &fakeTimer{}
	next, later := newFakeDog(t, device, mark)
	*later = *now + after
	return next, device
}

func TestWatchdogExpiryIsInheritedOnce(t *testing.T) {
	w, _ := abandonWatchdog(t, true, time.Second)
	if left := w.state().Expiry - w.now(); left != 10*time.Second {
		t.Errorf("the second daemon has %v", left)
	}
	if _, err := w.arm(3*time.Second, 0, true); err != nil {
		t.Fatal(err)
	}
	defer w.disarm()
	if left := w.state().Expiry - w.now(); left != 3*time.Second {
		t.Errorf("the third daemon has %v", left)
	}
}

func TestWatchdogExpiryIsRestored(t *testing.T) {
	for name, c := range map[string]struct {
		stakes bool
		after  time.Duration
		want   int // 0: the device is left alone
	}{
		"it was being fed":    {true, time.Second / 2, 0},
		"it was starving":     {true, 6500 * time.Millisecond, 4},
		"it is overdue":       {true, 12 * time.Second, shortest},
		"the record is old":   {true, time.Hour, 0},
		"nobody relies on it": {false, 6 * time.Second, 0},
	} {
		w, device := abandonWatchdog(t, c.stakes, c.after)
		err := w.restoreExpiry()
		if err != nil || device.timeout != c.want || device.left != (c.want > 0) || device.disarmed {
			t.Errorf("%s: %+v, %v", name, device, err)
		}
	}
}

// systemd runs the command after every failed start too, and each use of the device feeds it.
func TestWatchdogExpiryIsRestoredOnce(t *testing.T) {
	w, device := abandonWatchdog(t, true, 6*time.Second)
	for i := range 3 {
		device.left = false
		if err := w.restoreExpiry(); err != nil || device.left != (i == 0) {
			t.Errorf("call %d: opened %v, %v", i+1, device.left, err)
		}
	}
}

type timerWithMinimum struct{ *fakeTimer }

func (d timerWithMinimum) configure(timeout, pretimeout int) (int, int, error) {
	if timeout < 3 {
		return 0, 0, syscall.EINVAL
	}
	return d.fakeTimer.configure(timeout, pretimeout)
}

func TestWatchdogExpiryBelowDeviceMinimum(t *testing.T) {
	w, device := abandonWatchdog(t, true, 10*time.Second)
	w.open = func(string) (timer, error) { return timerWithMinimum{device}, nil }
	if err := w.restoreExpiry(); err != nil || device.timeout != 3 {
		t.Errorf("timeout %d, %v", device.timeout, err)
	}
}
