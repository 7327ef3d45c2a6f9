package playground

import (
	"testing"

	"golang.org/x/sys/unix"
)

// The main thread never ends, and /proc/self describes its namespaces. If it stayed in a node, later
// playgrounds of the process would not find the host's control groups.
func TestOwnThreadIsNotTheMainThread(t *testing.T) {
	for range 1000 {
		var thread int
		if err := onOwnThread(func() error { thread = unix.Gettid(); return nil }); err != nil {
			t.Fatal(err)
		}
		if thread == unix.Getpid() {
			t.Fatal("the main thread was used")
		}
	}
}
