package sbdwatch

import (
	"os"
	"path/filepath"
	"testing"
)

// TestWatchdogOfSbdWithoutDisks: a node takes over the device that sbd used.
func TestWatchdogOfSbdWithoutDisks(t *testing.T) {
	for text, want := range map[string]string{
		"SBD_WATCHDOG_DEV=/dev/watchdog1\n": "/dev/watchdog1",
		"SBD_WATCHDOG_DEV=/dev/null\n":      "off",
		"SBD_STARTMODE=always\n":            "/dev/watchdog",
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
