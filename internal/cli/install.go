package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"mainstay/internal/adapter/toollink"
	"mainstay/internal/cli/command"
	"mainstay/internal/compat/crmtools"
	"mainstay/internal/face"
	"mainstay/internal/ra/shipped"
)

// installToolsCommand links the names of the tools to this program.
func installToolsCommand() *cobra.Command {
	var program string
	force := false
	c := &cobra.Command{
		Use: "install-tools DIR", Short: "Create symbolic links for the Pacemaker-compatible tools", GroupID: command.GroupSetup,
		Example: "  mainstay install-tools /usr/sbin",
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			program, err := programPath(program)
			if err != nil {
				return err
			}
			if err := os.MkdirAll(args[0], 0o755); err != nil {
				return &face.Failure{Code: face.CantCreate, Err: err}
			}
			if _, err := toollink.Link(args[0], program, false, listMissingShells(args[0])); err != nil {
				return err
			}
			return toollink.Install(args[0], program, force, slices.Concat(crmtools.Names(), compatibleToolNames(), crmtools.DaemonNames()))
		},
	}
	c.Flags().BoolVar(&force, "force", false, "replace existing files that belong to other programs")
	c.Flags().StringVar(&program, "program", "", "target of the links (default: the path of this program)")
	return c
}

// listMissingShells returns the shells whose links in dir would not hide the originals.
func listMissingShells(dir string) []string {
	isSearched := slices.Contains(filepath.SplitList(os.Getenv("PATH")), filepath.Clean(dir))
	return slices.DeleteFunc(shellNames(), func(name string) bool {
		found, err := exec.LookPath(name)
		return isSearched && err == nil && found != filepath.Join(dir, name)
	})
}

// installAgentsCommand links the names of the agents to this program.
func installAgentsCommand(env *face.Env) *cobra.Command {
	var program string
	c := &cobra.Command{
		Use: "install-agents DIR", Short: "Create symbolic links for the built-in resource agents", GroupID: command.GroupSetup,
		Long:    "Create symbolic links in DIR for the built-in resource agents. Existing files\nare kept and listed.",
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
				kept, err := toollink.Link(dir, program, false, []string{agent.Type})
				if err != nil {
					return err
				}
				for _, file := range kept {
					env.Printf("kept existing file %s\n", file)
				}
			}
			return nil
		},
	}
	c.Flags().StringVar(&program, "program", "", "target of the links (default: the path of this program)")
	return c
}

// programPath is the path that links lead to: the one that was given, or this program's.
func programPath(given string) (string, error) {
	if given != "" {
		return given, nil
	}
	path, err := os.Executable()
	if err != nil {
		return "", face.Failf(face.Error, "cannot determine the path of this program: %v", err)
	}
	return path, nil
}
