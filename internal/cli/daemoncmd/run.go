package daemoncmd

import (
	"context"
	"net"
	"os"
	"time"

	sdnotify "github.com/coreos/go-systemd/v22/daemon"
	"github.com/spf13/cobra"

	"mainstay/conf"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/adapter/tickets"
	"mainstay/internal/api/client"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/host/hostcache"
	"mainstay/internal/host/logging"
	"mainstay/internal/host/systemd"
	"mainstay/internal/node"
	"mainstay/internal/node/daemon"
	"mainstay/internal/node/process"
	"mainstay/internal/workflow/provision"
	"mainstay/internal/workflow/ticketctl"
)

// boothConf is the usual configuration of tickets.
const boothConf = tickets.Dir + "/booth.conf"

// startTicketSite makes this cluster take part in ticket elections until ctx ends. It does not
// block.
func startTicketSite(ctx context.Context, cfg daemon.Config, path string) *tickets.Site {
	s := &tickets.Site{Cluster: &tickets.Cluster{Client: client.New(cfg.Socket, face.Program), Log: cfg.Log}, Path: path, Now: tickets.Local, Log: cfg.Log, Hosts: cfg.HostCache}
	go func() {
		if err := s.Run(ctx); err != nil {
			cfg.Log.Error("ticket manager failed; this node no longer manages tickets", "event", "ticket", "error", err)
		}
	}()
	return s
}

// runCommand is the node daemon.
func (a *app) runCommand() *cobra.Command {
	cfg := daemon.Config{Version: a.Version, ServeLibraries: true}
	var logFile string
	var debug, check bool
	var enrolPort int
	var tickets string
	c := &cobra.Command{
		Use: "run", Short: "Run the node daemon in the foreground", GroupID: command.GroupSetup,
		Long: "Run the node daemon in the foreground. On SIGTERM or SIGINT, the daemon stops or\n" +
			"moves its resources and then leaves the cluster. If it is killed, the resources\n" +
			"keep running, and it resumes managing them when it restarts.",
		Example: "  mainstay run\n  mainstay run --config /etc/corosync/corosync.conf --name node1",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			began := time.Now()
			// First of all: one who is told to end while it starts has to leave in
			// order, too, if an earlier daemon left services running here.
			ctx, stop := process.SignalContext(c.Context())
			defer stop()
			if cfg.ConfigFile == "" {
				cfg.ConfigFile = presentConfig()
			}
			if !c.Flags().Changed("log") {
				logFile = ""
			}
			section := process.ReadLogging(cfg.ConfigFile)
			cfg.LogFile, cfg.Tools = process.LogFile(logFile, section), a.Program.ToolNames()
			log, err := process.OpenLog(logFile, debug, section)
			if err != nil {
				return face.Failf(face.Error, "cannot open the log: %v", err)
			}
			defer logging.Flush(log, logging.ExitWait)
			if cfg.Socket = a.Socket; cfg.Socket == "" {
				cfg.Socket = node.DefaultSocket
			}
			if check {
				return a.checkNode(ctx, cfg, tickets)
			}
			cfg.Log, cfg.EnrolPort, cfg.Tickets = log, enrolPort, ticketctl.API(tickets, cfg.Socket)
			cfg.HostCache = hostcache.Open(cfg.RunDir, net.DefaultResolver.LookupNetIP, log)
			release, err := process.LockNode(cfg.StateDir, cfg.Socket)
			if err != nil {
				return process.FailStart(ctx, log, began, err)
			}
			defer release()
			go process.NotifyReady(ctx, log, cfg.Socket)
			defer context.AfterFunc(ctx, func() { systemd.Notify(log, sdnotify.SdNotifyStopping) })()
			go systemd.NodeUnit.Upgrade(ctx, log)
			go a.enrol(ctx, cfg, enrolPort)
			cfg.TicketWarning = startTicketSite(ctx, cfg, tickets).StallWarning
			if err := daemon.Run(ctx, cfg); err != nil {
				return process.FailStart(ctx, log, began, err)
			}
			return nil
		},
	}
	f := c.Flags()
	f.BoolVar(&check, "check", false, checkUsage)
	f.StringVar(&cfg.ConfigFile, "config", "", "configuration file (default "+node.DefaultConfig+", else "+node.CorosyncConfig+")")
	f.StringVar(&cfg.KeyFile, "key", "", "authentication key file (default: authkey in the directory of the configuration file)")
	f.StringVar(&cfg.StateDir, "state", node.DefaultStateDir, "directory for the CIB and the history")
	f.StringVar(&cfg.RunDir, "run-dir", node.DefaultRunDir, "directory for runtime state, which must not survive a reboot")
	f.StringVar(&cfg.Group, "group", "haclient", "group that may use the API in addition to root, if it exists")
	f.StringVar(&cfg.Name, "name", "", "name of this node (default: matched by host name, then by address)")
	f.IntVar(&enrolPort, "enrol-port", setup.Port, "default TCP port on which new nodes join, open only while an invitation is valid; 0 disables joining")
	f.StringVar(&logFile, "log", node.DefaultLog, "log file (JSON lines), or - for standard error; overrides the logging section of the configuration file")
	f.BoolVar(&debug, "debug", false, "log the reason for every scheduled action, and every state change")
	f.StringVar(&tickets, "tickets", boothConf, "booth configuration file for multi-site tickets, used if it exists")
	return c
}

// enrol answers machines that join by an invitation, while the daemon runs.
func (a *app) enrol(ctx context.Context, cfg daemon.Config, port int) {
	if text, err := setup.ReadConfig(cfg.ConfigFile); err == nil { // without it the daemon does not start
		c, _ := conf.Parse(text, cfg.ConfigFile)
		port = setup.PortBeside(port, c.System.Console)
	}
	e := &setup.Enrolment{Desk: provision.Invitations(cfg.StateDir, a.Now), Cluster: client.New(cfg.Socket, face.Program),
		ConfigFile: cfg.ConfigFile, KeyFile: cfg.KeyFile, Log: cfg.Log, Resolve: daemon.ResolveLinks}
	if err := e.Serve(ctx, port); err != nil {
		cfg.Log.Error("join listener failed; new nodes cannot join", "error", err)
	}
}

// presentConfig is the configuration file that is there.
func presentConfig() string {
	if _, err := os.Stat(node.DefaultConfig); err != nil {
		if _, err := os.Stat(node.CorosyncConfig); err == nil {
			return node.CorosyncConfig
		}
	}
	return node.DefaultConfig
}
