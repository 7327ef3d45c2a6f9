package lifecycle

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/cib"
	"mainstay/internal/api/client"
	"mainstay/internal/api/failure"
	"mainstay/internal/host/systemd"
	"mainstay/internal/node"
	"mainstay/internal/workflow/provision"
)

// exitTimeout is how long a daemon that has left the cluster may take to exit.
const exitTimeout = 15 * time.Second

func (c *Controller) localOptions() *provision.Options {
	return &provision.Options{Engine: "ring", Etc: c.Getenv("MAINSTAY_ETC"), State: cmp.Or(c.Getenv("MAINSTAY_STATE"), node.DefaultStateDir),
		StartMode: provision.DefaultStartMode()}
}

// isStopping reports whether a node whose daemon runs is on its way out.
func isStopping(root *cib.Elem, name string) bool {
	state := cib.NodeState(root, name)
	shutdown, _ := cib.Transient(state, "", "shutdown")
	return shutdown != "" && shutdown != "0" || state.Get("expected") == "down"
}

func (c *Controller) isDaemonGone(ctx context.Context) bool {
	_, err := c.Client().Node(ctx)
	return errors.Is(err, client.ErrNoDaemon) && ctx.Err() == nil
}

// hasExited reports whether the local daemon has also released its state directory, which it does
// after closing its socket.
func (c *Controller) hasExited(ctx context.Context) bool {
	if !c.isDaemonGone(ctx) {
		return false
	}
	dir, err := os.Open(c.localOptions().State)
	if err != nil || c.Socket != "" { // nothing more can be known
		return true
	}
	defer dir.Close()
	return !errors.Is(unix.Flock(int(dir.Fd()), unix.LOCK_SH|unix.LOCK_NB), unix.EWOULDBLOCK)
}

// startLocal starts this node's daemon unless it runs. If it is stopping, that finishes first.
func (c *Controller) startLocal(ctx context.Context, name string, timeout time.Duration) error {
	if !c.isDaemonGone(ctx) {
		if root, err := c.Client().CIB(ctx); err != nil || !isStopping(root, name) {
			return nil
		}
		if limit := cmp.Or(timeout, joinTimeout); !poll(ctx, limit, c.hasExited) {
			return failure.Newf(failure.TimedOut, "the node is still stopping after %s", limit).
				WithRemedy("see \"mainstay status\", and start the node when it has stopped")
		}
	}
	installer, o := provision.New(c.Env), c.localOptions()
	installer.DaemonWait, o.Name = timeout, name
	var err error
	if o.StartMode == provision.StartSystemd {
		err = c.startUnit(ctx, cmp.Or(timeout, operationTimeout))
	} else {
		poll(ctx, exitTimeout, c.hasExited) // if it has not, the new daemon explains the conflict
		err = installer.StartNode(ctx, o)
	}
	if err != nil {
		return err
	}
	return installer.AwaitNode(ctx, c.Client())
}

// startUnit starts the unit without enabling it.
func (c *Controller) startUnit(ctx context.Context, timeout time.Duration) error {
	units, err := c.prepareUnits(ctx, true)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, failure.Newf(failure.TimedOut, "no result after %s", timeout))
	defer cancel()
	// "systemctl start" does nothing while the previous daemon is still exiting.
	poll(ctx, exitTimeout, func(context.Context) bool {
		err = systemctl(ctx, append([]string{"start"}, units...)...)
		return err != nil || !c.isDaemonGone(ctx)
	})
	return err
}

// setLocalBootStart runs "systemctl enable" or "disable".
func (c *Controller) setLocalBootStart(ctx context.Context, verb string) error {
	units, err := c.prepareUnits(ctx, verb == "enable")
	if err != nil {
		return err
	}
	return systemctl(ctx, append([]string{verb}, units...)...)
}

// prepareUnits returns the units of this node, and writes the daemon's if no package provides it.
// With takeOver, it also makes Pacemaker's units refer to it.
func (c *Controller) prepareUnits(ctx context.Context, takeOver bool) ([]string, error) {
	o, units := c.localOptions(), []string{systemd.NodeUnit.Name}
	if cfg, err := c.readConfig(); err == nil && cfg.Engine == "corosync" {
		o.Engine, units = cfg.Engine, append(units, "corosync.service")
	}
	if takeOver {
		if err := provision.ReplaceUnits(ctx, o); err != nil {
			return nil, err
		}
	}
	program, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("cannot determine the path of this program: %w", err)
	}
	wrote, err := systemd.NodeUnit.Install(program)
	if err == nil && wrote {
		err = systemctl(ctx, "daemon-reload")
	}
	if err != nil {
		return nil, fmt.Errorf("cannot install %s: %w", systemd.NodeUnit.Name, err)
	}
	return units, nil
}

func systemctl(ctx context.Context, args ...string) error {
	if out, err := exec.CommandContext(ctx, "systemctl", args...).CombinedOutput(); err != nil {
		return fmt.Errorf("systemctl %s: %w: %s", strings.Join(args, " "), cmp.Or(context.Cause(ctx), err), bytes.TrimSpace(out))
	}
	return nil
}

// needsSudo reports whether this user cannot manage the local unit.
func needsSudo() bool {
	return os.Geteuid() != 0 && provision.DefaultStartMode() == provision.StartSystemd
}

// isUnconfigured reports whether selectNodes failed because this host has no usable configuration.
func isUnconfigured(err error) bool {
	kind := failure.KindOf(err)
	return kind == failure.NoInput || kind == failure.BadConfig || kind == failure.NoHost
}

func localName() string {
	name, _ := os.Hostname() // it only labels a message
	return cmp.Or(name, "localhost")
}
