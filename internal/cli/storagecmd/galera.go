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
	return command.Family(command.GroupManage, "galera", "Start a Galera cluster without a missing member, or answer health checks", a.galeraBootstrap(), a.galeraHealth())
}

func (a *app) galeraBootstrap() *cobra.Command {
	var yes bool
	c := &cobra.Command{
		Use: "bootstrap RESOURCE", Short: "Start a stopped Galera cluster without the members that are missing",
		Long: "After all its servers have stopped, a Galera cluster waits for every member, since any may have\n" +
			"the newest data. This shows how far the data of those go that are there, says what may be\n" +
			"lost, asks, and has the newest of them start the cluster. It works with ocf:mainstay:galera\n" +
			"and ocf:heartbeat:galera.",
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
				a.Printf("%s has the transactions up to %d\n", m.Node, m.Last)
			}
			missing := strings.Join(s.Unaccounted(), ", ")
			a.Printf("not heard of: %s. Transactions after %d that were committed there are lost for good\n", missing, best.Last)
			if !yes {
				if err := a.Confirm(fmt.Sprintf("Start %s from the data of %s?", s.Resource, best.Node)); err != nil {
					return err
				}
			}
			if err := a.approve(c.Context(), s); err != nil {
				return err
			}
			a.Printf("%s starts the cluster, and the others join it\n", best.Node)
			if s.Promotable {
				a.Printf("%s is banned from %s, where it would keep what the others lack: remove grastate.dat from the data directory there, then \"%s resource clear %s\"\n",
					s.Resource, missing, face.Program, args[0])
			} else if len(s.Unknown) > 0 {
				a.Printf("if the start fails on %s: back up the data directory there, remove grastate.dat from it, then \"%s resource cleanup %s\"\n",
					strings.Join(s.Unknown, ", "), face.Program, args[0])
			}
			return nil
		},
	}
	c.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask")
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
		return nil, galera.Standstill{}, face.Failf(face.NoSuch, "there is no resource %q\n  remedy: \"mainstay status\" lists them", id)
	}
	s, waits := galera.Of(root, cmp.Or(at.Elem.Child("primitive"), at.Elem))
	if !waits {
		return nil, s, face.Failf(face.Error, "%s is no Galera cluster that waits for a member\n  remedy: \"mainstay explain %[1]s\" says what it does", id)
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
		return face.Failf(face.Unsafe, "nothing was started, because the members of %s changed meanwhile\n  remedy: run the command again", seen.Resource)
	}
	return shipped.Bootstrap(ctx, a.Client(), root, now)
}

func (a *app) galeraHealth() *cobra.Command {
	var listen string
	server := shipped.GaleraServer{Client: "mariadb"}
	port := shipped.GaleraPort{Now: a.Now}
	c := &cobra.Command{
		Use: "health", Short: "Tell balancers over HTTP whether this machine's Galera server takes writes",
		Long: "Answers each request with 200 if the server is in step with its cluster and not read-only, else\n" +
			"with 503, until SIGTERM or SIGINT. It does the job of clustercheck, and needs no node daemon.\n" +
			"The password, if the user has one, is read from $MYSQL_PASSWORD.",
		Example: "  systemctl enable --now mainstay-galera-health\n  mainstay galera health --listen 10.0.0.11:9200 --donor",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			server.Password = a.Getenv("MYSQL_PASSWORD")
			port.Ask = server.State
			return process.ServeHTTP(c.Context(), a.Env, listen, "give another --listen", &port)
		},
	}
	c.Flags().StringVar(&listen, "listen", ":9200", "address and TCP port to answer at")
	c.Flags().StringVar(&server.Socket, "database", "/run/mysqld/mysqld.sock", "socket of the server")
	c.Flags().StringVar(&server.User, "user", "mysql", "user of the server, who needs no rights")
	c.Flags().BoolVar(&port.Donor, "donor", false, "count a server as healthy while it gives its data to another")
	return c
}
