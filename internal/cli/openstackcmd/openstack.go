package openstackcmd

import (
	"cmp"
	"context"
	"strings"

	"github.com/spf13/cobra"

	"mainstay/blueprint"
	"mainstay/conf"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/text/words"
	"mainstay/internal/workflow/openstack"
)

// deployment is a method of the deployer that takes a description.
type deployment func(*openstack.Deployer, context.Context, string, openstack.Options) error

// addDeployment makes a command run local on this node, or all with --all.
func (a *app) addDeployment(c *cobra.Command, local, all deployment) *cobra.Command {
	var o openstack.Options
	everywhere := c.Flags().Bool("all", false, "work on all controllers, through the cluster")
	c.Flags().BoolVar(&o.Prune, "prune", false, "with --all, stop and remove the services that the description no longer lists")
	c.Flags().StringVar(&o.Node, "node", "", "generate the files of this node (default: the local node)")
	c.Flags().StringVar(&o.Root, "root", "", "work on files below this directory, without changing the host or the cluster")
	c.Flags().StringVar(&o.Seed, "seed", "", "file with the seed of all passwords and keys, which several images can share; apply creates it if it does not exist")
	c.Flags().BoolVar(&o.Force, "force", false, "accept a design that cannot survive a failure, an offline controller, an older certificate, or turning TLS off")
	if c.Name() == "apply" {
		c.Flags().BoolVar(&o.ChangePasswords, "change-passwords", false,
			"with --all, put changed passwords into effect in the running cloud")
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		switch {
		case *everywhere && o.Node+o.Root != "":
			return face.Failf(face.Usage, "--all cannot be combined with --node or --root")
		case *everywhere:
			return all(a.deployer(), c.Context(), args[0], o)
		case o.ChangePasswords:
			return face.Failf(face.Usage, "--change-passwords requires --all")
		case o.Prune:
			return face.Failf(face.Usage, "--prune requires --all")
		}
		return local(a.deployer(), c.Context(), args[0], o)
	}
	return c
}

// openstackCommand is "mainstay openstack …".
func (a *app) openstackCommand() *cobra.Command {
	c := command.Family(command.GroupSetup, "openstack", "Deploy a highly available OpenStack control plane from one file", a.openstackPlan(), a.openstackApply(), a.openstackSetup(), a.openstackCheck(),
		a.openstackBackup(), a.openstackRestore(), a.openstackReconcile(), a.openstackRestoreNode(),
		a.openstackExportCompute(), a.openstackImportCompute(), a.openstackRotateKeys(), a.openstackRenewCertificates(), a.openstackTask(), a.openstackDrain())
	c.Long = "A short file describes the control plane:\n\n  " + strings.ReplaceAll(strings.TrimSpace(blueprint.Example), "\n", "\n  ") +
		"\n\n" +
		"From this file, Mainstay generates each service's settings on every node, and\n" +
		"the cluster resources. docs/openstack.md has a walkthrough, and\n" +
		"docs/openstack-reference.md lists all keys."
	c.Example = "  mainstay openstack plan --all cloud.conf\n  mainstay openstack apply --all cloud.conf\n  mainstay openstack check"
	return c
}

func (a *app) openstackPlan() *cobra.Command {
	return a.JSONFlag(a.addDeployment(&cobra.Command{
		Use: "plan FILE", Short: "Show the changes that apply would make to the files and to the CIB", Args: cobra.ExactArgs(1),
		Example: "  mainstay openstack plan --all cloud.conf",
	}, a.withJSON((*openstack.Deployer).Plan), a.withJSON((*openstack.Deployer).PlanAll)))
}

// withJSON makes a preview print the lines of its diff as a JSON list, if that was requested.
func (a *app) withJSON(preview deployment) deployment {
	return func(d *openstack.Deployer, ctx context.Context, file string, o openstack.Options) error {
		if !a.JSON {
			return preview(d, ctx, file, o)
		}
		var diff strings.Builder
		stdout := a.Stdout
		a.Stdout = &diff
		err := preview(d, ctx, file, o)
		a.Stdout = stdout
		return cmp.Or(a.PrintJSON(strings.FieldsFunc(diff.String(), func(r rune) bool { return r == '\n' })), err)
	}
}

