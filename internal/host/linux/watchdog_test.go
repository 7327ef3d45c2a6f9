package linux

import (
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// fakeTimer is a watchdog device whose food is counted.
type fakeTimer struct {
	fed      chan struct{}
	least    int  // shortest timeout that it has
	most     int  // longest that it takes, 0: any
	mortal   bool // it ends with its daemon
	left     bool
	timeout  int
	pre      int
	disarmed bool
	slow     chan struct{} // a feeding waits for it, if it is not nil
}

func (f *fakeTimer) configure(timeout, pre int) (int, int, error) {
	if f.most > 0 && timeout > f.most {
		return 0, 0, unix.EINVAL
	}
	f.timeout, f.pre = max(timeout, f.least), pre
	return f.timeout, f.pre, nil
}

func (f *fakeTimer) feed() error {
	if f.slow != nil {
		<-f.slow
	}
	f.fed <- struct{}{}
	return nil
}

func (f *fakeTimer) outlives() bool { return !f.mortal }

func (f *fakeTimer) disarm() error { f.disarmed = true; return nil }

func (f *fakeTimer) leave() error { f.left = true; return nil }

func newFakeDog(t *testing.T, f *fakeTimer, mark string) (*watchdog, *time.Duration) {
	t.Helper()
	now := new(time.Duration)
	*now = time.Minute
	w := newWatchdog("/dev/null", mark, func() time.Duration { return *now }, slog.New(slog.NewTextHandler(io.Discard, nil)))
	w.open = func(string) (timer, error) { return f, nil }
	f.fed = make(chan struct{}, 8)
	t.Cleanup(func() { // the feeder writes beside the mark, so it must end before that directory is removed
		if w.timer != nil {
			_ = w.letGo()
		}
	})
	return w, now
}

func TestWatchdogIsFedAndDisarmed(t *testing.T) {
	mark := filepath.Join(t.TempDir(), "watchdog")
	f := &fakeTimer{}
	w, _ := newFakeDog(t, f, mark)
	w.feed(true) // not armed: nothing to feed
	if s := w.state(); !s.Present || s.Abandoned {
		t.Errorf("before: %+v", s)
	}
	if _, err := w.arm(3*time.Second, time.Second, true); err != nil {
		t.Fatal(err)
	}
	if f.timeout != 3 || f.pre != 1 {
		t.Errorf("timeout %d, pretimeout %d", f.timeout, f.pre)
	}
	w.feed(false)
	<-f.fed
	if s := w.state(); s.Abandoned {
		t.Error("nothing is at stake yet")
	}
	w.feed(true)
	<-f.fed
	if s := w.state(); !s.Abandoned {
		t.Error("a later daemon would not know what is at stake")
	}
	w.disarm()
	if s := w.state(); !f.disarmed || s.Abandoned {
		t.Errorf("disarmed %v, %+v", f.disarmed, s)
	}
	w.disarm()
}

// TestWatchdogRemembers: daemons that die one after the other do not each get the
// whole time.
func TestWatchdogRemembers(t *testing.T) {
	mark := filepath.Join(t.TempDir(), "watchdog")
	first, now := newFakeDog(t, &fakeTimer{}, mark)
	if _, err := first.arm(3*time.Second, 0, true); err != nil {
		t.Fatal(err)
	}
	first.feed(true)
	*now += time.Hour
	for range 3 {
		f := &fakeTimer{}
		next, at := newFakeDog(t, f, mark)
		*at = *now
		if s := next.state(); !s.Abandoned || s.Since != time.Minute+time.Hour {
			t.Errorf("%+v", s)
		}
		if _, err := next.arm(3*time.Second, 0, true); err != nil {
			t.Fatal(err)
		}
		*now += time.Second
		*at = *now
		if s := next.state(); s.Since != time.Minute+time.Hour {
			t.Errorf("after arming: %+v", s)
		}
		*now = time.Minute + time.Hour
	}
	last, _ := newFakeDog(t, &fakeTimer{}, mark)
	if _, err := last.arm(3*time.Second, 0, true); err != nil {
		t.Fatal(err)
	}
	last.feed(true)
	if text, err := os.ReadFile(mark); err != nil || strings.TrimSpace(string(text)) != fed {
		t.Errorf("mark %q, %v", text, err)
	}
}

// TestWatchdogDeviceThatHangs: a device that takes long holds nobody up, and does not
// get food that has become old.
func TestWatchdogDeviceThatHangs(t *testing.T) {
	f := &fakeTimer{slow: make(chan struct{})}
	w, _ := newFakeDog(t, f, "")
	if _, err := w.arm(3*time.Second, 0, true); err != nil {
		t.Fatal(err)
	}
	for range 100 {
		w.feed(true)
	}
	stalest := time.Now().Add(2 * stale)
	timer := time.NewTimer(2 * stale)
	<-timer.C
	close(f.slow)
	<-f.fed // the one that hung
	w.disarm()
	if n := len(f.fed); n > 0 {
		t.Errorf("%d feedings from before %v reached the device", n, stalest)
	}
}

// TestWatchdogRefuses: a device that does not do what is needed is not left armed, unless
// an earlier daemon left lives at stake; and one with too long a reach gets less.
func TestWatchdogRefuses(t *testing.T) {
	for _, x := range []struct {
		name      string
		timer     *fakeTimer
		relied    bool
		abandoned bool
		effective time.Duration
		err       string
	}{
		{"takes it", &fakeTimer{most: 8}, true, false, 8 * time.Second, ""},
		{"takes half", &fakeTimer{most: 5}, true, false, 4 * time.Second, ""},
		{"takes nothing", &fakeTimer{most: 1}, true, false, 0, "invalid argument"},
		{"too slow", &fakeTimer{least: 60}, true, false, 0, "increase stonith-watchdog-timeout"},
		{"too slow, lives at stake", &fakeTimer{least: 60}, true, true, 0, "increase stonith-watchdog-timeout"},
		{"ends with the daemon", &fakeTimer{mortal: true}, true, false, 0, "nowayout=1"},
		{"ends with the daemon, which nobody minds", &fakeTimer{mortal: true}, false, false, 8 * time.Second, ""},
	} {
		t.Run(x.name, func(t *testing.T) {
			mark := filepath.Join(t.TempDir(), "watchdog")
			if x.abandoned {
				if err := os.WriteFile(mark, []byte(fed+"\n"), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			w, _ := newFakeDog(t, x.timer, mark)
			got, err := w.arm(8*time.Second, 0, x.relied)
			if got != x.effective || (err == nil) != (x.err == "") || err != nil && !strings.Contains(err.Error(), x.err) {
				t.Errorf("%v, %v", got, err)
			}
			refused := x.err != ""
			if x.timer.disarmed != (refused && !x.abandoned) || x.timer.left != (refused && x.abandoned) {
				t.Errorf("disarmed %t, left running %t", x.timer.disarmed, x.timer.left)
			}
			w.feed(true) // to a device that was let go of this is nothing
		})
	}
}

// TestWatchdogKeepsItsTime: who cannot have another timeout is fed by the old one.
func TestWatchdogKeepsItsTime(t *testing.T) {
	f := &fakeTimer{least: 5}
	w, _ := newFakeDog(t, f, "")
	if _, err := w.arm(8*time.Second, 0, true); err != nil {
		t.Fatal(err)
	}
	if _, err := w.arm(3*time.Second, 0, true); err == nil || f.timeout != 8 || f.disarmed {
		t.Errorf("%v, %+v", err, f)
	}
}

func TestWatchdogIsNone(t *testing.T) {
	if _, err := openTimer("/dev/null"); err == nil || !strings.Contains(err.Error(), "is not a watchdog") {
		t.Errorf("%v", err)
	}
	path := filepath.Join(t.TempDir(), "none")
	if _, err := openTimer(path); !errors.Is(err, unix.ENOENT) || !strings.Contains(err.Error(), "modprobe") {
		t.Errorf("%v", err)
	}
	w := newWatchdog(path, "", boottime, slog.Default())
	if s := w.state(); s.Present {
		t.Error("there is none")
	}
	if w = newWatchdog("off", "", boottime, slog.Default()); w.state().Present {
		t.Error("off is none")
	}
}
