package whole

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	"mainstay/internal/adapter/qmp"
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

// monitor is the QMP connection to a running QEMU.
type monitor struct {
	*qmp.Client
	matched chan qmp.Event
}

// start starts QEMU with a monitor that keeps the first event accepted by match.
func start(c *exec.Cmd, match func(qmp.Event) bool) (*monitor, error) {
	matched := make(chan qmp.Event, 1)
	client, theirs, err := qmp.NewPair(func(e qmp.Event) {
		if match(e) && len(matched) == 0 {
			matched <- e
		}
	})
	if err != nil {
		return nil, err
	}
	c.ExtraFiles = append(c.ExtraFiles, theirs)
	c.Args = append(c.Args, "-chardev", fmt.Sprintf("socket,id=monitor,fd=%d", 2+len(c.ExtraFiles)), "-mon", "monitor,mode=control")
	err = c.Start()
	theirs.Close() // from here on, the client closes itself when QEMU exits
	if err != nil {
		return nil, err
	}
	m := &monitor{client, matched}
	if err := m.execute("qmp_capabilities", nil); err != nil {
		_, _ = c.Process.Kill(), c.Wait()
		return nil, err
	}
	return m, nil
}

// execute runs a command. It ignores that QEMU has exited: await reports that, and the console
// output has the reason.
func (m *monitor) execute(command string, args qmp.Object) error {
	if err := m.Execute(context.Background(), command, args, nil); !errors.Is(err, qmp.ErrClosed) {
		return err
	}
	return nil
}

// await returns the matching event, even if QEMU exited right after sending it.
func (m *monitor) await() (qmp.Event, error) {
	select {
	case e := <-m.matched:
		return e, nil
	case <-m.Done():
		if len(m.matched) > 0 {
			return <-m.matched, nil
		}
		return qmp.Event{}, qmp.ErrClosed
	}
}

// saveWhenReady runs QEMU until boot.sh waits, and writes the file "state" into its directory.
func saveWhenReady(c *exec.Cmd) error {
	console, err := c.StdoutPipe()
	if err != nil {
		return err
	}
	c.Stderr = c.Stdout
	m, err := start(c, func(e qmp.Event) bool {
		return e.Name == "MIGRATION" && (e.Data.Status == "completed" || e.Data.Status == "failed")
	})
	if err != nil {
		return err
	}
	defer m.Close()
	defer func() { _, _ = c.Process.Kill(), c.Wait() }()
	var said strings.Builder
	for lines := bufio.NewScanner(console); !strings.Contains(said.String(), "ready to be saved"); {
		if !lines.Scan() {
			return fmt.Errorf("the virtual machine did not boot (is %s from busybox-static?):\n%s", busybox, said.String())
		}
		said.WriteString(lines.Text() + "\n")
	}
	// The machine is saved while it runs, so that it runs as soon as it is loaded.
	if err := m.execute("migrate-set-capabilities", qmp.Object{"capabilities": []qmp.Object{{"capability": "events", "state": true}}}); err != nil {
		return err
	}
	if err := m.execute("migrate", qmp.Object{"uri": "exec:cat >state"}); err != nil {
		return err
	}
	switch end, err := m.await(); {
	case err != nil:
		return err
	case end.Data.Status == "failed":
		return fmt.Errorf("QEMU could not write the snapshot; is the file system of %s full?", Cache)
	}
	if err := m.execute("quit", nil); err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, console) // cat has written all when its stderr is closed
	return err
}
