package openstackcmd

import (
	"cmp"
	"encoding/json"

	"github.com/spf13/cobra"

	"mainstay/internal/adapter/secret"
	"mainstay/internal/face"
	"mainstay/internal/ra/clouddrain"
	"mainstay/procedure"
)

func (a *app) openstackDrain() *cobra.Command {
	return &cobra.Command{
		Use: "drain", Short: "Prepare a node for maintenance (used internally by the node daemon)", Hidden: true, Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			var t procedure.Task
			if err := json.NewDecoder(a.Stdin).Decode(&t); err != nil {
				return face.Failf(face.BadData, "read the task: %v", err)
			}
			worker := clouddrain.NewWorker(secret.Store{Dir: cmp.Or(a.Getenv("MAINSTAY_SECRETS"), secret.Dir)})
			return json.NewEncoder(a.Stdout).Encode(worker.Perform(c.Context(), t))
		},
	}
}
