package migrator

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/internal/adapter/handover"
	disks "mainstay/internal/adapter/sbd"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/node"
	"mainstay/internal/node/daemon"
	"mainstay/migration/cutover"
)

// remoteNode executes requests on a remote node. It never asks a cluster manager, because the
// node has no connection to one for most of the procedure.
type remoteNode struct {
	*Agent
	self cutover.Remote
}

func (n remoteNode) execute(ctx context.Context, r Request) error {
	switch r.Step {
	case cutover.Detach:
		return n.stopDaemon(ctx)
	case cutover.Switch:
		return n.switchDaemon(ctx, r)
	case cutover.Start:
		return n.startDaemon(ctx, r)
	}
	return fmt.Errorf("a remote node has no step %q", r.Step)
}

func (n remoteNode) unitOf(m cutover.Manager) string {
	if m == cutover.Pacemaker {
		return n.Host.PacemakerUnit()
	}
	return n.Host.MainstayUnit().Name
}

// inspect adds the facts of a remote node.
func (n remoteNode) inspect(ctx context.Context, f *cutover.Facts) error {
	watcher, err := n.Host.FindSBD(ctx)
	if err != nil {
		return err
	}
	if f.SBD = watcher != 0; f.Running == cutover.Mainstay {
		f.SBD = n.Host.RemoteUsesSBD()
	}
	if n.self.Host == n.self.Server {
		return nil
	}
	// The name of a connection need not be a host name, so it may lead to an unrelated host.
	if own, err := hasAddress(ctx, n.self.Server); err != nil || !own {
		return errors.Join(fmt.Errorf("this host does not have the address %s, to which the cluster connects", n.self.Server), err)
	}
	return nil
}

func hasAddress(ctx context.Context, server string) (bool, error) {
	wanted, err := net.DefaultResolver.LookupIPAddr(ctx, server)
	if err != nil {
		return false, err
	}
	own, err := net.InterfaceAddrs()
	return slices.ContainsFunc(own, func(a net.Addr) bool {
		prefix, ok := a.(*net.IPNet)
		return ok && slices.ContainsFunc(wanted, func(w net.IPAddr) bool { return w.IP.Equal(prefix.IP) })
	}), err
}

// stopDaemon stops whichever daemon is running, and disarms the watchdog. This must precede the
// stop of the members: a remote node that has resources and loses its connection resets itself.
func (n remoteNode) stopDaemon(ctx context.Context) error {
	running, err := n.findRunning(ctx)
	switch {
	case err != nil:
		return err
	case running == cutover.Pacemaker: // sbd must not see the daemon disappear
		err = n.stopSBDWatcher(ctx)
	case running == cutover.Mainstay:
		err = daemon.DisarmRemoteOnExit(node.DefaultRunDir)
	}
	if err == nil && running != "" {
		err = n.systemctl(ctx, "stop", n.unitOf(running))
	}
	if err != nil {
		return err
	}
	if pid := n.Host.FindPacemaker(); pid != 0 {
		return fmt.Errorf("process %d of Pacemaker is still running", pid)
	}
	return n.stopSBDWatcher(ctx)
}

// switchDaemon also stops a daemon that a reboot has started since the step Detach. No member is
// running by now, so that stops no resource.
func (n remoteNode) switchDaemon(ctx context.Context, r Request) error {
	if err := n.stopDaemon(ctx); err != nil {
		return err
	}
	if r.Journal.Target == cutover.Mainstay {
		if err := errors.Join(resetMainstay(ctx, r.Journal), daemon.ForgetRemote(node.DefaultRunDir)); err != nil {
			return fmt.Errorf("set the former state of Mainstay aside: %w", err)
		}
	}
	return n.switchUnits(ctx, r)
}

func (n remoteNode) switchUnits(ctx context.Context, r Request) error {
	if r.Journal.Target == cutover.Pacemaker {
		return n.Host.ToPacemakerRemote(ctx, r.Agents)
	}
	return n.Host.ToMainstay(ctx, handover.Options{Tools: n.Tools, Remote: handover.RemoteSettings{Key: r.Key, SBD: n.self.SBD}})
}

// startDaemon also completes an interrupted switch, because a command that is cancelled skips that step.
func (n remoteNode) startDaemon(ctx context.Context, r Request) error {
	state, err := n.Host.State()
	if err == nil && state == handover.Partial {
		err = n.switchUnits(ctx, r)
	}
	if err != nil {
		return err
	}
	unit := n.unitOf(r.Journal.Target)
	if err := n.systemctl(ctx, "start", unit); err != nil {
		return err
	}
	// Neither unit tells systemd when it is ready.
	return await(ctx, func() error {
		if n.systemctl(ctx, "is-active", "--quiet", unit) != nil || r.Journal.Target == cutover.Mainstay && !daemon.HasRemoteBegun(node.DefaultRunDir) {
			return fmt.Errorf("%s has not started; see \"journalctl -u %[1]s\"", unit)
		}
		return nil
	})
}

// check finds what would make a step fail on this node. root is the cluster's CIB.
func (n remoteNode) check(ctx context.Context, c *checker, root *cib.Elem) error {
	source := c.journal.Target.Other()
	running, err := n.findRunning(ctx)
	if err != nil {
		return err
	}
	if unit := n.unitOf(source); running != source || n.systemctl(ctx, "is-active", "--quiet", unit) != nil {
		c.block(n.self.Name, "run the remote daemon with systemd", "%s is not running on %s", unit, n.self.Host)
		return nil
	}
	if source == cutover.Mainstay {
		if !n.Host.HasOriginalTool("pacemaker-remoted") {
			c.block(n.self.Name, "install the package pacemaker-remote", "pacemaker-remoted is not installed")
		}
		return c.checkSBDForPacemaker(ctx, root, n.self.Name)
	}
	if hostfs.Exists(node.DefaultConfig) {
		c.block(n.self.Name, "move it away", "%s exists, so this host belongs to a Mainstay cluster already", node.DefaultConfig)
	}
	c.checkHost(ctx, true) // a Corosync on a remote node is not this cluster's
	if !n.self.SBD {
		return nil
	}
	settings, err := disks.Load(os.Getenv, disks.Files())
	if err != nil {
		c.block(n.self.Name, "correct the file", "Mainstay cannot read the SBD settings: %v", err)
	} else if len(settings.Devices) == 0 && cutover.ReliesOnImpliedWatchdog(root, n.self.Name) {
		c.block(n.self.Name, fmt.Sprintf("create a stonith:fence_watchdog device with pcmk_host_list=%q", strings.Join(c.journal.AllNames(), " ")),
			"Mainstay relies on the watchdog of a remote node only if a fence device lists that node")
	}
	return nil
}
