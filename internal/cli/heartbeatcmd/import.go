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
	"mainstay/internal/face"
)

// heartbeatDir is where Heartbeat has its files.
const heartbeatDir = "/etc/ha.d"

// importCommand takes over a cluster that ran Heartbeat without Pacemaker.
func (a *app) importCommand() *cobra.Command {
	var to string
	c := &cobra.Command{
		Use: "import [DIR]", Short: "Convert a Heartbeat configuration (ha.cf, haresources, authkeys)", GroupID: command.GroupSetup,
		Long: "Convert the Heartbeat files in DIR (default " + heartbeatDir + "), explain how each line is\n" +
			"translated, and print the new cluster.conf and resources. With --to, write them\n" +
			"to a directory, together with a new authentication key. Nothing else is changed.",
		Example: "  mainstay import --to /root/new",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			return a.importHeartbeat(c.Context(), append(args, heartbeatDir)[0], to)
		},
	}
	c.Flags().StringVar(&to, "to", "", "output directory for cluster.conf, authkey and resources.crm")
	return c
}

func (a *app) importHeartbeat(ctx context.Context, dir, to string) error {
	var files heartbeat.Files
	for name, text := range map[string]*string{"ha.cf": &files.Main, "haresources": &files.Resources, "authkeys": &files.Keys} {
		b, err := setup.ReadConfig(filepath.Join(dir, name))
		if err != nil && (name == "ha.cf" || !errors.Is(err, fs.ErrNotExist)) {
			return face.Failf(face.NoInput, "%v\n  remedy: specify the directory that contains Heartbeat's files", err)
		}
		*text = string(b)
	}
	s, err := heartbeat.Read(files)
	if err != nil {
		return face.Failf(face.BadData, "%s", filepath.Join(dir, err.Error()))
	}
	host := setup.InspectHost(ctx, s.Nodes)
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
		return face.Failf(face.CantCreate, "%v\n  remedy: specify another directory", err)
	}
	load := filepath.Join(to, "resources.crm")
	if s.Pacemaker {
		load = "--replace cib.xml"
	} else if err := os.WriteFile(load, []byte(resources), 0o600); err != nil {
		return face.Failf(face.CantCreate, "%v", err)
	}
	a.Printf("\n"+
		"On every node, stop Heartbeat (systemctl disable --now heartbeat), copy cluster.conf and authkey\n"+
		"from %s to /etc/mainstay, and start Mainstay (systemctl enable --now mainstay). Then run on one node:\n\n"+
		"  mainstay configure load %s --wait\n", to, load)
	return nil
}
