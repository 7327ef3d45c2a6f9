package whole

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"
)

// The equipment of every machine.
const (
	memory = "1024" // MiB
	nics   = 3      // two cables, then the service link
)

// bootTimeout bounds a boot on an emulated processor of a busy machine.
const bootTimeout = 5 * time.Minute

// kernelOptions leave out what is slow to emulate. With norandmaps a library is at the
// same address in each process, so QEMU translates its code once.
const kernelOptions = "console=ttyS0 quiet panic=-1 net.ifnames=0 mitigations=off nokaslr norandmaps init_on_alloc=0 " +
	"apparmor=0 audit=0 nowatchdog no_timer_check cryptomgr.notests " +
	"cgroup_disable=memory hardened_usercopy=off randomize_kstack_offset=off rcutree.jiffies_till_first_fqs=25 rcutree.jiffies_till_next_fqs=25"

// hardware is what a saved state depends on, but for the disks' serial number.
func (i Image) hardware() []string {
	accel := "tcg"
	if i.KVM {
		accel = "kvm"
	}
	args := []string{"-accel", accel, "-cpu", "qemu64,+rdrand", "-m", memory, "-nodefaults", "-no-user-config", "-display", "none",
		"-no-reboot", "-serial", "stdio", "-device", "i6300esb"}
	for n := range nics {
		args = append(args, "-device", fmt.Sprintf("virtio-net-pci,netdev=net%d,romfile=", n))
	}
	for _, d := range machineDisks() {
		args = append(args, "-device", "virtio-blk-pci,drive="+d.name)
	}
	for _, tag := range []string{"root", "log", "shared"} {
		args = append(args, "-device", "virtio-9p-pci,fsdev="+tag+",mount_tag="+tag)
	}
	return args
}

// command is QEMU for a machine, which reads its name from its disks' serial number.
func (i Image) command(ctx context.Context, name string, more ...[]string) *exec.Cmd {
	args := append(i.hardware(), "-global", "virtio-blk-device.serial="+name)
	c := exec.CommandContext(ctx, qemuProgram, append(args, slices.Concat(more...)...)...)
	c.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return c
}

// shares names the directories behind the machine's three 9p devices.
func shares(root, log, shared string) []string {
	share := func(tag, dir string) []string {
		return []string{"-fsdev", "local,security_model=passthrough,multidevs=remap,id=" + tag + ",path=" + dir}
	}
	return slices.Concat(share("root", root), share("log", log), share("shared", shared))
}

// monitor is the control connection (QMP) of a running QEMU.
type monitor struct {
	*os.File
	said *json.Decoder
}

// message is what matters here of QEMU's answers and events.
type message struct {
	Event string
	Data  struct{ Status, Reason string }
	Error *struct{ Desc string }
}

// start starts QEMU with a monitor.
func start(c *exec.Cmd) (*monitor, error) {
	pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	ours, theirs := os.NewFile(uintptr(pair[0]), "monitor"), os.NewFile(uintptr(pair[1]), "monitor")
	defer theirs.Close()
	c.ExtraFiles = append(c.ExtraFiles, theirs)
	c.Args = append(c.Args, "-chardev", fmt.Sprintf("socket,id=monitor,fd=%d", 2+len(c.ExtraFiles)), "-mon", "monitor,mode=control")
	if err := c.Start(); err != nil {
		return nil, errors.Join(err, ours.Close())
	}
	m := &monitor{ours, json.NewDecoder(ours)}
	m.send("qmp_capabilities", "{}")
	return m, nil
}

// send gives a command. If QEMU has ended or refuses it, await says so.
func (m *monitor) send(command, arguments string) {
	_, _ = fmt.Fprintf(m, `{"execute": %q, "arguments": %s}`, command, arguments)
}

// await returns the next event of that name.
func (m *monitor) await(event string) (message, error) {
	for {
		var msg message
		if err := m.said.Decode(&msg); err != nil {
			return msg, fmt.Errorf("QEMU has ended: %w", err)
		}
		if msg.Error != nil {
			return msg, fmt.Errorf("QEMU: %s", msg.Error.Desc)
		}
		if msg.Event == event {
			return msg, nil
		}
	}
}

// saveWhenReady runs QEMU until boot.sh waits, and writes the file "state" into its directory.
func saveWhenReady(c *exec.Cmd) error {
	console, err := c.StdoutPipe()
	if err != nil {
		return err
	}
	c.Stderr = c.Stdout
	m, err := start(c)
	if err != nil {
		return err
	}
	defer m.Close()
	defer func() { _, _ = c.Process.Kill(), c.Wait() }()
	var said strings.Builder
	for lines := bufio.NewScanner(console); !strings.Contains(said.String(), "ready to be saved"); {
		if !lines.Scan() {
			return fmt.Errorf("it did not boot (is %s that of busybox-static?):\n%s", busybox, said.String())
		}
		said.WriteString(lines.Text() + "\n")
	}
	// The machine is saved while it runs, so that it runs as soon as it is loaded.
	m.send("migrate-set-capabilities", `{"capabilities": [{"capability": "events", "state": true}]}`)
	m.send("migrate", `{"uri": "exec:cat >state"}`)
	for {
		switch msg, err := m.await("MIGRATION"); {
		case err != nil:
			return err
		case msg.Data.Status == "completed":
			m.send("quit", "{}")
			_, err := io.Copy(io.Discard, console) // cat has written all when its stderr is closed
			return err
		case msg.Data.Status == "failed":
			return fmt.Errorf("QEMU could not write it; is the disk of %s full?", Cache)
		}
	}
}
