package heartbeatcmd

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"mainstay/heartbeat"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/cli/command"
	"mainstay/internal/compat/bmft"
	"mainstay/internal/face"
)

// heartbeatDir is where Heartbeat has its files.
const heartbeatDir = "/etc/ha.d"

// importCommand takes over a cluster that ran Heartbeat without Pacemaker.
func (a *app) importCommand() *cobra.Command {
	var to string
	c := &cobra.Command{
		Use: "import [DIR]", Short: "Take over a cluster that ran Heartbeat: ha.cf, haresources, authkeys", GroupID: command.GroupSetup,
		Long: "Says what becomes of each line of Heartbeat's files in DIR (" + heartbeatDir + "), and prints\n" +
			"the configuration and the resources of the new cluster. With --to it writes them\n" +
			"into a directory, with a new key. Nothing else is changed.",
		Example: "  mainstay import --to /root/new",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			return a.importHeartbeat(c.Context(), append(args, heartbeatDir)[0], to)
		},
	}
	c.Flags().StringVar(&to, "to", "", "directory for cluster.conf, authkey and resources.crm")
	return c
}

func (a *app) importHeartbeat(ctx context.Context, dir, to string) error {
	var files heartbeat.Files
	for name, text := range map[string]*string{"ha.cf": &files.Main, "haresources": &files.Resources, "authkeys": &files.Keys} {
		b, err := setup.ReadConfig(filepath.Join(dir, name))
		if err != nil && (name == "ha.cf" || !errors.Is(err, fs.ErrNotExist)) {
			return face.Failf(face.NoInput, "%v\n  remedy: name the directory with Heartbeat's files", err)
		}
		*text = string(b)
	}
	s, err := heartbeat.Read(files)
	if err != nil {
		return face.Failf(face.BadData, "%s", filepath.Join(dir, err.Error()))
	}
	host := bmft.InspectHost(ctx, s.Nodes)
	config, resources := s.Config(host), s.Resources(host)
	for _, n := range s.Notes {
		a.Printf("%s:%d\t%s\n", n.File, n.Line, n.Text)
		a.Printf("\t%s%s\n", map[bool]string{true: "TO DO: "}[n.Open], n.Now)
	}
	if to == "" {
		a.Printf("\n# cluster.conf\n%s\n# resources.crm\n%s", config, resources)
		return nil
	}
	if err := setup.WriteFiles(filepath.Join(to, "cluster.conf"), filepath.Join(to, "authkey"), config, setup.NewKey(), false); err != nil {
		return face.Failf(face.CantCreate, "%v\n  remedy: name another directory", err)
	}
	if err := os.WriteFile(filepath.Join(to, "resources.crm"), []byte(resources), 0o600); err != nil {
		return face.Failf(face.CantCreate, "%v", err)
	}
	a.Printf("\nOn every node: end Heartbeat (systemctl disable --now heartbeat), copy cluster.conf and authkey\n"+
		"from %s to /etc/mainstay, and start Mainstay (systemctl enable --now mainstay). Then on one:\n\n"+
		"  mainstay configure load %s --wait\n", to, filepath.Join(to, "resources.crm"))
	return nil
}
