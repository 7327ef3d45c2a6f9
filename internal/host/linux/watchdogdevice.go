package linux

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// deviceTimer is a real device.
type deviceTimer struct {
	file *os.File
	info *unix.WatchdogInfo
}

func openTimer(path string) (timer, error) {
	fd, err := unix.Open(path, unix.O_WRONLY|unix.O_CLOEXEC, 0)
	switch {
	case errors.Is(err, unix.EBUSY):
		return nil, fmt.Errorf("watchdog %s is in use by another program (sbd, watchdogd, or systemd with RuntimeWatchdogSec); only one program can use it", path)
	case err != nil:
		return nil, fmt.Errorf("watchdog %s: %w; load its driver (modprobe softdog if the machine has no hardware watchdog), or set another device in resources.watchdog_device or SBD_WATCHDOG_DEV", path, err)
	}
	f := os.NewFile(uintptr(fd), path)
	info, err := unix.IoctlGetWatchdogInfo(fd)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("%s is not a watchdog: %w", filepath.Clean(path), err), f.Close())
	}
	return &deviceTimer{f, info}, nil
}

func (d *deviceTimer) configure(timeout, pretimeout int) (int, int, error) {
	fd := int(d.file.Fd())
	if err := unix.IoctlSetPointerInt(fd, unix.WDIOC_SETTIMEOUT, timeout); err != nil && err != unix.EOPNOTSUPP && err != unix.ENOTTY {
		return 0, 0, fmt.Errorf("cannot set a timeout of %d s: %w", timeout, err)
	}
	got, err := unix.IoctlGetInt(fd, unix.WDIOC_GETTIMEOUT)
	if err != nil {
		return 0, 0, fmt.Errorf("cannot read the timeout: %w", err)
	}
	if d.info.Options&optPretimeout == 0 {
		return got, 0, nil
	}
	if err := unix.IoctlSetPointerInt(fd, unix.WDIOC_SETPRETIMEOUT, min(pretimeout, max(got-1, 0))); err != nil {
		return got, 0, nil
	}
	pre, err := unix.IoctlGetInt(fd, unix.WDIOC_GETPRETIMEOUT)
	if err != nil {
		pre = 0
	}
	return got, pre, nil
}

func (d *deviceTimer) feed() error { return unix.IoctlWatchdogKeepalive(int(d.file.Fd())) }

// outlives tells whether closing the device without the magic letter, as the kernel does
// for a daemon that died, leaves it running ("The Linux Watchdog driver API").
func (d *deviceTimer) outlives() bool { return d.info.Options&optMagicClose != 0 || d.noWayOut() }

// noWayOut tells whether the kernel was told that a watchdog, once armed, is never stopped.
func (d *deviceTimer) noWayOut() bool {
	name := filepath.Base(d.file.Name())
	if name == filepath.Base(DefaultWatchdog) {
		name += "0"
	}
	text, err := os.ReadFile(filepath.Join("/sys/class/watchdog", name, "nowayout"))
	return err == nil && strings.TrimSpace(string(text)) == "1"
}

func (d *deviceTimer) disarm() error {
	var stuck, err error
	if d.noWayOut() {
		stuck = errors.New("the driver was loaded with nowayout, so this machine will reset unless the daemon restarts soon")
	}
	if d.info.Options&optMagicClose != 0 {
		_, err = d.file.Write([]byte("V"))
	}
	return errors.Join(stuck, err, d.file.Close())
}

func (d *deviceTimer) leave() error { return d.file.Close() }
