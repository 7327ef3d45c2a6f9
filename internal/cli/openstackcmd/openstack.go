package openstackcmd

import (
	"strings"

	"github.com/spf13/cobra"

	"mainstay/blueprint"
	"mainstay/conf"
	"mainstay/internal/adapter/openstack"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
)

func addFlags(o *openstack.Options, c *cobra.Command) *cobra.Command {
	c.Flags().StringVar(&o.Node, "node", "", "write the files of this node (default: the one that this machine is)")
	c.Flags().StringVar(&o.Root, "root", "", "work on the files below this folder, and leave machine and cluster alone")
	return c
}

// openstackCommand is "mainstay openstack …".
func (a *app) openstackCommand() *cobra.Command {
	c := command.Family(command.GroupSetup, "openstack", "Make an OpenStack control plane of one short file", a.openstackPlan(), a.openstackApply(), a.openstackSetup(), a.openstackCheck())
	c.Long = "A short file describes the control plane:\n\n  " + strings.ReplaceAll(strings.TrimSpace(blueprint.Example), "\n", "\n  ") +
		"\n\nOf it, each node gets the cloud's lines in its services' files, and the cluster its\nresources. docs/openstack.md has all keys, and the way from three machines to a token."
	c.Example = "  mainstay openstack plan cloud.conf\n  mainstay openstack apply cloud.conf\n  mainstay openstack check"
	return c
}

func (a *app) openstackPlan() *cobra.Command {
	var o openstack.Options
	return addFlags(&o, &cobra.Command{
		Use: "plan FILE", Short: "Show what apply would change: every file of this node, and the cluster", Args: cobra.ExactArgs(1),
		Example: "  mainstay openstack plan cloud.conf",
		RunE: func(c *cobra.Command, args []string) error {
			return openstack.New(a.Session).Plan(c.Context(), args[0], o)
		},
	})
}

func (a *app) openstackApply() *cobra.Command {
	var o openstack.Options
	return addFlags(&o, &cobra.Command{
		Use: "apply FILE", Short: "Write the cloud's lines into this node's files, and its resources into the cluster", Args: cobra.ExactArgs(1),
		Long: "Runs on each node. Lines that are not the cloud's, comments, order, owner and mode of the\n" +
			"files stay. New resources wait for \"mainstay openstack setup\". Run again, it changes nothing.",
		Example: "  mainstay openstack apply cloud.conf",
		RunE: func(c *cobra.Command, args []string) error {
			return openstack.New(a.Session).Apply(c.Context(), args[0], o)
		},
	})
}

func (a *app) openstackSetup() *cobra.Command {
	var o openstack.Options
	return &cobra.Command{
		Use: "setup FILE", Short: "Make databases, tables, users and the catalogue, and start the services: once, on one node", Args: cobra.ExactArgs(1),
		Long:    "Runs when every node has its files by \"mainstay openstack apply\". After a failure, run it\nagain: it goes on with what is missing.",
		Example: "  mainstay openstack setup cloud.conf",
		RunE: func(c *cobra.Command, args []string) error {
			return openstack.New(a.Session).Setup(c.Context(), args[0], o)
		},
	}
}

func (a *app) openstackCheck() *cobra.Command {
	root := ""
	c := &cobra.Command{
		Use: "check [FILE...]", Args: cobra.ArbitraryArgs, Short: "Find leftovers of old releases and common mistakes in OpenStack's, HAProxy's and MariaDB's files",
		Long: "Without FILE it reads what this node has. Files that belong together are best checked\n" +
			"together. The exit code is 1 if there is an error among what was found.",
		Example: "  mainstay openstack check\n  mainstay openstack check /etc/haproxy/haproxy.cfg nova.conf",
		RunE: func(_ *cobra.Command, args []string) error {
			files, err := openstack.New(a.Session).ReadSources(root, args)
			if err != nil {
				return err
			}
			found := blueprint.Check(files)
			for _, p := range found {
				a.Printf("%s\n", openstack.FormatProblem(p))
			}
			switch {
			case conf.Failed(found):
				return face.Silent(face.Error)
			case len(found) == 0:
				a.Printf("%s: nothing to complain about\n", face.Plural(len(files), "file"))
			}
			return nil
		},
	}
	c.Flags().StringVar(&root, "root", "", "read the files below this folder in place of the machine's")
	return c
}
