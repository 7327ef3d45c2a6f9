package clustercmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"mainstay/conf"
	"mainstay/engine"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/node/daemon"
	"mainstay/internal/text/words"
	"mainstay/internal/workflow/provision"
)

// configCommand is "mainstay config …": the node's own file.
func (a *app) configCommand() *cobra.Command {
	return command.Family(command.GroupSetup, "config", "Check the local configuration file (corosync.conf syntax)",
		a.JSONFlag(&cobra.Command{
			Use: "check [FILE]", Short: "Validate the file and show the effective settings", Args: cobra.MaximumNArgs(1),
			Example: "  mainstay config check\n  mainstay config check /etc/corosync/corosync.conf",
			RunE: func(c *cobra.Command, args []string) error {
				name := ""
				if len(args) > 0 {
					name = args[0]
				}
				return a.checkConfig(c.Context(), name)
			},
		}))
}

func (a *app) checkConfig(ctx context.Context, name string) error {
	installed := name == ""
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
		problems = append(problems, a.checkLinks(ctx, name, c, installed)...)
	}
	if a.JSON {
		return a.printCheckAsJSON(name, problems, settings)
	}
	bad := false
	for _, p := range problems {
		a.Printf("%s\n", p)
		bad = bad || p.Severity == conf.Error
	}
	if bad {
		return face.Failf(face.BadConfig, "%s is invalid\n  remedy: correct the errors above", name)
	}
	a.Printf("%s: cluster %q, %s, %s\n\n%s", name, c.Totem.ClusterName, words.Plural(len(c.Nodes), "node"), words.Plural(len(c.LinkNumbers()), "link"), conf.Table(settings))
	return nil
}

func (a *app) printCheckAsJSON(file string, problems []conf.Problem, settings []conf.Setting) error {
	var list []command.Object
	for _, s := range settings {
		list = append(list, command.Object{"key": s.Key, "value": s.Value, "source": s.Source, "description": s.What})
	}
	result := command.ConvertProblems(problems)
	result["file"], result["settings"] = file, list
	if err := a.PrintJSON(result); err != nil || !conf.Failed(problems) {
		return err
	}
	return face.Failf(face.BadConfig, "%s is invalid", file)
}

// checkLinks returns only warnings, because the file may be meant for a later state of the hosts.
func (a *app) checkLinks(ctx context.Context, file string, c *conf.Config, installed bool) (out []conf.Problem) {
	self := provision.FindSelf(c, a.Getenv("MAINSTAY_NAME"))
	if self == "" && installed {
		out = append(out, conf.Problem{File: file, Severity: conf.Warning, Key: "nodelist",
			Msg: "no node has the name or an address of this host", Remedy: `correct the nodelist, or start the daemon with --name`})
	}
	for _, p := range a.installer().CheckLinks(ctx, c, self) {
		out = append(out, conf.Problem{File: file, Severity: conf.Warning, Key: fmt.Sprintf("nodelist.node.ring%d_addr", p.Link), Msg: p.Message, Remedy: p.Remedy})
	}
	return out
}
