package storagecmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mainstay/cib"
	"mainstay/galera"
	"mainstay/intent"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/node/process"
	"mainstay/internal/ra/shipped"
)

// galeraCommand is "mainstay galera …".
func (a *app) galeraCommand() *cobra.Command {
	return command.Family(command.GroupManage, "galera", "Bootstrap or repair a Galera cluster, or serve its health checks",
		a.galeraBootstrap(), a.galeraDiscard(), a.galeraAdopt(), a.galeraHealth())
}

func (a *app) galeraBootstrap() *cobra.Command {
	var yes bool
	c := &cobra.Command{
		Use: "bootstrap RESOURCE", Short: "Bootstrap a stopped Galera cluster without its missing members",
		Long: "After all of its servers have stopped, a Galera cluster waits for every member,\n" +
			"because any of them may have the newest data. This command shows the last\n" +
			"transaction of each available member and what may be missing, asks for\n" +
			"confirmation, and bootstraps the cluster from the most advanced member. It\n" +
			"supports ocf:mainstay:galera and ocf:heartbeat:galera.",
		Example: "  mainstay galera bootstrap p_mysql",
		Args:    cobra.ExactArgs(1), ValidArgsFunction: a.CompleteResourceNode,
		RunE: func(c *cobra.Command, args []string) error {
			_, s, err := a.standstill(c.Context(), args[0])
			if err != nil {
				return err
			}
			best, err := s.Newest()
			if err != nil {
				return face.Failf(face.Unsafe, "%s: %v", s.Resource, err)
			}
			for _, m := range s.Data {
				a.Printf("%s has transactions up to %d\n", m.Node, m.Last)
			}
			missing := strings.Join(s.Unaccounted(), ", ")
			a.Printf("state unknown: %s. The cluster will lack any transactions after %d that were committed there\n", missing, best.Last)
			if !yes {
				if err := a.Confirm(fmt.Sprintf("Bootstrap %s from the data on %s?", s.Resource, best.Node)); err != nil {
					return err
				}
			}
			if err := a.approve(c.Context(), s); err != nil {
				return err
			}
			a.Printf("%s will bootstrap the cluster, and the other members will join it\n", best.Node)
			if s.Promotable {
				a.Printf("%s is banned from %s, where its data may have diverged; remove grastate.dat from the data directory there, then run \"%s resource clear %s\"\n",
					s.Resource, missing, face.Program, args[0])
			} else if len(s.Unknown) > 0 {
				a.Printf("if the start fails on %s, back up the data directory there, remove grastate.dat from it, then run \"%s resource cleanup %s\"\n",
					strings.Join(s.Unknown, ", "), face.Program, args[0])
			}
			return nil
		},
	}
	c.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	return c
}

// standstill finds that of a resource, or of its clone, in the present CIB.
func (a *app) standstill(ctx context.Context, id string) (*cib.Elem, galera.Standstill, error) {
	root, err := a.CIB(ctx)
	if err != nil {
		return nil, galera.Standstill{}, err
	}
	at := intent.Resource(root, id)
	if at == nil {
		return nil, galera.Standstill{}, face.Failf(face.NoSuch, "resource %q not found\n  remedy: list the resources with \"mainstay status\"", id)
	}
	s, waits := galera.Of(root, cmp.Or(at.Elem.Child("primitive"), at.Elem))
	if !waits {
		return nil, s, face.Failf(face.Error, "%s is not a Galera cluster that is waiting for a missing member\n"+
			"  remedy: check its state with \"mainstay explain %[1]s\"", id)
	}
	return root, s, nil
}

// approve starts the cluster, unless another member came while the operator thought.
func (a *app) approve(ctx context.Context, seen galera.Standstill) error {
	root, now, err := a.standstill(ctx, seen.Resource)
	if err != nil {
		return err
	}
	if !slices.Equal(now.Data, seen.Data) {
		return face.Failf(face.Unsafe, "nothing was started, because the members of %s changed in the meantime\n  remedy: run the command again", seen.Resource)
	}
	return shipped.Bootstrap(ctx, a.Client(), root, now)
}

func (a *app) galeraHealth() *cobra.Command {
	var listen string
	server := shipped.GaleraServer{Client: "mariadb"}
	port := shipped.GaleraPort{Now: a.Now}
	c := &cobra.Command{
		Use: "health", Short: "Serve HTTP health checks of the local Galera server for load balancers",
		Long: "Respond to each request with 200 if the server is synced and not read-only, and\n" +
			"with 503 otherwise, until SIGTERM or SIGINT. This replaces clustercheck and does\n" +
			"not need the node daemon. The database password, if any, is read from\n" +
			"$MYSQL_PASSWORD.",
		Example: "  systemctl enable --now mainstay-galera-health\n  mainstay galera health --listen 10.0.0.11:9200 --donor",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			server.Password = a.Getenv("MYSQL_PASSWORD")
			port.Ask = server.State
			return process.ServeHTTP(c.Context(), a.Stderr, listen, "choose another --listen address", &port)
		},
	}
	c.Flags().StringVar(&listen, "listen", ":9200", "address and TCP port to listen on")
	c.Flags().StringVar(&server.Socket, "database", "/run/mysqld/mysqld.sock", "Unix socket of the database server")
	c.Flags().StringVar(&server.User, "user", "mysql", "database user; no privileges are needed")
	c.Flags().BoolVar(&port.Donor, "donor", false, "report the server as healthy while it is a state transfer donor")
	return c
}