func (a *app) openstackApply() *cobra.Command {
	return a.addDeployment(&cobra.Command{
		Use: "apply FILE", Short: "Write the generated settings, and add the resources to the CIB", Args: cobra.ExactArgs(1),
		Long: "With --all, this command changes all controllers, and restarts the affected\n" +
			"services one node at a time. Without it, run the command on every node. It\n" +
			"preserves other settings, comments, and the order, owner and mode of the files.\n" +
			"New resources stay stopped until \"mainstay openstack setup\". The command is\n" +
			"idempotent.",
		Example: "  mainstay openstack apply --all cloud.conf\n  mainstay openstack apply --root /mnt/image --node node1 --seed cloud.seed cloud.conf",
	}, (*openstack.Deployer).Apply, (*openstack.Deployer).ApplyAll)
}

func (a *app) openstackRotateKeys() *cobra.Command {
	return &cobra.Command{
		Use: "rotate-keys", Short: "Rotate Keystone's Fernet keys on all controllers now", Args: cobra.NoArgs,
		Long:    "Existing tokens stay valid. The key \"key_rotation\" of the description schedules\nthis operation.",
		Example: "  mainstay openstack rotate-keys",
		RunE:    func(c *cobra.Command, _ []string) error { return a.deployer().RotateKeys(c.Context()) },
	}
}

func (a *app) openstackRenewCertificates() *cobra.Command {
	return &cobra.Command{
		Use: "renew-certificates", Short: "Replace the generated TLS certificates on all controllers now", Args: cobra.NoArgs,
		Long:    "The cluster also renews these certificates by itself, 30 days before they expire.",
		Example: "  mainstay openstack renew-certificates",
		RunE: func(c *cobra.Command, _ []string) error {
			return a.deployer().RenewCertificates(c.Context())
		},
	}
}

func (a *app) openstackTask() *cobra.Command {
	return &cobra.Command{
		Use: "task", Short: "Perform another node's request (used internally by the node daemon)", Hidden: true, Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return a.serveTask(c.Context()) },
	}
}

func (a *app) openstackSetup() *cobra.Command {
	var o openstack.Options
	return &cobra.Command{
		Use: "setup FILE", Short: "Create the databases, users and service catalog, and start the services", Args: cobra.ExactArgs(1),
		Long: "Run this command once, on one node, after \"mainstay openstack apply --all\".\n" +
			"If it fails, run it again: it resumes with the remaining steps.",
		Example: "  mainstay openstack setup cloud.conf",
		RunE: func(c *cobra.Command, args []string) error {
			return a.deployer().Setup(c.Context(), args[0], o)
		},
	}
}

func (a *app) openstackCheck() *cobra.Command {
	root := ""
	c := &cobra.Command{
		Use: "check [FILE...]", Args: cobra.ArbitraryArgs, Short: "Check OpenStack, HAProxy and MariaDB files for obsolete settings and mistakes",
		Long: "Without FILE, check the configuration files on this node. Check related files\n" +
			"together, so that inconsistencies between them are found. The exit code is 1 if\n" +
			"any finding is an error.",
		Example: "  mainstay openstack check\n  mainstay openstack check /etc/haproxy/haproxy.cfg nova.conf",
		RunE: func(_ *cobra.Command, args []string) error {
			files, err := a.deployer().ReadSources(root, args)
			if err != nil {
				return err
			}
			found := blueprint.Check(files)
			if a.JSON {
				if err := a.PrintJSON(command.ConvertProblems(found)); err != nil || !conf.Failed(found) {
					return err
				}
				return face.Silent(face.Error)
			}
			for _, p := range found {
				a.Printf("%s\n", face.FormatEvent(openstack.ProblemEvent(p)))
			}
			switch {
			case conf.Failed(found):
				return face.Silent(face.Error)
			case len(found) == 0:
				a.Printf("%s: no problems found\n", words.Plural(len(files), "file"))
			}
			return nil
		},
	}
	c.Flags().StringVar(&root, "root", "", "read files below this directory instead of /")
	return a.JSONFlag(c)
}
