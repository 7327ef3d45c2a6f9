package openstackcmd

import (
	"context"

	"github.com/spf13/cobra"

	"mainstay/internal/face"
	"mainstay/internal/host/hostfs"
)

func (a *app) openstackExportCompute() *cobra.Command {
	var output, root string
	c := &cobra.Command{
		Use: "export-compute FILE NODE", Short: "Write the settings of a compute node, for import-compute", Args: cobra.ExactArgs(2),
		Long: "Run this command on a controller if \"apply --all\" cannot reach a compute node\n" +
			"through ssh. The output contains the passwords of the message broker and of the\n" +
			"users nova, neutron and placement, and the node's keys for Ceph and migrations.",
		Example: "  mainstay openstack export-compute cloud.conf compute1 --output compute1.json",
		RunE: func(c *cobra.Command, args []string) error {
			return a.exportCompute(c.Context(), args[0], args[1], root, output)
		},
	}
	c.Flags().StringVar(&output, "output", "", "write to this file, which only its owner can read (default: standard output)")
	c.Flags().StringVar(&root, "root", "", "take the passwords and settings from the controller's image in this directory")
	return c
}

func (a *app) openstackImportCompute() *cobra.Command {
	check, root := false, ""
	c := &cobra.Command{
		Use: "import-compute BUNDLE", Short: "Install the settings from export-compute on this compute node", Args: cobra.ExactArgs(1),
		Long: "The node must have joined the cluster as a remote node. If its settings change,\n" +
			"the cluster restarts its OpenStack services; instances keep running. Use - to\n" +
			"read standard input.",
		Example: "  mainstay openstack import-compute compute1.json",
		RunE: func(c *cobra.Command, args []string) error {
			switch {
			case check && root != "":
				return face.Failf(face.Usage, "--check examines a running machine, so it cannot be combined with --root")
			case root != "":
				return a.deployer().ImportComputeImage(c.Context(), args[0], root)
			case check:
				return a.deployer().CheckCompute(c.Context(), args[0])
			}
			return a.deployer().ImportCompute(c.Context(), args[0])
		},
	}
	c.Flags().BoolVar(&check, "check", false, "only check the packages and the access to storage that the settings need")
	c.Flags().StringVar(&root, "root", "", "only write the files, into the machine image in this directory")
	return c
}

// exportCompute writes a compute node's settings to a file, or to standard output if that is "".
func (a *app) exportCompute(ctx context.Context, file, name, root, output string) error {
	if output == "" && a.Terminal {
		return face.Failf(face.Usage, "the settings contain passwords\n  remedy: use --output FILE, or pipe them to \"mainstay openstack import-compute -\" on %s", name)
	}
	text, err := a.deployer().ExportCompute(ctx, file, name, root)
	if err != nil {
		return err
	}
	if output == "" {
		_, err = a.Stdout.Write(text)
		return err
	}
	if err := hostfs.WriteFileMode(output, text, 0o600); err != nil {
		return &face.Failure{Code: face.CantCreate, Err: err}
	}
	a.Printf("wrote %s; copy it to %s, run \"mainstay openstack import-compute\" on it there, and delete it\n", output, name)
	return nil
}
