package linux

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// driver is the system calls on an open watchdog device.
type driver interface {
	set(request uint, value int) error
	get(request uint) (int, error)
	keepAlive() error
	// announceClose writes the magic character, without which a close leaves the timer running.
	announceClose() error
	Close() error
}

type deviceFile struct{ *os.File }

func (f deviceFile) set(request uint, value int) error {
	return unix.IoctlSetPointerInt(int(f.Fd()), request, value)
}

func (f deviceFile) get(request uint) (int, error) { return unix.IoctlGetInt(int(f.Fd()), request) }

func (f deviceFile) keepAlive() error { return unix.IoctlWatchdogKeepalive(int(f.Fd())) }

func (f deviceFile) announceClose() error {
	_, err := f.WriteString("V")
	return err
}

// hasLegacyNumber reports whether the file is /dev/watchdog, which drivers outside the kernel's
// watchdog core register themselves.
func (f deviceFile) hasLegacyNumber() bool {
	var st unix.Stat_t
	return unix.Fstat(int(f.Fd()), &st) == nil && st.Mode&unix.S_IFMT == unix.S_IFCHR && uint64(st.Rdev) == unix.Mkdev(10, 130)
}

// deviceTimer is a real device.
type deviceTimer struct {
	driver
	options uint32
	// ipmi_watchdog is not part of the watchdog core. It implements the magic close without
	// advertising it, and does not start its timer when it is opened.
	ipmi     bool
	inert    bool // its expiry has no effect
	noWayOut bool // the kernel never stops it
	started  bool
}

const sysfsRoot = "/sys"

func openTimer(path string) (timer, error) {
	fd, err := unix.Open(path, unix.O_WRONLY|unix.O_CLOEXEC, 0)
	switch {
	case errors.Is(err, unix.EBUSY):
		return nil, fmt.Errorf("watchdog %s is in use by another program (sbd, watchdogd, or systemd with RuntimeWatchdogSec); only one program can use it", path)
	case err != nil:
		return nil, fmt.Errorf("watchdog %s: %w; load its driver (modprobe softdog if the machine has no hardware watchdog), or set another device in resources.watchdog_device or SBD_WATCHDOG_DEV", path, err)
	}
	f := deviceFile{os.NewFile(uintptr(fd), path)}
	info, err := unix.IoctlGetWatchdogInfo(fd)
	if err == nil {
		return newDeviceTimer(f, info, sysfsRoot, path), nil
	}
	release := f.Close
	if f.hasLegacyNumber() { // opening may have started it; any other file must not be written to
		release = (&deviceTimer{driver: f}).disarm
	}
	return nil, errors.Join(fmt.Errorf("%s is not a watchdog: %w", filepath.Clean(path), err), release())
}

func newDeviceTimer(d driver, info *unix.WatchdogInfo, sysfs, path string) *deviceTimer {
	if unix.ByteSliceToString(info.Identity[:]) == "IPMI" {
		// This driver obeys WDIOS_DISABLECARD even with nowayout.
		return &deviceTimer{driver: d, options: info.Options | optMagicClose, ipmi: true,
			inert: readAttribute(sysfs, "module/ipmi_watchdog/parameters/action") == "none"}
	}
	return &deviceTimer{driver: d, options: info.Options, noWayOut: deviceAttribute(sysfs, path, "nowayout") == "1"}
}

// readAttribute returns "" for an attribute that this kernel does not have.
func readAttribute(path ...string) string {
	text, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(text))
}

func deviceAttribute(sysfs, path, attribute string) string {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	name := filepath.Base(path)
	if name == filepath.Base(DefaultWatchdog) {
		name += "0"
	}
	return readAttribute(sysfs, "class/watchdog", name, attribute)
}

// checkUnopened refuses an unsuitable device that could not be stopped again once it is open.
func checkUnopened(sysfs, path string, timeout int) error {
	minimum, err := strconv.Atoi(deviceAttribute(sysfs, path, "min_timeout"))
	if err != nil || minimum <= timeout || deviceAttribute(sysfs, path, "nowayout") != "1" {
		return nil
	}
	return fmt.Errorf("watchdog %s: %w", path, minimumTooLong(minimum, timeout))
}

func minimumTooLong(minimum, timeout int) error {
	return fmt.Errorf("the device's minimum timeout is %d s, but %d s is required; increase stonith-watchdog-timeout", minimum, timeout)
}

func (d *deviceTimer) configure(timeout, pretimeout int) (int, int, error) {
	if d.inert {
		return 0, 0, errors.New("ipmi_watchdog was loaded with action=none, so it would not reset this node; load it with action=reset")
	}
	if err := d.set(unix.WDIOC_SETTIMEOUT, timeout); err != nil && err != unix.EOPNOTSUPP && err != unix.ENOTTY {
		return 0, 0, fmt.Errorf("cannot set a timeout of %d s: %w", timeout, err)
	}
	got, err := d.get(unix.WDIOC_GETTIMEOUT)
	if err != nil {
		return 0, 0, fmt.Errorf("cannot read the timeout: %w", err)
	}
	if d.ipmi && !d.started {
		if err := d.keepAlive(); err != nil {
			return 0, 0, fmt.Errorf("cannot start the timer of the BMC: %w", err)
		}
		d.started = true
	}
	if d.options&optPretimeout == 0 {
		return got, 0, nil
	}
	if err := d.set(unix.WDIOC_SETPRETIMEOUT, min(pretimeout, max(got-1, 0))); err != nil {
		return got, 0, nil
	}
	pre, err := d.get(unix.WDIOC_GETPRETIMEOUT)
	if err != nil {
		pre = 0
	}
	return got, pre, nil
}

func (d *deviceTimer) feed() error { return d.keepAlive() }

// outlives tells whether closing the device without the magic letter, as the kernel does
// for a daemon that died, leaves it running ("The Linux Watchdog driver API").
func (d *deviceTimer) outlives() bool { return d.options&optMagicClose != 0 || d.noWayOut }

// disarm uses both ways to stop a timer, whatever the driver advertises: each driver has at least one.
func (d *deviceTimer) disarm() error {
	if d.noWayOut {
		return errUnstoppable
	}
	disabled := d.set(unix.WDIOC_SETOPTIONS, unix.WDIOS_DISABLECARD)
	if disabled == unix.EBUSY { // nowayout, on a kernel that does not show it in sysfs
		return errUnstoppable
	}
	err := d.announceClose()
	if disabled == nil {
		err = nil
	}
	return errors.Join(err, d.Close())
}

func (d *deviceTimer) leave() error { return d.Close() }
