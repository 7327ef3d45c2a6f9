package daemoncmd

import (
	"cmp"
	"net"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"mainstay/internal/adapter/provision"
	"mainstay/internal/adapter/remote"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/host/logging"
	"mainstay/internal/node"
	"mainstay/internal/node/daemon"
	"mainstay/internal/node/process"
)

// remoteCommand is the executor of a machine that is no member.
func (a *app) remoteCommand() *cobra.Command {
	var cfg daemon.RemoteConfig
	var logFile string
	var debug bool
	c := &cobra.Command{
		Use: "remote", Short: "Run services for a cluster on a machine that is no member", GroupID: command.GroupSetup,
		Long: "Run the executor of a remote node in the foreground. A member of the cluster connects\n" +
			"to it as soon as the configuration has a resource ocf:pacemaker:remote for this machine,\n" +
			"and has it start, watch and stop services. On SIGTERM the cluster moves them away before\n" +
			"this process ends; if it is killed, they go on.\n\n" +
			"The machine needs the cluster's key, and nothing else of the cluster. Its tools work\n" +
			"here, too: what they ask is answered by that member.",
		Example: "  mainstay remote\n  mainstay remote --listen 10.0.0.7:3121",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			began := time.Now()
			ctx, stop := process.SignalContext(c.Context())
			defer stop()
			log, err := process.OpenLog(logFile, debug, process.ReadLogging(""))
			if err != nil {
				return face.Failf(face.Error, "log: %v", err)
			}
			defer logging.Flush(log, logging.ExitWait)
			cfg.Log, cfg.Socket = log, cmp.Or(a.Socket, a.Getenv("MAINSTAY_SOCKET"), node.DefaultSocket)
			if !c.Flags().Changed("listen") {
				cfg.Listen = net.JoinHostPort(provision.PacemakerSetting(a.Getenv, "PCMK_remote_address"), cmp.Or(provision.PacemakerSetting(a.Getenv, "PCMK_remote_port"), strconv.Itoa(remote.Port)))
			}
			if err := daemon.RunRemote(ctx, cfg); err != nil {
				return process.FailStart(ctx, log, began, err)
			}
			return nil
		},
	}
	f := c.Flags()
	f.StringVar(&cfg.KeyFile, "key", "/etc/mainstay/authkey", "cluster key")
	f.StringVar(&cfg.StateDir, "state", node.DefaultStateDir+"/remote", "directory of this process")
	f.StringVar(&cfg.RunDir, "run-dir", node.DefaultRunDir, "directory of state that ends with the boot")
	f.StringVar(&cfg.Group, "group", "haclient", "group whose members may use the cluster's tools here besides root, if there is one of that name")
	f.StringVar(&cfg.Listen, "listen", ":"+strconv.Itoa(remote.Port), "address and TCP port for the members; else PCMK_remote_address and PCMK_remote_port of the environment or /etc/default/pacemaker")
	f.StringVar(&cfg.Watchdog, "watchdog", "", "feed this watchdog, as /dev/watchdog: it resets the machine when members have lost it and services run here")
	f.StringVar(&logFile, "log", "-", "log file, JSON lines; - for standard error")
	f.BoolVar(&debug, "debug", false, "log more")
	return c
}
