package sbd

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"mainstay/internal/text/bounded"
	"mainstay/sbd"
)

// A watcher publishes its state in files that are named after its PID file.
const (
	lostSuffix    = ".lost"  // the disks that it cannot read
	watchedSuffix = ".disks" // the disks that it watches
)

// ResumeVariable, if set, starts the watcher with Watch.Resume.
const ResumeVariable = "MAINSTAY_SBD_RESUME"

// Running is the process that a file names and that watches disks, 0 if there is none.
func Running(pidFile string) int {
	text, err := bounded.ReadFile(pidFile)
	if err != nil {
		return 0
	}
	pid, err := strconv.Atoi(strings.TrimSpace(string(text)))
	if err != nil || pid < 1 || pid == os.Getpid() {
		return 0
	}
	line, err := bounded.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid))
	if err != nil || !strings.Contains(string(line), "sbd") {
		return 0
	}
	return pid
}

// RemovePIDFile removes a PID file and the state beside it. Leftovers are harmless, because
// readers check the PID.
func RemovePIDFile(pidFile string) {
	for _, suffix := range []string{watchedSuffix, lostSuffix, ""} {
		_ = os.Remove(pidFile + suffix)
	}
}

// LostDisks names the disks that a running watcher cannot read. Only our own watcher reports them.
func LostDisks(pidFile string, pid int) string {
	text, err := bounded.ReadFile(pidFile + lostSuffix)
	if lost, current := strings.CutPrefix(string(text), fmt.Sprintln(pid)); err == nil && current {
		return lost
	}
	return ""
}

// WriteLostDisks publishes the disks that this process cannot read.
func WriteLostDisks(pidFile string, lost []string) error {
	return os.WriteFile(pidFile+lostSuffix, []byte(fmt.Sprintln(os.Getpid())+strings.Join(lost, ", ")), 0o644)
}

// HasDisks reports whether a running watcher watches a slot. Ours always does. The sbd package's
// may run without disks; it has a child for each, with the slot in its process title.
func HasDisks(pid int) bool {
	titled := func(pid any, word string) bool {
		title, err := bounded.ReadFile(fmt.Sprintf("/proc/%v/cmdline", pid))
		return err == nil && bytes.Contains(title, []byte(word))
	}
	children, err := bounded.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/children", pid))
	return titled(pid, "--foreground") ||
		err == nil && slices.ContainsFunc(strings.Fields(string(children)), func(child string) bool { return titled(child, "slot:") })
}

// WatchedDisks lists the disks of a running watcher, which its options or a later edit can make
// differ from the settings. It returns nil for other programs and older releases.
func WatchedDisks(pidFile string, pid int) []string {
	text, err := bounded.ReadFile(pidFile + watchedSuffix)
	if list, current := strings.CutPrefix(string(text), fmt.Sprintln(pid)); err == nil && current {
		return sbd.Devices(list)
	}
	return nil
}

// WriteWatchedDisks publishes the disks that this process watches.
func WriteWatchedDisks(pidFile string, paths []string) error {
	return os.WriteFile(pidFile+watchedSuffix, []byte(fmt.Sprintln(os.Getpid())+strings.Join(paths, ";")), 0o644)
}
