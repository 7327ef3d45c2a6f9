package daemoncmd

import (
	"cmp"
	"net"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"mainstay/internal/adapter/remote"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/host/logging"
	"mainstay/internal/host/systemd"
	"mainstay/internal/node"
	"mainstay/internal/node/daemon"
	"mainstay/internal/node/process"
	"mainstay/internal/workflow/provision"
)

// remoteCommand is the executor of a machine that is no member.
func (a *app) remoteCommand() *cobra.Command {
	var cfg daemon.RemoteConfig
	var logFile string
	var debug, check bool
	c := &cobra.Command{
		Use: "remote", Short: "Run the remote node daemon (replaces pacemaker_remoted)", GroupID: command.GroupSetup,
		Long: "Run the executor of a remote node in the foreground. When the CIB has an\n" +
			"ocf:pacemaker:remote resource for this host, a cluster node connects and starts,\n" +
			"monitors and stops resources here. On SIGTERM, the cluster moves the resources\n" +
			"off this node before the process exits. If the process is killed, they keep\n" +
			"running.\n\n" +
			"This host needs only the cluster's authentication key. The command-line tools\n" +
			"also work here; the connected cluster node answers their requests.",
		Example: "  mainstay remote\n  mainstay remote --listen 10.0.0.7:3121",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			began := time.Now()
			ctx, stop := process.SignalContext(c.Context())
			defer stop()
			log, err := process.OpenLog(logFile, debug, process.ReadLogging(""))
			if err != nil {
				return face.Failf(face.Error, "cannot open the log: %v", err)
			}
			defer logging.Flush(log, logging.ExitWait)
			cfg.Tools = a.Program.ToolNames()
			cfg.Log, cfg.Socket = log, cmp.Or(a.Socket, a.Getenv("MAINSTAY_SOCKET"), node.DefaultSocket)
			if !c.Flags().Changed("listen") {
				cfg.Listen = net.JoinHostPort(provision.PacemakerSetting(a.Getenv, "PCMK_remote_address"), cmp.Or(provision.PacemakerSetting(a.Getenv, "PCMK_remote_port"), strconv.Itoa(remote.Port)))
			}
			if check {
				return a.checkRemote(cfg)
			}
			go systemd.RemoteUnit.Upgrade(ctx, log)
			if err := daemon.RunRemote(ctx, cfg); err != nil {
				return process.FailStart(ctx, log, began, err)
			}
			return nil
		},
	}
	f := c.Flags()
	f.BoolVar(&check, "check", false, checkUsage)
	f.StringVar(&cfg.KeyFile, "key", "/etc/mainstay/authkey", "authentication key file")
	f.StringVar(&cfg.StateDir, "state", node.DefaultStateDir+"/remote", "state directory")
	f.StringVar(&cfg.RunDir, "run-dir", node.DefaultRunDir, "directory for runtime state, which must not survive a reboot")
	f.StringVar(&cfg.Group, "group", "haclient", "group that may use the cluster tools in addition to root, if it exists")
	f.StringVar(&cfg.Listen, "listen", ":"+strconv.Itoa(remote.Port), "address and TCP port to listen on; if not given, PCMK_remote_address and PCMK_remote_port from the environment or /etc/default/pacemaker apply")
	f.StringVar(&cfg.Watchdog, "watchdog", "", "watchdog device, such as /dev/watchdog, that resets this host if it loses contact with the cluster")
	f.BoolVar(&cfg.SBD, "sbd", false, "use the SBD settings: watch their disks or, without disks, feed their watchdog")
	f.StringVar(&logFile, "log", "-", "log file (JSON lines), or - for standard error")
	f.BoolVar(&debug, "debug", false, "enable debug logging")
	return c
}
