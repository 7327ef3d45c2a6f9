package daemon

import (
	"os"
	"path/filepath"
	"testing"
)

// A container that starts anew has another life, although the kernel is the same.
func TestLifeOf(t *testing.T) {
	proc := t.TempDir()
	write := func(name, text string) {
		t.Helper()
		if err := os.MkdirAll(filepath.Join(proc, filepath.Dir(name)), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(proc, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got := lifeOf(proc); got != "" {
		t.Errorf("without a word: %q", got)
	}
	write("sys/kernel/random/boot_id", "b00t\n")
	for _, start := range []string{"13", "99"} {
		write("1/stat", "1 (my (init)) S 0 1 1 0 -1 4194560 5 6 7 8 9 10 11 12 20 0 1 0 "+start+" 1000 200\n")
		if got, want := lifeOf(proc), "b00t-"+start; got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
	if lifeOf("/proc") == "" {
		t.Error("this machine has none")
	}
}
