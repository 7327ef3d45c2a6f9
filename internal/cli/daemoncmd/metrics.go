package daemoncmd

import (
	"cmp"
	"log/slog"
	"net"
	"strconv"

	"github.com/spf13/cobra"

	"mainstay/internal/api/apiserver"
	"mainstay/internal/api/client"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/node/process"
)

// metricsPort is that of the exporter whose metrics a node tells, too, so that what
// scrapes a cluster goes on doing so.
const metricsPort = 9664

// metricsCommand passes the node's metrics on to Prometheus.
func (a *app) metricsCommand() *cobra.Command {
	var listen string
	c := &cobra.Command{
		Use: "metrics", Short: "Serve Prometheus metrics", GroupID: command.GroupSetup,
		Long: "Serve GET /metrics on a TCP port until SIGTERM or SIGINT. The exporter keeps\n" +
			"running while the node daemon is down; mainstay_up shows whether it responds.\n" +
			"The only privilege needed is membership in the group " + apiserver.MetricsGroup + ",\nwhich can only read metrics.",
		Example: "  mainstay metrics\n  mainstay metrics --listen 192.0.2.1:9664",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			_, port, err := net.SplitHostPort(listen)
			if _, bad := strconv.ParseUint(port, 10, 16); err != nil || bad != nil {
				return face.Failf(face.Usage, "invalid --listen %s: expected ADDRESS:PORT, or :PORT for all addresses", listen)
			}
			ctx, stop := process.SignalContext(c.Context())
			defer stop()
			l, err := new(net.ListenConfig).Listen(ctx, "tcp", listen)
			if err != nil {
				return face.Failf(face.Error, "%v\n  remedy: choose another --listen address; \"ss -ltnp\" shows which process uses the port", err)
			}
			log := slog.New(slog.NewTextHandler(a.Stderr, nil))
			log.Info("serving metrics", "address", l.Addr().String())
			socket := cmp.Or(a.Socket, a.Getenv("MAINSTAY_SOCKET"), client.Socket)
			if err := apiserver.NewRelay(socket, log, a.Now).Serve(ctx, l); err != nil {
				return face.Failf(face.Error, "%v", err)
			}
			return nil
		},
	}
	c.Flags().StringVar(&listen, "listen", ":"+strconv.Itoa(metricsPort), "address and TCP port to listen on")
	return c
}
