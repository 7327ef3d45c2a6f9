package daemoncmd

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"mainstay/internal/adapter/tickets"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/host/hostcache"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/host/systemd"
	"mainstay/internal/node"
	"mainstay/internal/node/daemon"
	"mainstay/internal/node/process"
	"mainstay/internal/workflow/upgrade"
)

func (a *app) replaceCommand() *cobra.Command {
	var o upgrade.Options
	c := &cobra.Command{
		Use: "replace-daemon", Short: "Switch this node to the installed version without stopping resources", GroupID: command.GroupSetup,
		Long: "Replace the daemon of mainstay.service or mainstay-remote.service with the\n" +
			"installed program, which is the one in the unit's ExecStart, while the resources\n" +
			"keep running. The packages run this command during an upgrade.\n\n" +
			"The command checks that the new daemon can start, and waits until this node has\n" +
			"no operation in progress and no node is being fenced. If the check fails or the\n" +
			"timeout expires, the old daemon keeps running.\n\n" +
			"DLM does not survive the daemon, unless the cluster runs on top of Corosync. A\n" +
			"node that runs it is put in standby first, and brought back afterwards. If it\n" +
			"cannot be drained, the old daemon keeps running.",
		Example: "  systemctl cat mainstay | grep ExecStart=    # shows the path to install to\n" +
			"  install mainstay /usr/sbin/mainstay && /usr/sbin/mainstay replace-daemon",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return a.replaceDaemons(c.Context(), o) },
	}
	c.Flags().DurationVar(&o.Timeout, "timeout", 10*time.Minute, "maximum time to wait for operations in progress")
	c.Flags().BoolVar(&o.IfOutdated, "if-outdated", false, "do nothing if the daemon already runs the installed program")
	return c
}

func (a *app) replaceDaemons(ctx context.Context, o upgrade.Options) error {
	if os.Geteuid() != 0 {
		return face.Failf(face.Denied, "only root can replace the daemon")
	}
	ctx, stop := process.SignalContext(ctx)
	defer stop()
	signal.Ignore(syscall.SIGTSTP) // it could suspend this process while the daemon is paused
	upgrade.RaisePriority()
	var units []systemd.Unit
	if hostfs.Exists("/run/systemd/system") {
		units = []systemd.Unit{systemd.RemoteUnit, systemd.NodeUnit}
	}
	o.Invoked, _ = os.Executable() // it serves only for a warning
	found, err := replaceUnits(units, a.Printf, func(unit string) error {
		o.Service, o.Remote = upgrade.Unit(unit), unit == systemd.RemoteUnit.Name
		o.Progress = func(format string, args ...any) { a.Printf(unit+": "+format+"\n", args...) }
		return upgrade.Replace(ctx, o)
	})
	if found || err != nil {
		return err
	}
	if pid := process.SocketOwner(cmp.Or(a.Socket, node.DefaultSocket)); pid != 0 {
		return face.Failf(face.Error, "the daemon (pid %d) is not run by systemd\n"+
			"  remedy: stop it with SIGTERM, which moves its resources to other nodes, and start it again", pid)
	}
	a.Printf("no daemon is running\n")
	return nil
}

// replaceUnits continues after a unit that is left as it was. A unit in a crash loop has no old
// daemon, so it is an error only if no other daemon is running.
func replaceUnits(units []systemd.Unit, printf func(string, ...any), replace func(unit string) error) (found bool, err error) {
	var failed, crashed []error
	for _, u := range units {
		switch err := replace(u.Name); {
		case err == nil:
			found = true
		case errors.Is(err, upgrade.ErrCrashed):
			printf("%s: skipped, because %v\n", u.Name, err)
			crashed = append(crashed, explainFailure(u.Name, err))
		case errors.Is(err, upgrade.ErrNotBack), errors.Is(err, context.Canceled):
			return found, explainFailure(u.Name, err)
		case !errors.Is(err, upgrade.ErrNotRunning):
			failed = append(failed, explainFailure(u.Name, err))
		}
	}
	if !found && failed == nil {
		failed = crashed
	}
	if len(failed) == 0 {
		return found, nil
	}
	last := len(failed) - 1
	for _, err := range failed[:last] {
		printf("%v\n", err)
	}
	return found, failed[last]
}

func explainFailure(unit string, err error) error {
	const again = "run \"mainstay replace-daemon\""
	switch {
	case errors.Is(err, upgrade.ErrNotBack):
		return face.Failf(face.Error, "%s: %v\n  remedy: see \"journalctl -u %[1]s\"; the cluster may fence this node, so do not upgrade another one yet", unit, err)
	case errors.Is(err, upgrade.ErrNotRestored):
		return face.Failf(face.Error, "%s: %v\n  remedy: run \"mainstay replace-daemon --if-outdated\", and check \"mainstay status\" before you upgrade another node", unit, err)
	case errors.Is(err, upgrade.ErrCannotDrain):
		return face.Failf(face.Error, "%s: the old daemon is still running, because %v\n"+
			"  remedy: fix the cause, or stop the users of DLM and dlm_controld on this node yourself; then %s", unit, err, again)
	case errors.Is(err, upgrade.ErrCannotStart):
		return face.Failf(face.BadConfig, "%s: the old daemon is still running, because %v\n  remedy: fix the cause, then %s", unit, err, again)
	case errors.Is(err, upgrade.ErrBusy):
		return face.Failf(face.Timeout, "%s: the old daemon is still running, because %v\n"+
			"  remedy: %s later, or \"systemctl restart %[1]s\", which moves the resources to other nodes", unit, err, again)
	case errors.Is(err, context.Canceled):
		err = errors.New("interrupted")
	}
	return face.Failf(face.Error, "%s: the daemon was not replaced: %v\n  remedy: check \"systemctl status %[1]s\", then %[3]s", unit, err, again)
}

const checkUsage = "do not start; check that this daemon could take over from the running one, and print the result as JSON"

// checkNode implements "run --check".
func (a *app) checkNode(ctx context.Context, cfg daemon.Config, boothFile string) error {
	cfg.Log = slog.New(slog.DiscardHandler)
	cfg.HostCache = hostcache.Open(cfg.RunDir, net.DefaultResolver.LookupNetIP, cfg.Log)
	if err := process.CheckNoPacemaker(); err != nil {
		return err
	}
	hosts, err := daemon.Check(ctx, cfg)
	if err != nil {
		return face.Failf(face.BadConfig, "%v", err)
	}
	// The daemon would start, but the site would lose its tickets.
	if _, err := os.Stat(boothFile); !errors.Is(err, fs.ErrNotExist) {
		if _, err := tickets.LoadWith(ctx, boothFile, cfg.HostCache); err != nil {
			return face.Failf(face.BadConfig, "%v", err)
		}
	}
	return a.printProof(upgrade.Proof{Socket: cfg.Socket, RunDir: cfg.RunDir, Hosts: hosts})
}

// checkRemote implements "remote --check".
func (a *app) checkRemote(cfg daemon.RemoteConfig) error {
	if err := daemon.CheckRemote(cfg); err != nil {
		return face.Failf(face.BadConfig, "%v", err)
	}
	return a.printProof(upgrade.Proof{Socket: cfg.Socket, RunDir: cfg.RunDir})
}

func (a *app) printProof(p upgrade.Proof) error {
	p.Version = a.Version
	return json.NewEncoder(a.Stdout).Encode(p)
}
