package daemoncmd

import (
	"context"
	"os"
	"path/filepath"
	"time"

	sdnotify "github.com/coreos/go-systemd/v22/daemon"
	"github.com/spf13/cobra"

	"mainstay/conf"
	"mainstay/internal/adapter/provision"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/adapter/ticketctl"
	"mainstay/internal/adapter/tickets"
	"mainstay/internal/api/client"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/host/logging"
	"mainstay/internal/host/systemd"
	"mainstay/internal/node"
	"mainstay/internal/node/daemon"
	"mainstay/internal/node/process"
)

// boothConf is the usual configuration of tickets.
const boothConf = tickets.Dir + "/booth.conf"

// startTicketSite makes this cluster take part in ticket elections until ctx ends. It does not
// block.
func startTicketSite(ctx context.Context, cfg daemon.Config, path string) *tickets.Site {
	s := &tickets.Site{Cluster: &tickets.Cluster{Client: client.New(cfg.Socket, face.Program), Log: cfg.Log}, Path: path, Now: tickets.Local, Log: cfg.Log}
	go func() {
		if err := s.Run(ctx); err != nil {
			cfg.Log.Error("tickets are not watched", "event", "ticket", "error", err)
		}
	}()
	return s
}

// runCommand is the node daemon.
func (a *app) runCommand() *cobra.Command {
	cfg := daemon.Config{Version: a.Version}
	var logFile string
	var debug bool
	var enrolPort int
	var tickets string
	c := &cobra.Command{
		Use: "run", Short: "Run the node daemon in the foreground", GroupID: command.GroupSetup,
		Long: "Run the node daemon in the foreground until it is asked to leave the cluster\n" +
			"(SIGTERM or SIGINT): then it first stops or hands over what it runs. A daemon\n" +
			"that is killed leaves its services running and finds them again when it returns.",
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
			log, err := process.OpenLog(logFile, debug, process.ReadLogging(cfg.ConfigFile))
			if err != nil {
				return face.Failf(face.Error, "log: %v", err)
			}
			defer logging.Flush(log, logging.ExitWait)
			if cfg.Socket = a.Socket; cfg.Socket == "" {
				cfg.Socket = node.DefaultSocket
			}
			cfg.Log, cfg.EnrolPort, cfg.Tickets = log, enrolPort, ticketctl.API(tickets, cfg.Socket)
			release, err := process.LockNode(cfg.StateDir, cfg.Socket)
			if err != nil {
				return process.FailStart(ctx, log, began, err)
			}
			defer release()
			go process.NotifyReady(ctx, log, cfg.Socket)
			defer context.AfterFunc(ctx, func() { systemd.Notify(log, sdnotify.SdNotifyStopping) })()
			go systemd.UpgradeNodeUnit(ctx, log)
			go a.enrol(ctx, cfg, enrolPort)
			cfg.TicketWarning = startTicketSite(ctx, cfg, tickets).StallWarning
			if err := daemon.Run(ctx, cfg); err != nil {
				return process.FailStart(ctx, log, began, err)
			}
			return nil
		},
	}
	f := c.Flags()
	f.StringVar(&cfg.ConfigFile, "config", "", "configuration file (default "+node.DefaultConfig+", else "+node.CorosyncConfig+")")
	f.StringVar(&cfg.KeyFile, "key", "", "cluster key (default: authkey beside the configuration file)")
	f.StringVar(&cfg.StateDir, "state", node.DefaultStateDir, "directory of the configuration and history")
	f.StringVar(&cfg.RunDir, "run-dir", node.DefaultRunDir, "directory of state that ends with the boot")
	f.StringVar(&cfg.Group, "group", "haclient", "group whose members may use the API besides root, if there is one of that name")
	f.StringVar(&cfg.Name, "name", "", "name of this node (default: found by host name, then by address)")
	f.IntVar(&enrolPort, "enrol-port", setup.Port, "TCP port for joining nodes, open while an invitation is valid; 0: never")
	f.StringVar(&logFile, "log", node.DefaultLog, "log file, JSON lines; - for standard error; overrides the logging section of the configuration")
	f.BoolVar(&debug, "debug", false, "log the reason of every planned action and each change of state")
	f.StringVar(&tickets, "tickets", boothConf, "configuration of the tickets between sites, if there is one")
	return c
}

// enrol answers machines that join by an invitation, while the daemon runs.
func (a *app) enrol(ctx context.Context, cfg daemon.Config, port int) {
	if port == 0 {
		return
	}
	if text, err := setup.ReadConfig(cfg.ConfigFile); err == nil { // without it the daemon does not start
		c, _ := conf.Parse(text, cfg.ConfigFile)
		port = setup.PortBeside(port, c.System.Console)
	}
	key := cfg.KeyFile
	if key == "" {
		key = filepath.Join(filepath.Dir(cfg.ConfigFile), "authkey")
	}
	e := &setup.Enrolment{Desk: provision.Invitations(cfg.StateDir, a.Now), Cluster: client.New(cfg.Socket, face.Program),
		ConfigFile: cfg.ConfigFile, KeyFile: key, Log: cfg.Log}
	if err := e.Serve(ctx, port); err != nil {
		cfg.Log.Error("joining nodes are not answered", "error", err)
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
