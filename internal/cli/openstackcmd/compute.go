package openstackcmd

import (
	"github.com/spf13/cobra"

	"mainstay/internal/workflow/openstack"
)

func (a *app) openstackExportCompute() *cobra.Command {
	output := ""
	c := &cobra.Command{
		Use: "export-compute FILE NODE", Short: "Write the settings of a compute node, for import-compute", Args: cobra.ExactArgs(2),
		Long: "Run this command on a controller if \"apply --all\" cannot reach a compute node\n" +
			"through ssh. The output contains the passwords of the message broker and of the\n" +
			"users nova, neutron and placement, but no other secret.",
		Example: "  mainstay openstack export-compute cloud.conf compute1 --output compute1.json",
		RunE: func(c *cobra.Command, args []string) error {
			return openstack.New(a.Session).ExportCompute(c.Context(), args[0], args[1], output)
		},
	}
	c.Flags().StringVar(&output, "output", "", "write to this file, which only its owner can read (default: standard output)")
	return c
}

func (a *app) openstackImportCompute() *cobra.Command {
	return &cobra.Command{
		Use: "import-compute BUNDLE", Short: "Install the settings from export-compute on this compute node", Args: cobra.ExactArgs(1),
		Long: "The node must have joined the cluster as a remote node. If its settings change,\n" +
			"the cluster restarts its OpenStack services; instances keep running. Use - to\n" +
			"read standard input.",
		Example: "  mainstay openstack import-compute compute1.json",
		RunE: func(c *cobra.Command, args []string) error {
			return openstack.New(a.Session).ImportCompute(c.Context(), args[0])
		},
	}
}
