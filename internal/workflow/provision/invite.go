package provision

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mainstay/conf"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/api/failure"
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

// Invite creates an invitation from this node and returns its token.
func (in *Installer) Invite(o *Options) (string, error) {
	file := o.ConfigFile()
	if !hostfs.Exists(file) {
		file = ""
	}
	text, file, err := ReadConfig(file)
	if err != nil {
		return "", err
	}
	cfg, problems := conf.Parse(text, file)
	if conf.Failed(problems) {
		return "", failure.Newf(failure.BadConfig, "%s is invalid", file).WithRemedy("run \"mainstay config check\" for details")
	}
	if len(o.Addrs) == 0 {
		if o.Addrs = ownNode(cfg, o.Name); o.Addrs == nil {
			return "", failure.Newf(failure.NoHost, "cannot find this host in the node list of %s", file).WithRemedy("specify --name or --addr")
		}
	}
	o.Port = setup.PortBeside(o.Port, cfg.System.Console)
	token, err := Invitations(o.State, in.Now).Invite(o.Addrs, TokenPort(o), o.Valid)
	if err != nil {
		return "", err
	}
	return token.String(), nil
}
