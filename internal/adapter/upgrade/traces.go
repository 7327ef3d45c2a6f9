package upgrade

import (
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// traces are compared to find out whether a daemon has begun or finished an operation.
type traces struct {
	files  string // sizes and modification times
	reaped string // changes whenever the daemon collects a child
	// recent says that a file is so new that the next change might not alter its time.
	recent bool
}

// timeResolution is more than a tick of the clock that dates files.
const timeResolution = 20 * time.Millisecond

func readTraces(dir string, names ...string) traces {
	var t traces
	for _, name := range names {
		if info, err := os.Stat(filepath.Join(dir, name)); err == nil {
			t.files += fmt.Sprintln(name, info.Size(), info.ModTime().UnixNano())
			t.recent = t.recent || time.Since(info.ModTime()).Abs() < timeResolution
		}
	}
	return t
}

// readReaped returns the page faults of the children that a process has waited for. No program
// runs without one.
func readReaped(pid int) string { return readStat(procPath(pid, "stat")).childFaults }
