package sbdtools

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"
)

// lostSuffix, added to the name of the PID file, names the watcher's list of unreadable disks.
const lostSuffix = ".lost"

// LostDisks names the disks that a running watcher cannot read. Only our own watcher reports them.
func LostDisks(pidFile string, pid int) string {
	text, err := os.ReadFile(pidFile + lostSuffix)
	if lost, current := strings.CutPrefix(string(text), fmt.Sprintln(pid)); err == nil && current {
		return lost
	}
	return ""
}

func writeLostDisks(pidFile string, lost []string) error {
	return os.WriteFile(pidFile+lostSuffix, []byte(fmt.Sprintln(os.Getpid())+strings.Join(lost, ", ")), 0o644)
}

// HasDisks reports whether a running watcher watches a slot. Ours always does. The sbd package's
// may run without disks; it has a child for each, with the slot in its process title.
func HasDisks(pid int) bool {
	titled := func(pid any, word string) bool {
		title, err := os.ReadFile(fmt.Sprintf("/proc/%v/cmdline", pid))
		return err == nil && bytes.Contains(title, []byte(word))
	}
	children, err := os.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/children", pid))
	return titled(pid, "--foreground") ||
		err == nil && slices.ContainsFunc(strings.Fields(string(children)), func(child string) bool { return titled(child, "slot:") })
}
