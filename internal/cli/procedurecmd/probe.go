package procedurecmd

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"mainstay/intent"
	"mainstay/internal/face"
	"mainstay/ops"
	"mainstay/procedure"
)

func parseProbes(flags []string) (map[string]string, error) {
	probes := map[string]string{}
	for _, p := range flags {
		id, text, _ := strings.Cut(p, "=")
		if _, repeated := probes[id]; id == "" || strings.TrimSpace(text) == "" || repeated {
			return nil, face.Failf(face.Usage, "invalid probe %q: expected RESOURCE=COMMAND, once for each resource", p)
		}
		probes[id] = text
	}
	return probes, nil
}

func (a *app) probeCommand() *cobra.Command {
	secret := ops.Secret{Resource: procedure.ProbeResource}
	c := &cobra.Command{
		Use: "probe RESOURCE", Short: "Store the command with which drills and rolling maintenance test a resource",
		Long: "Store a shell command that tests a resource as a client would. Drills and rolling\n" +
			"maintenance run it repeatedly on another node, as root, so only root can store it.\n" +
			"To test a port or a URL, set the meta-attribute client-probe instead.",
		Example: "  mainstay drill probe dns --command 'dig +time=1 @192.0.2.10 example.com'\n" +
			"  mainstay drill probe dns --delete",
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			secret.Parameter = args[0]
			return a.storeProbe(c.Context(), secret)
		},
	}
	c.Flags().StringVarP(&secret.Value, "command", "c", "", "shell command that succeeds if the resource serves clients")
	c.Flags().BoolVar(&secret.Gone, "delete", false, "delete the stored command")
	return a.WaitFlags(c)
}

func (a *app) storeProbe(ctx context.Context, secret ops.Secret) error {
	if err := a.checkUsage("text"); err != nil {
		return err
	}
	if hasCommand := strings.TrimSpace(secret.Value) != ""; hasCommand == secret.Gone {
		return face.Failf(face.Usage, "expected either --command or --delete")
	}
	if !secret.Gone { // the command of a deleted resource can still be deleted
		root, err := a.Client().CIB(ctx)
		if err != nil {
			return err
		}
		if _, err := intent.NeedResource(root, secret.Parameter); err != nil {
			return err
		}
	}
	if err := a.Client().Tell(ctx, ops.KeepSecrets{Secrets: []ops.Secret{secret}}); err != nil {
		return err
	}
	return a.Settle(ctx)
}
