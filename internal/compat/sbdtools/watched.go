package sbdtools

import (
	"fmt"
	"os"
	"strings"

	"mainstay/sbd"
)

const watchedSuffix = ".disks"

// WatchedDisks lists the disks of a running watcher, which its options or a later edit can make
// differ from the settings. It returns nil for other programs and older releases.
func WatchedDisks(pidFile string, pid int) []string {
	text, err := os.ReadFile(pidFile + watchedSuffix)
	if list, current := strings.CutPrefix(string(text), fmt.Sprintln(pid)); err == nil && current {
		return sbd.Devices(list)
	}
	return nil
}

func (c *call) writeWatchedDisks() error {
	paths, err := c.disks()
	if err != nil {
		return err
	}
	return os.WriteFile(c.pid+watchedSuffix, []byte(fmt.Sprintln(os.Getpid())+strings.Join(paths, ";")), 0o644)
}
