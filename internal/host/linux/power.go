package linux

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/internal/host/logging"
)

// initialPIDs names the first pid namespace of a Linux machine; the kernel gives
// it this number (PROC_PID_INIT_INO).
const initialPIDs = "pid:[4026531836]"

// syncTime is how long the disks may take to write what is in memory, before the
// machine is stopped.
const syncTime = 100 * time.Millisecond

// LogWait is how long the log may take to record why the machine is stopped.
const LogWait = 50 * time.Millisecond

// The letters of the kernel's reset button.
const (
	ButtonReset = 'b'
	ButtonOff   = 'o'
	ButtonCrash = 'c' // a crash dump, where the machine is prepared for one
)

// Button is the kernel's reset button; a letter written to it stops the machine.
const Button = "/proc/sysrq-trigger"

// Panic implements host.Power. It does not return: if everything fails, the daemon
// ends, so that at least it decides nothing more.
func (m *Machine) Panic(reason string, reboot bool) {
	m.cfg.Log.Error("self-fencing: stopping this machine immediately", "event", "panic", "reason", reason, "reboot", reboot)
	letter := byte(ButtonOff)
	if reboot {
		letter = ButtonReset
	}
	logging.Flush(m.cfg.Log, LogWait)
	Flush()
	fmt.Fprintln(os.Stderr, "cannot stop this machine:", Stop(letter, reason))
	os.Exit(70)
}

// Flush has the disks write what is in memory, for as long as nobody minds.
func Flush() {
	synced := make(chan struct{})
	go func() {
		defer close(synced)
		unix.Sync()
	}()
	select {
	case <-synced:
	case <-time.After(syncTime):
	}
}

// Stop stops the machine by the kernel's reset button, or if there is none by reboot(2).
// In a pid namespace that is not the machine's first one the button would hit the wrong
// machine; there reboot(2) makes the kernel kill the namespace's first process and all
// others with it. It returns if everything failed. A test can end nothing but a namespace
// whose first process started it for that.
func Stop(letter byte, reason string) error {
	ns, err := os.Readlink("/proc/self/ns/pid")
	first := err != nil || ns == initialPIDs
	if underTest() && (first || os.Getppid() != 1) {
		return errors.New("refusing to stop the machine from a test")
	}
	how := unix.LINUX_REBOOT_CMD_RESTART
	if letter == ButtonOff {
		how = unix.LINUX_REBOOT_CMD_POWER_OFF
	}
	var failed error
	if err == nil && first {
		_ = os.WriteFile("/dev/kmsg", []byte("<0>mainstay: self-fencing: "+reason+"\n"), 0) // best effort
		if failed = os.WriteFile(Button, []byte{letter}, 0); failed == nil {
			time.Sleep(time.Second) // power off takes the kernel a moment
		}
	}
	return errors.Join(failed, unix.Reboot(how))
}

// underTest tells whether this process is a test: only they have this flag.
func underTest() bool { return flag.Lookup("test.v") != nil }
