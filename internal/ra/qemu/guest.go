// Package qemu runs one host's QEMU of a protected guest: it carries out the operations
// that package colo decides on.
package qemu

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"io/fs"
	"net"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/vishvananda/netlink"

	"mainstay/colo"
	"mainstay/internal/adapter/qmp"
)

// Config describes a guest. It must be the same on both hosts.
type Config struct {
	Name         string
	Binary       string
	Options      []string // more arguments of QEMU
	Accel        string
	Memory       int // in MiB
	CPUs         int
	Disk, Format string
	Bridge, MAC  string
	Network      string // the secondary listens at its address in this one, a CIDR

	Checkpoint time.Duration // between checkpoints, at most
	Patience   time.Duration // for a QEMU that does not answer, and for a copy that stands still
	Shutdown   time.Duration // for a guest that is asked to end
}

// Guest is the QEMU of a guest on this host. One Do runs at a time.
type Guest struct {
	Config
	Dir string    // for sockets
	Log io.Writer // for what QEMU says
	// Tell gets what QEMU does by itself. It is not called for a QEMU after Do has ended that.
	Tell func(colo.Event)

	qemu     *process
	unwatch  func()
	rewrites bool           // it was a secondary, and goes on translating TCP sequence numbers
	undo     []command      // what Detach has to remove, the last first
	links    []*net.TCPConn // to the secondary
	doubled  atomic.Bool    // the other host has a copy of its disk
	resumed  atomic.Int64   // how often the guest went on after a pause

	// A takeover depends on these events, which may arrive before it.
	checkpointsEnded, diskFailed atomic.Bool
}

// Do carries out an operation.
func (g *Guest) Do(ctx context.Context, d colo.Do) (done colo.Done) {
	if d.Op == colo.Listen || d.Op == colo.Detach { // the others can take as long as the guest is large
		var cancel context.CancelFunc
		ctx, cancel = g.withResponseTimeout(ctx)
		defer cancel()
	}
	switch d.Op {
	case colo.Boot:
		done.Size, done.Err = g.boot(ctx)
	case colo.Listen:
		done.Address, done.Err = g.listen(ctx, d.Size)
	case colo.TakeOver:
		done.Size, done.Err = g.takeOver(ctx)
	case colo.Protect:
		done.Err = g.protect(ctx, d.Address)
	case colo.Detach:
		done.Err = g.detach(ctx)
	case colo.Shutdown:
		g.shutdown(ctx)
	case colo.Kill:
		g.kill()
	}
	if done.Err != nil {
		done.Err = fmt.Errorf("%s: %w", d.Op, done.Err)
	}
	return done
}

func (c Config) withResponseTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, 6*c.Patience, errors.New("QEMU is not responding"))
}

// tap names the guest's interface on the host; the kernel allows 15 characters.
func (c Config) tap() string {
	h := fnv.New32a()
	h.Write([]byte(c.Name))
	return fmt.Sprintf("colo%08x", h.Sum32())
}

// quoted is a value inside of an option of QEMU.
func quoted(value string) string { return strings.ReplaceAll(value, ",", ",,") }

// The guest's disk is a quorum, so that a secondary can be added to it while it runs.
const quorum = "if=none,id=disk,node-name=quorum,driver=quorum,read-pattern=fifo,vote-threshold=1,"

// deviceArgs attaches the guest's devices to the back ends "net" and "disk".
func (c Config) deviceArgs() []string {
	return []string{
		// QEMU sets this flag while a booting guest has bus mastering off. Checkpoints transfer it
		// only when it is set, so a secondary could keep a dead disk or interface until it takes over.
		"-global", "virtio-device.use-disabled-flag=off",
		"-device", "virtio-net-pci,netdev=net,romfile=,mac=" + c.MAC,
		"-device", "virtio-blk-pci,drive=disk",
	}
}

// start launches the guest's QEMU. The devices are the same on both sides; what is behind
// them is in args.
func (g *Guest) start(ctx context.Context, args ...string) (err error) {
	args = append(args, "-name", quoted(g.Name), "-accel", g.Accel, "-m", fmt.Sprint(g.Memory), "-smp", fmt.Sprint(g.CPUs),
		"-netdev", "tap,id=net,script=no,downscript=no,vhost=off,vnet_hdr=off,ifname="+g.tap())
	if g.qemu, err = launch(ctx, g.Binary, slices.Concat(args, g.deviceArgs(), g.Options), g.Log, g.heard); err != nil {
		return err
	}
	watching, stop := context.WithCancel(context.Background())
	over := make(chan struct{})
	go func(p *process) {
		defer close(over)
		if why := g.watch(watching, p); watching.Err() == nil {
			g.Tell(colo.Exited{Why: why})
		}
	}(g.qemu)
	g.unwatch = func() { stop(); <-over }
	if err := g.raise(); err != nil {
		return fmt.Errorf("interface %s: %w", g.tap(), err)
	}
	return g.qemu.run(ctx, command{"migrate-set-capabilities", object{"capabilities": []object{{"capability": "x-colo", "state": true}}}})
}

// watch returns when QEMU has ended or hangs, and says which.
func (g *Guest) watch(ctx context.Context, p *process) string {
	for {
		select {
		case <-ctx.Done():
			return ""
		case <-p.ended:
			return p.why()
		case <-time.After(time.Second):
		}
		ping, cancel := context.WithTimeout(ctx, g.Patience)
		err := p.urgent(ping, command{name: "query-yank"}, nil)
		if cancel(); errors.Is(err, context.DeadlineExceeded) {
			return fmt.Sprintf("QEMU did not respond for %v", g.Patience)
		}
	}
}

