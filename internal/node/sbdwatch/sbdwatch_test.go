package sbdwatch

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"mainstay/sbd"
)

// TestWatchdogOfSbdWithoutDisks: a node takes over the device that sbd used.
func TestWatchdogOfSbdWithoutDisks(t *testing.T) {
	for text, want := range map[string]string{
		"SBD_WATCHDOG_DEV=/dev/watchdog1\n": "/dev/watchdog1",
		"SBD_WATCHDOG_DEV=/dev/null\n":      "off",
		"SBD_STARTMODE=always\n":            "/dev/watchdog",
		"SBD_OPTS=\"-n a -w /dev/wd\"\n":    "/dev/wd",
		"SBD_WATCHDOG=no\n":                 "off",
		"SBD_WATCHDOG=no\nSBD_OPTS=-W\n":    "/dev/watchdog",
		"SBD_STARTMODE=broken\n":            "",
	} {
		file := filepath.Join(t.TempDir(), "sbd")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := FindWatchdog(func(string) string { return "" }, []string{file}); got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}

// Only a node that has booted or left cleanly waits. Any other would be fenced meanwhile.
func TestDelay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, s := t.TempDir(), sbd.Settings{Delay: sbd.Delay{Wanted: true}, Timeout: time.Minute}
		expect := func(ctx context.Context, what string, sameBoot bool, want time.Duration) {
			begin := time.Now()
			if err := Delay(ctx, slog.New(slog.DiscardHandler), s, dir, sameBoot); err != ctx.Err() || time.Since(begin) != want {
				t.Errorf("%s: waited %v: %v", what, time.Since(begin), err)
			}
		}
		expect(t.Context(), "after a boot", false, 2*time.Minute)
		expect(t.Context(), "after a crash", true, 0)
		if err := MarkLeft(dir); err != nil {
			t.Fatal(err)
		}
		short, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		expect(short, "stopped during the delay", true, time.Second)
		expect(t.Context(), "after a clean stop", true, 2*time.Minute)
		expect(t.Context(), "after the next crash", true, 0)
	})
}
