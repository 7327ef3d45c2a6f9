package sitecmd

import (
	"github.com/spf13/cobra"

	"mainstay/internal/adapter/tickets"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/host/logging"
	"mainstay/internal/node/process"
)

// arbitratorCommand is "mainstay arbitrator": a vote about tickets from a third place.
func (a *app) arbitratorCommand() *cobra.Command {
	var config, dir, logFile string
	var debug bool
	c := &cobra.Command{
		Use: "arbitrator", Short: "Vote on which site has a ticket, from a third place", GroupID: command.GroupSetup,
		Long: "Run an arbitrator of booth.conf in the foreground: a member that votes and never has\n" +
			"a ticket. It needs no cluster, little memory, and port 9929 by UDP and TCP; sites may run\n" +
			"Mainstay or booth. Its promises are kept in --dir, which should outlive the machine's\n" +
			"restarts.",
		Example: "  mainstay arbitrator\n  mainstay arbitrator --config /etc/booth/geo.conf",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			conf, err := tickets.Load(c.Context(), tickets.ConfPath(config))
			if err != nil {
				return face.Failf(face.BadConfig, "%v", err)
			}
			local, err := tickets.LocalAddrs()
			if err != nil {
				return face.Failf(face.Error, "%v", err)
			}
			self, err := conf.HereAs(false, local)
			if err != nil {
				return face.Failf(face.BadConfig, "%s: no arbitrator has an address of this machine\n  remedy: add a line \"arbitrator = ADDRESS\", on all members", conf.Path)
			}
			log, err := process.OpenLog(logFile, debug, process.ReadLogging(""))
			if err != nil {
				return face.Failf(face.Error, "log: %v", err)
			}
			defer logging.Flush(log, logging.ExitWait)
			ctx, stop := process.SignalContext(c.Context())
			defer stop()
			if err := tickets.Arbitrate(ctx, tickets.Arbitrator{Conf: conf, Self: self, Dir: dir, Log: log}); err != nil {
				return face.Failf(face.Error, "%v", err)
			}
			return nil
		},
	}
	f := c.Flags()
	f.StringVarP(&config, "config", "c", "", "configuration: a path, or a name in "+tickets.Dir+" (default booth)")
	f.StringVar(&dir, "dir", tickets.StateDir, "directory of what was promised")
	f.StringVar(&logFile, "log", "-", "log file, JSON lines; - for standard error")
	f.BoolVar(&debug, "debug", false, "log more")
	return c
}
