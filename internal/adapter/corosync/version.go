package corosync

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// version of Corosync: major, minor, patch.
type version [3]int

// oldest is the first Corosync whose services know all that is asked here. Earlier ones
// do not look at the number of a request: one that they lack ends them, and the node
// with them.
var oldest = version{3, 1, 0}

func (v version) String() string { return fmt.Sprintf("%d.%d.%d", v[0], v[1], v[2]) }

// checkVersion refuses a daemon that is too old, before anything is asked of it.
func checkVersion(of func(pid int) (string, error), c *net.UnixConn) error {
	pid, err := daemonOf(c)
	if err != nil {
		return err
	}
	text, err := of(pid)
	if err != nil {
		return fmt.Errorf("cannot determine the Corosync version on this machine; not connecting: %w", err)
	}
	v, err := parseVersion(text)
	if err != nil {
		return err
	}
	for i, n := range v {
		if n != oldest[i] {
			if n > oldest[i] {
				break
			}
			return fmt.Errorf("corosync %s is too old: version %s or later is required; upgrade Corosync on all nodes, or remove \"engine: corosync\" from the configuration", v, oldest)
		}
	}
	return nil
}

// daemonOf is the process that listens at the other end.
func daemonOf(c *net.UnixConn) (int, error) {
	raw, err := c.SyscallConn()
	if err != nil {
		return 0, err
	}
	var cred *unix.Ucred
	var failed error
	if err := raw.Control(func(fd uintptr) { cred, failed = unix.GetsockoptUcred(int(fd), unix.SOL_SOCKET, unix.SO_PEERCRED) }); err != nil {
		return 0, err
	}
	if failed != nil {
		return 0, fmt.Errorf("cannot identify the corosync process: %w", failed)
	}
	return int(cred.Pid), nil
}

// runningVersion has the program of a running daemon tell its version: the one that is
// installed may be newer. In a container whose processes are not seen from here, the
// installed one has to do.
func runningVersion(pid int) (string, error) {
	program := "corosync"
	if pid > 0 {
		program = filepath.Join("/proc", strconv.Itoa(pid), "exe")
		path, err := os.Readlink(program)
		if err != nil {
			return "", err
		}
		if path = strings.TrimSuffix(path, " (deleted)"); filepath.Base(path) != "corosync" {
			return "", fmt.Errorf("the Corosync socket belongs to %s", path)
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), answerTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, "-v")
	cmd.WaitDelay = time.Second
	out, err := cmd.Output()
	return string(out), err
}

// versionLine is how the daemon tells its version.
var versionLine = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`version '?(\d+)\.(\d+)(?:\.(\d+))?`)
})

func parseVersion(text string) (version, error) {
	m := versionLine().FindStringSubmatch(text)
	if m == nil {
		return version{}, fmt.Errorf("cannot parse the Corosync version from %.100q", text)
	}
	var v version
	for i := range v {
		v[i], _ = strconv.Atoi(m[i+1]) // digits; a missing patch number is 0
	}
	return v, nil
}
