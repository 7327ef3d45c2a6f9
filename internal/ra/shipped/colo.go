package shipped

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"mainstay/agent"
	"mainstay/colo"
	"mainstay/internal/api/client"
	pairs "mainstay/internal/ra/keeper"
	"mainstay/internal/ra/qemu"
)

// coloAgents defines the agent of virtual machines that survive their host.
func coloAgents() []definition {
	return []definition{{names: []string{"mainstay/colo"}, description: describeCOLO(), open: openGuestKeeper}}
}

func describeCOLO() description {
	return description{title: "Fault-tolerant virtual machine (QEMU COLO)",
		actions: timing{start: 60, stop: 120, monitor: 20, interval: 10, promotedInterval: 2}.listActions(action{name: "promote", timeout: 60}, action{name: "demote", timeout: 120}),
		about: "Runs a guest on two hosts at once with QEMU COLO. The promoted instance serves clients. One unpromoted instance replicates it and takes over after a " +
			"failure, with memory, disk and network connections intact; any others are spares. Requires a promotable clone, fencing, and QEMU 7.2 or later. " +
			"Put the disk image on one host only: the file at the same path on the other hosts is overwritten.",
		required: []string{"disk", "bridge", "mac", "network"}, params: []param{
			{"disk", "string", "", "Path of the guest's disk image on each host's local storage. Never use shared storage: each host keeps its own copy at this path."},
			{"image", "string", "", "Source image from which the guest's disk is created if the guest has never run. The disk is created on the host that has this image, and the copy must finish within the start timeout."},
			{"image_format", "string", "", "Format of the source image, as named by qemu-img. By default, the format is taken from Nova's disk.info or from the file extension. If neither gives a format, the image must be raw or self-contained qcow2."},
			{"format", "string", "qcow2", "Format of the disk image: qcow2 or raw."},
			{"bridge", "string", "", "Host bridge to which the guest's network interface is attached."},
			{"mac", "string", "", "MAC address of the guest's network interface."},
			{"network", "string", "", "Replication network, such as 10.8.0.0/24. The guest's memory and disk contents are sent over this network without encryption or authentication, so restrict access to the hosts that run the guest."},
			{"memory", "integer", "1024", "The guest's memory in MiB."},
			{"cpus", "integer", "1", "Number of virtual CPUs."},
			{"checkpoint", "integer", "2000", "Maximum interval between checkpoints, in milliseconds. QEMU also takes a checkpoint whenever the output of the two guests differs."},
			{"patience", "integer", "5", "Seconds after which an unresponsive QEMU is considered failed. Replication is considered failed after making no progress for twice this time."},
			{"shutdown_timeout", "integer", "60", "Seconds to wait for the guest to shut down. Keep this below the demote and stop timeouts."},
			{"binary", "string", "qemu-system-x86_64", "QEMU executable. All hosts must have the same version."},
			{"accel", "string", "kvm", "QEMU accelerator. Software emulation (tcg) corrupts the secondary copy of the guest unless QEMU is patched."},
			{"options", "string", "", "Additional QEMU arguments, separated by spaces. Additional disks and network interfaces are not replicated."},
			{"log", "string", "", "Log file for replication and QEMU (default: colo-RESOURCE.log in /var/log/mainstay)."},
		}}
}

// guestKeeper is the driver of an instance of a protected guest. The instance is its keeper, a
// process that this agent starts as its own operation "keep".
type guestKeeper struct {
	*program
	cluster *client.Client
	dir     string
}

func openGuestKeeper(r *resource) driver {
	r.name, _, _ = strings.Cut(r.name, ":")
	return &guestKeeper{program: &program{resource: r, file: r.pidFile()}, cluster: client.New(r.Env("MAINSTAY_SOCKET"), "colo"),
		dir: strings.TrimSuffix(r.pidFile(), ".pid") + ".colo"}
}

// guest reads the parameters.
func (k *guestKeeper) guest() (qemu.Config, error) {
	var wrong error
	want := func(ok bool, name, what string) {
		if !ok && wrong == nil {
			wrong = failf(agent.NotConfigured, "parameter %s of %s has invalid value %q: expected %s", name, k.name, k.param(name), what)
		}
	}
	number := func(name string) int {
		n, err := strconv.ParseInt(k.param(name), 10, 32)
		want(err == nil && n > 0, name, "a positive integer")
		return int(n)
	}
	c := qemu.Config{Name: k.name, Binary: k.param("binary"), Options: strings.Fields(k.param("options")), Accel: k.param("accel"),
		Memory: number("memory"), CPUs: number("cpus"), Disk: k.param("disk"), Format: k.param("format"), Bridge: k.param("bridge"), MAC: k.param("mac"), Network: k.param("network"),
		Checkpoint: time.Duration(number("checkpoint")) * time.Millisecond, Patience: time.Duration(number("patience")) * time.Second,
		Shutdown: time.Duration(number("shutdown_timeout")) * time.Second}
	want(filepath.IsAbs(c.Disk), "disk", "the absolute path of an image")
	want(c.Format == "qcow2" || c.Format == "raw", "format", "qcow2 or raw")
	want(c.Bridge != "", "bridge", "the name of a bridge")
	mac, _ := net.ParseMAC(c.MAC)
	want(len(mac) == 6, "mac", "a MAC address such as 52:54:00:12:34:56")
	_, _, err := net.ParseCIDR(c.Network)
	want(err == nil, "network", "a network such as 10.8.0.0/24")
	return c, wrong
}