func (g *Guest) heard(m qmp.Event) {
	switch {
	case m.Name == "RESUME":
		g.resumed.Add(1)
		g.Tell(colo.Checkpoint{})
	case m.Name == "COLO_EXIT" && m.Data.Reason == "error":
		g.checkpointsEnded.Store(true)
		g.Tell(colo.Broken{Why: "a checkpoint failed"})
	case m.Name == "QUORUM_REPORT_BAD" && m.Data.Node == "replication":
		g.Tell(colo.Broken{Why: "disk error on the secondary: " + m.Data.Error})
	case m.Name == "QUORUM_REPORT_BAD" && g.doubled.Load():
		// Clients may hear that the write is done, and only the other host has it.
		g.diskFailed.Store(true)
		g.Tell(colo.Exited{Why: "disk error: " + m.Data.Error})
	}
}

func (g *Guest) boot(ctx context.Context) (uint64, error) {
	if err := g.merge().resume(ctx); err != nil {
		return 0, err
	}
	ctx, cancel := g.withResponseTimeout(ctx)
	defer cancel()
	if err := g.start(ctx, "-drive", quorum+"children.0.driver="+g.Format+",children.0.file.filename="+quoted(g.Disk)); err != nil {
		return 0, err
	}
	if err := g.plug(); err != nil {
		return 0, err
	}
	return g.serve(ctx)
}

// serve makes the disk this host's own, tells the network where the guest is, and returns the
// size of the disk.
func (g *Guest) serve(ctx context.Context) (uint64, error) {
	if err := os.Remove(g.copyMark()); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return 0, err
	}
	// Switches still send the guest's frames to the host that had it before.
	if err := g.qemu.run(ctx, command{"announce-self", object{"initial": 50, "max": 550, "rounds": 5, "step": 100}}); err != nil {
		return 0, err
	}
	var drives []struct {
		Device   string
		Inserted struct {
			Image struct {
				Size uint64 `json:"virtual-size"`
			}
		}
	}
	err := g.qemu.query(ctx, "query-block", &drives)
	for _, d := range drives {
		if d.Device == "disk" {
			return d.Inserted.Image.Size, nil
		}
	}
	return 0, errors.Join(errors.New("cannot get the disk size from QEMU"), err)
}

// raise sets the guest's interface up, on no bridge yet. This cannot wait for a takeover:
// the kernel may take a second to tell a bridge that a port has come up.
func (g *Guest) raise() error {
	tap, noTap := netlink.LinkByName(g.tap())
	mac, noMAC := net.ParseMAC(g.MAC)
	if err := errors.Join(noTap, noMAC); err != nil {
		return err
	}
	// The host has nothing to say to the guest there. Without IPv6 the file is missing.
	_ = os.WriteFile("/proc/sys/net/ipv6/conf/"+g.tap()+"/disable_ipv6", []byte("1"), 0)
	mac[0] = 0xfe // a bridge takes the lowest address of its ports, and the host's must not change
	return errors.Join(netlink.LinkSetHardwareAddr(tap, mac), netlink.LinkSetUp(tap))
}

// plug lets clients hear the guest.
func (g *Guest) plug() error {
	bridge, err := netlink.LinkByName(g.Bridge)
	if err == nil {
		err = netlink.LinkSetMaster(&netlink.Device{LinkAttrs: netlink.LinkAttrs{Name: g.tap()}}, bridge)
	}
	if err != nil {
		return fmt.Errorf("connect the guest to bridge %s: %w", g.Bridge, err)
	}
	return nil
}

func (g *Guest) shutdown(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, g.Shutdown)
	defer cancel()
	if g.qemu.run(ctx, command{name: "system_powerdown"}) == nil {
		select {
		case <-g.qemu.ended:
		case <-ctx.Done():
			fmt.Fprintf(g.Log, "the guest did not shut down within %v; powering it off\n", g.Shutdown)
		}
	}
	g.kill()
}

func (g *Guest) kill() {
	if g.qemu == nil {
		return
	}
	g.unwatch()
	g.qemu.kill()
	<-g.qemu.Done()
	g.disconnect()
	g.qemu, g.undo, g.rewrites = nil, nil, false
	g.doubled.Store(false)
	g.checkpointsEnded.Store(false)
	g.diskFailed.Store(false)
}

// yank cuts QEMU's connections to its peer. Until then a silent peer blocks QEMU's main
// loop, and with it every ordinary command.
func (g *Guest) yank(ctx context.Context) error {
	var all []object
	if err := g.qemu.urgent(ctx, command{name: "query-yank"}, &all); err != nil {
		return err
	}
	for _, one := range all {
		if id := one["id"]; one["type"] == "chardev" && id != "mirror" && id != "compare" {
			continue
		}
		// One at a time: a connection that has just ended makes the whole command fail.
		if err := g.qemu.urgent(ctx, command{"yank", object{"instances": []object{one}}}, nil); err != nil {
			fmt.Fprintln(g.Log, err)
		}
	}
	return ctx.Err()
}

// await asks until something is so.
func await(ctx context.Context, so func() (bool, error)) error {
	for pause := time.Millisecond; ; pause = min(2*pause, 20*time.Millisecond) {
		if ok, err := so(); ok || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(pause):
		}
	}
}

// leaveCOLO tells QEMU that its peer is gone for good, and waits until the guest runs alone.
func (g *Guest) leaveCOLO(ctx context.Context) error {
	if err := g.qemu.run(ctx, command{name: "x-colo-lost-heartbeat"}); err != nil {
		return err
	}
	return await(ctx, func() (bool, error) {
		var pair struct{ Mode string }
		var guest struct{ Running bool }
		err := errors.Join(g.qemu.query(ctx, "query-colo-status", &pair), g.qemu.query(ctx, "query-status", &guest))
		return pair.Mode == "none" && guest.Running, err
	})
}
