package clustercmd

import (
	"github.com/spf13/cobra"

	"mainstay/conf"
	"mainstay/engine"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/node/daemon"
	"mainstay/internal/workflow/provision"
)

// configCommand is "mainstay config …": the node's own file.
func (a *app) configCommand() *cobra.Command {
	return command.Family(command.GroupSetup, "config", "Check the local configuration file (corosync.conf syntax)",
		&cobra.Command{
			Use: "check [FILE]", Short: "Validate the file and show the effective settings", Args: cobra.MaximumNArgs(1),
			Example: "  mainstay config check\n  mainstay config check /etc/corosync/corosync.conf",
			RunE: func(_ *cobra.Command, args []string) error {
				name := ""
				if len(args) > 0 {
					name = args[0]
				}
				return a.checkConfig(name)
			},
		})
}

func (a *app) checkConfig(name string) error {
	text, name, err := provision.ReadConfig(name)
	if err != nil {
		return err
	}
	c, problems := engine.ParseConfig(text, name)
	settings, _ := conf.Explain(text, name)
	if !conf.Failed(problems) {
		if p := daemon.KeyProblem(name, c); p != nil {
			problems = append(problems, *p)
		}
	}
	bad := false
	for _, p := range problems {
		a.Printf("%s\n", p)
		bad = bad || p.Severity == conf.Error
	}
	if bad {
		return face.Failf(face.BadConfig, "%s is invalid\n  remedy: correct the errors above", name)
	}
	a.Printf("%s: cluster %q, %d nodes, %d links\n\n%s", name, c.Totem.ClusterName, len(c.Nodes), len(c.LinkNumbers()), conf.Table(settings))
	return nil
}