func (k *guestKeeper) Validate(ctx context.Context) error {
	_, err := k.checkGuest(ctx)
	return err
}

func (k *guestKeeper) checkGuest(ctx context.Context) (qemu.Config, error) {
	c, err := k.guest()
	if err != nil {
		return c, err
	}
	if err := c.Check(ctx); err != nil {
		return c, failf(agent.NotInstalled, "%v", err)
	}
	return c, nil
}

func (k *guestKeeper) Start(ctx context.Context) error {
	if _, err := k.processes(ctx); err == nil {
		return nil
	}
	if err := k.program.stop(ctx); err != nil { // an earlier QEMU may still run
		return err
	}
	c, err := k.checkGuest(ctx)
	if err != nil {
		return err
	}
	if !agent.IsTrue(k.Env("OCF_RESKEY_CRM_meta_promotable")) && k.Env("OCF_RESKEY_CRM_meta_promoted_max") == "" {
		return failf(agent.NotConfigured, "%s must be in a promotable clone; add: clone %[1]s-pair %[1]s meta promotable=true", k.name)
	}
	root, err := k.cluster.CIB(ctx)
	if err != nil {
		return err
	}
	if !colo.Fences(root) {
		return failf(agent.NotConfigured, "%s requires fencing to decide which host continues after a failure; add a fence device and set stonith-enabled=true", k.name)
	}
	view, err := colo.Read(root, k.name)
	if err != nil {
		return failf(agent.NotConfigured, "%v", err)
	}
	if image := k.param("image"); view.Record.Primary == "" && isFile(image) {
		if err := c.Import(ctx, image, k.param("image_format")); err != nil {
			return err
		}
	}
	if err := k.spawn(); err != nil {
		return err
	}
	for {
		if _, err := k.ask(ctx, ""); err == nil || ctx.Err() != nil || len(k.ended) > 0 {
			return err
		}
		time.Sleep(step)
	}
}

func (k *guestKeeper) spawn() error {
	name := k.param("log")
	if name == "" {
		name = "/var/log/mainstay/colo-" + k.name + ".log"
	}
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return fmt.Errorf("create the log directory: %w", err)
	}
	log, err := os.OpenFile(name, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o640)
	if err != nil {
		return fmt.Errorf("open the log: %w", err)
	}
	defer log.Close()
	c := exec.Command(filepath.Join(k.Env("OCF_ROOT"), "resource.d/mainstay/colo"), "keep")
	c.Dir, c.Stderr, c.SysProcAttr = "/", log, &syscall.SysProcAttr{Setsid: true}
	return k.launch(c)
}

func (k *guestKeeper) Keep(ctx context.Context) error {
	c, err := k.guest()
	if err != nil {
		return err
	}
	node, err := k.cluster.Node(ctx)
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.WithoutCancel(ctx), syscall.SIGTERM) // it outlives the timeout of start
	defer stop()
	return pairs.Run(ctx, k.cluster, node.Self, &qemu.Guest{Config: c, Dir: k.dir, Log: k.Err})
}

func (k *guestKeeper) ask(ctx context.Context, request colo.Request) (colo.Health, error) {
	if _, err := k.processes(ctx); err != nil {
		return colo.Health{}, err
	}
	return pairs.Ask(ctx, k.dir, request)
}

func (k *guestKeeper) Promote(ctx context.Context) error {
	_, err := k.ask(ctx, colo.Promote)
	return err
}

func (k *guestKeeper) Demote(ctx context.Context) error {
	_, err := k.ask(ctx, colo.Demote)
	return err
}

func (k *guestKeeper) Monitor(ctx context.Context) error {
	h, err := k.ask(ctx, "")
	if code, why := h.Code(); err == nil && code != agent.OK {
		return &failure{code, why}
	}
	return err
}

func (k *guestKeeper) Stop(ctx context.Context) error {
	if err := k.program.stop(ctx); err != nil {
		return err
	}
	say, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	if err := errors.Join(pairs.Say(say, k.cluster, k.name, colo.Say{}), os.RemoveAll(k.dir)); err != nil {
		fmt.Fprintf(k.Err, "%s: %v\n", k.name, err) // no reason to fail: that gets the node fenced
	}
	return nil
}
