package cli

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"mainstay/internal/compat/crmtools"
	"mainstay/internal/face"
	"mainstay/internal/host/linux"
	"mainstay/internal/ra/shipped"
)

// resourceAgent runs a resource agent that ships in this program.
func resourceAgent(a shipped.Agent) crmtools.Tool {
	return func(ctx context.Context, env *face.Env, args []string) face.Code {
		call := shipped.Call{Env: env.Getenv, Cluster: shipped.Tools{}, Out: env.Stdout, Err: env.Stderr}
		if units, ok := linux.NewUnits(slog.New(slog.NewTextHandler(env.Stderr, nil))); ok {
			call.Units = units
		}
		return face.Code(a.Run(ctx, call, strings.Join(args, " ")))
	}
}

// fenceCompute runs the fence agent that ships in this program.
func fenceCompute(ctx context.Context, env *face.Env, args []string) face.Code {
	err := shipped.FenceCall{In: env.Stdin, Args: args, Cluster: shipped.Tools{}, Out: env.Stdout, Err: env.Stderr}.Run(ctx)
	if err != nil {
		env.Errorf("%v\n", err)
		return face.Error
	}
	return face.OK
}

// installAgentsCommand links the names of the agents to this program.
func (a *app) installAgentsCommand() *cobra.Command {
	var program string
	c := &cobra.Command{
		Use: "install-agents DIR", Short: "Link the resource agents that ship in this program", GroupID: "make",
		Long:    "Files that are there already are left alone and named.",
		Example: "  mainstay install-agents /usr/lib/ocf/resource.d",
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			program, err := programPath(program)
			if err != nil {
				return err
			}
			for _, agent := range shipped.All() {
				dir := filepath.Join(args[0], agent.Provider)
				if err := os.MkdirAll(dir, 0o755); err != nil {
					return &face.Failure{Code: face.CantCreate, Err: err}
				}
				kept, err := crmtools.Link(dir, program, false, []string{agent.Type})
				if err != nil {
					return err
				}
				for _, file := range kept {
					a.Printf("left as it is: %s\n", file)
				}
			}
			return nil
		},
	}
	c.Flags().StringVar(&program, "program", "", "link to this path (default: where this program is)")
	return c
}

// programPath is the path that links lead to: the one that was given, or this program's.
func programPath(given string) (string, error) {
	if given != "" {
		return given, nil
	}
	path, err := executable()
	if err != nil {
		return "", face.Failf(face.Error, "cannot find the file of this program: %v", err)
	}
	return path, nil
}
