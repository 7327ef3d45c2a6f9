package upgrade

import (
	"encoding/binary"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// traces are compared to find out whether a daemon has begun or finished an operation.
type traces struct {
	writes int    // see fileWatch
	reaped string // see readReaped
}

// readReaped returns the page faults of the children that a process has waited for. No program
// runs without one.
func readReaped(pid int) string { return readStat(procPath(pid, "stat")).childFaults }

// fileWatch counts the changes to some entries of the run directory, and to the files in them.
// Modification times are too coarse for that.
type fileWatch struct {
	fd, root int // of inotify, and of its watch on dir
	dir      string
	names    []string
	changes  int
}

const watchedEvents = unix.IN_CREATE | unix.IN_MODIFY | unix.IN_DELETE | unix.IN_MOVED_TO | unix.IN_ONLYDIR

func watchFiles(dir string, names ...string) (w *fileWatch, err error) {
	w = &fileWatch{dir: dir, names: names}
	if w.fd, err = unix.InotifyInit1(unix.IN_NONBLOCK | unix.IN_CLOEXEC); err != nil {
		return nil, fmt.Errorf("cannot watch %s with inotify: %w", dir, err)
	}
	if w.root, err = unix.InotifyAddWatch(w.fd, dir, watchedEvents); err != nil {
		w.close()
		return nil, fmt.Errorf("cannot watch %s with inotify: %w", dir, err)
	}
	return w, nil
}

// count returns a number that grows with every change.
func (w *fileWatch) count() int {
	for buf := make([]byte, 4096); ; {
		n, err := unix.Read(w.fd, buf)
		if err != nil {
			if err != unix.EAGAIN {
				w.changes++
			}
			break
		}
		for events := buf[:n]; len(events) > 0; {
			var e unix.InotifyEvent
			_, _ = binary.Decode(events, binary.NativeEndian, &e) // the kernel returns whole events
			name := strings.TrimRight(string(events[unix.SizeofInotifyEvent:][:e.Len]), "\x00")
			events = events[unix.SizeofInotifyEvent+e.Len:]
			// Node attributes are stored beside the resources, and may change all the time.
			if int(e.Wd) == w.root && slices.Contains(w.names, name) || int(e.Wd) != w.root && name != "attributes" && name != "attributes.new" {
				w.changes++
			}
		}
	}
	for _, name := range w.names { // the daemon creates directories when it needs them
		if _, err := unix.InotifyAddWatch(w.fd, filepath.Join(w.dir, name), watchedEvents); err != nil && err != unix.ENOENT && err != unix.ENOTDIR {
			w.changes++
		}
	}
	return w.changes
}

func (w *fileWatch) close() { unix.Close(w.fd) }
