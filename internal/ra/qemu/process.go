package qemu

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/vishvananda/netlink"

	"mainstay/internal/adapter/qmp"
)

// process is a running QEMU.
type process struct {
	monitor
	cmd   *exec.Cmd
	said  lastLine
	ended chan struct{}
}

// lastLine keeps the last thing that QEMU said, which is why it ended.
type lastLine struct{ text string }

// Write implements io.Writer.
func (l *lastLine) Write(p []byte) (int, error) {
	if text := strings.TrimSpace(string(p)); text != "" {
		l.text = text[strings.LastIndexByte(text, '\n')+1:]
	}
	return len(p), nil
}

// launch starts QEMU with a monitor that only this process can reach. QEMU ends with
// this process: a guest that nobody watches would go on after another has taken over.
func launch(ctx context.Context, binary string, args []string, log io.Writer, event func(qmp.Event)) (*process, error) {
	m, theirs, err := qmp.NewPair(event)
	if err != nil {
		return nil, fmt.Errorf("create the QEMU monitor socket: %w", err)
	}
	p := &process{monitor: monitor{m}, ended: make(chan struct{})}
	p.cmd = exec.Command(binary, append([]string{"-nodefaults", "-no-user-config", "-display", "none",
		"-chardev", "socket,id=monitor,fd=3", "-mon", "monitor,mode=control"}, args...)...)
	p.cmd.ExtraFiles, p.cmd.Stderr, p.cmd.WaitDelay = []*os.File{theirs}, io.MultiWriter(&p.said, log), time.Second
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	started := make(chan error)
	go func() {
		runtime.LockOSThread() // the signal comes when the thread ends that started the child
		defer runtime.UnlockOSThread()
		defer close(p.ended)
		err := p.cmd.Start()
		theirs.Close()
		if started <- err; err == nil {
			_ = p.cmd.Wait() // why has the state
		}
	}()
	if err := <-started; err != nil {
		return nil, fmt.Errorf("start QEMU: %w", err)
	}
	if err := p.run(ctx, command{"qmp_capabilities", object{"enable": []string{"oob"}}}); err != nil {
		if p.kill(); errors.Is(err, qmp.ErrClosed) {
			return nil, errors.New(p.why())
		}
		return nil, err
	}
	return p, nil
}

// kill returns when QEMU is gone. A QEMU that is asked to end lets out the answers that it
// holds back, which the secondary may never have had.
func (p *process) kill() {
	_ = p.cmd.Process.Kill() // it may have ended
	<-p.ended
}

// why tells how a QEMU ended.
func (p *process) why() string {
	return strings.TrimSuffix(fmt.Sprintf("QEMU exited (%v): %s", p.cmd.ProcessState, p.said.text), ": ")
}

// The oldest QEMU whose COLO this package was tried with. It needs commands out of band and
// yank (6.0), and that a quorum reuses the name of a child that was removed.
const oldestMajor, oldestMinor = 7, 2

// Check refuses a host that cannot run the guest as one of a pair.
func (c Config) Check(ctx context.Context) error {
	for _, program := range []string{c.Binary, "qemu-img"} {
		if _, err := exec.LookPath(program); err != nil {
			return fmt.Errorf("program %s not found; install qemu-system-x86 and qemu-utils", program)
		}
	}
	if link, err := netlink.LinkByName(c.Bridge); err != nil || link.Type() != "bridge" {
		return fmt.Errorf("bridge %s not found on this host; create it, or ban the resource from this host", c.Bridge)
	}
	if _, err := c.localAddress(); err != nil {
		return err
	}
	p, err := launch(ctx, c.Binary, []string{"-machine", "none", "-accel", c.Accel}, io.Discard, func(qmp.Event) {})
	if err != nil {
		return err
	}
	defer p.kill()
	return p.capable(ctx)
}

func (m monitor) capable(ctx context.Context) error {
	var version struct{ QEMU struct{ Major, Minor int } }
	var commands []struct{ Name string }
	if err := errors.Join(m.query(ctx, "query-version", &version), m.query(ctx, "query-commands", &commands)); err != nil {
		return err
	}
	if v := version.QEMU; cmp.Or(cmp.Compare(v.Major, oldestMajor), cmp.Compare(v.Minor, oldestMinor)) < 0 {
		return fmt.Errorf("QEMU %d.%d is too old for COLO; install %d.%d or later", v.Major, v.Minor, oldestMajor, oldestMinor)
	}
	for _, need := range []string{"x-colo-lost-heartbeat", "query-colo-status", "x-blockdev-change", "yank", "xen-set-replication"} {
		if !slices.Contains(commands, struct{ Name string }{need}) {
			return fmt.Errorf("this QEMU does not support the command %s; install a build with replication enabled", need)
		}
	}
	return nil
}
