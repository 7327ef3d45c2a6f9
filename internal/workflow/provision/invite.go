package provision

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mainstay/conf"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/face"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/node"
)

// Invitations returns the store of invitations below a state directory.
func Invitations(state string, now func() time.Time) *setup.Desk {
	return &setup.Desk{Dir: filepath.Join(state, node.DeskDir), Now: now}
}

// ownNode finds the addresses of this machine in a configuration.
func ownNode(c *conf.Config, name string) []string {
	if name == "" {
		host, err := os.Hostname()
		if err != nil {
			return nil
		}
		name = host
	}
	for _, n := range []string{name, strings.SplitN(name, ".", 2)[0]} {
		if found, ok := c.ByName(n); ok {
			return slices.DeleteFunc(slices.Clone(found.Addrs), func(a string) bool { return a == "" })
		}
	}
	return nil
}

// Invite creates an invitation from this node and prints its token.
func (in *Installer) Invite(o *Options) error {
	file := o.ConfigFile()
	if !hostfs.Exists(file) {
		file = ""
	}
	text, file, err := ReadConfig(file)
	if err != nil {
		return err
	}
	cfg, problems := conf.Parse(text, file)
	if conf.Failed(problems) {
		return face.Failf(face.BadConfig, "%s is invalid\n  remedy: run \"mainstay config check\" for details", file)
	}
	if len(o.Addrs) == 0 {
		if o.Addrs = ownNode(cfg, o.Name); o.Addrs == nil {
			return face.Failf(face.NoHost, "cannot find this host in the node list of %s\n  remedy: specify --name or --addr", file)
		}
	}
	o.Port = setup.PortBeside(o.Port, cfg.System.Console)
	token, err := Invitations(o.State, in.Now).Invite(o.Addrs, TokenPort(o), o.Valid)
	if err != nil {
		return err
	}
	in.Printf("%s\n", token)
	return nil
}
