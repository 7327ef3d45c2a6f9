// Package backupcmd implements "mainstay backup" and "mainstay restore".
package backupcmd

import (
	"cmp"
	"path/filepath"

	"github.com/spf13/cobra"

	"mainstay/internal/adapter/secret"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/face/session"
	"mainstay/internal/node"
	"mainstay/internal/workflow/backup"
)

type app struct{ command.Base }

// Commands returns the top-level commands of this family.
func Commands(s *session.Session) []*cobra.Command {
	a := &app{Base: command.Base{Session: s}}
	return []*cobra.Command{a.backupCommand(), a.restoreCommand()}
}

// places are the flags that say where the node's files are.
type places struct{ root, etc, state string }

func (p *places) addFlags(c *cobra.Command) {
	f := c.Flags()
	f.StringVar(&p.root, "root", "", "work on files below this directory, such as a mounted disk, instead of this host")
	f.StringVar(&p.etc, "etc", "", "directory of the configuration file (default "+filepath.Dir(node.DefaultConfig)+", or "+filepath.Dir(node.CorosyncConfig)+" for corosync.conf)")
	f.StringVar(&p.state, "state", "", "state directory of the node (default "+node.DefaultStateDir+")")
}

// layout returns the node's layout for a configuration file named cluster.conf or corosync.conf.
func (a *app) layout(p places, config string) (backup.Layout, error) {
	if a.CIBFile() != "" {
		return backup.Layout{}, face.Failf(face.Usage, "this command works on a node, not on a CIB file\n  remedy: unset CIB_file and CIB_shadow")
	}
	usual := node.DefaultConfig
	if config == filepath.Base(node.CorosyncConfig) {
		usual = node.CorosyncConfig
	}
	l := backup.Layout{Root: p.root,
		Config:  filepath.Join(cmp.Or(p.etc, a.Getenv("MAINSTAY_ETC"), filepath.Dir(usual)), config),
		State:   cmp.Or(p.state, a.Getenv("MAINSTAY_STATE"), node.DefaultStateDir),
		Secrets: cmp.Or(a.Getenv("MAINSTAY_SECRETS"), secret.Dir)}
	return l, makeAbsolute(&l.Config, &l.State, &l.Secrets)
}

func makeAbsolute(paths ...*string) (err error) {
	for _, p := range paths {
		if *p == "" {
			continue
		}
		if *p, err = filepath.Abs(*p); err != nil {
			return err
		}
	}
	return nil
}

func (a *app) printWarnings(archive *backup.Archive) {
	for _, w := range archive.Warnings {
		a.Errorf("warning: %s\n", w)
	}
}
