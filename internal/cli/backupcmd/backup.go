package backupcmd

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"mainstay/engine"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/api/client"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/host/linux"
	"mainstay/internal/node"
	"mainstay/internal/text/words"
	"mainstay/internal/workflow/backup"
	"mainstay/replica"
)

type backupOptions struct {
	places
	key          string
	include      []string
	force, quiet bool
}

func (a *app) backupCommand() *cobra.Command {
	var o backupOptions
	c := &cobra.Command{
		Use: "backup FILE", Short: "Save everything that is needed to rebuild the cluster", GroupID: command.GroupSetup,
		Long: "Write one archive with the CIB, the configuration file, keys, resource secrets,\n" +
			"console accounts, quorum device credentials, SBD and ticket configuration, and\n" +
			"the OpenStack description and seed. It does not contain application data. Run\n" +
			"the command as root on any cluster node. FILE is - for standard output.\n\n" +
			"The archive is not encrypted, and gives full control of the cluster.",
		Example: "  mainstay backup /root/cluster.tar.bz2\n  mainstay backup --include /etc/drbd.d /root/cluster.tar.bz2",
		Args:    cobra.ExactArgs(1),
		RunE:    func(c *cobra.Command, args []string) error { return a.backUp(c.Context(), args[0], o) },
	}
	o.addFlags(c)
	c.Flags().StringArrayVar(&o.include, "include", nil, "also save this file or directory; can be repeated")
	c.Flags().StringVar(&o.key, "key", "", "authentication key file, if the node daemon runs with --key")
	c.Flags().BoolVar(&o.force, "force", false, "overwrite FILE if it exists")
	c.Flags().BoolVarP(&o.quiet, "quiet", "q", false, "print only warnings and errors")
	return c
}

func (a *app) backUp(ctx context.Context, file string, o backupOptions) error {
	if err := a.checkTarget(file, o.force); err != nil {
		return err
	}
	archive, err := a.collect(ctx, o)
	if errors.Is(err, fs.ErrPermission) {
		return face.Failf(face.Denied, "%v\n  remedy: run the command as root", err)
	}
	if err != nil {
		return err
	}
	data, err := archive.Encode()
	if err != nil {
		return err
	}
	a.printWarnings(archive)
	if file == "-" {
		if err := a.RestrictOutput(); err != nil {
			return face.Failf(face.CantCreate, "cannot restrict access to the output file: %v", err)
		}
		a.Printf("%s", data)
		return nil
	}
	if err := backup.Save(file, data); err != nil {
		return face.Failf(face.CantCreate, "cannot write %s: %v", file, err)
	}
	if !o.quiet {
		a.Printf("saved cluster %q to %s (%s); it contains keys and passwords, so store it safely outside the cluster\n",
			archive.Cluster, file, words.Plural(len(archive.Files), "file"))
	}
	return nil
}

func (a *app) checkTarget(file string, force bool) error {
	if file == "-" {
		if a.Terminal {
			return face.Failf(face.Usage, "refusing to write an archive to a terminal\n  remedy: specify a file, or redirect the output")
		}
		return nil
	}
	switch info, err := os.Lstat(file); {
	case err != nil: // writing reports anything but absence
		return nil
	case !info.Mode().IsRegular():
		return face.Failf(face.CantCreate, "%s is not a regular file\n  remedy: specify another name, or - for standard output", file)
	case !force:
		return face.Failf(face.Exists, "%s already exists\n  remedy: use --force to overwrite it", file)
	}
	return nil
}

func (a *app) collect(ctx context.Context, o backupOptions) (*backup.Archive, error) {
	l, err := a.layout(o.places, filepath.Base(node.DefaultConfig))
	if err == nil && !hostfs.Exists(l.Locate(l.Config)) {
		l, err = a.layout(o.places, filepath.Base(node.CorosyncConfig))
	}
	s := &source{Source: backup.Source{Layout: l, KeyFile: o.key, Include: o.include, Now: a.Now()}}
	err = errors.Join(err, makeAbsolute(&s.KeyFile))
	for i := range s.Include {
		err = errors.Join(err, makeAbsolute(&s.Include[i]))
	}
	if err != nil {
		return nil, err
	}
	// The daemon's CIB is preferred, but its file proves that this is its state directory.
	stored, err := linux.ReadState(l.Locate(l.State), engine.CIBFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, face.Failf(face.NoInput, "no CIB found in %s\n  remedy: run the command on a cluster node; if its daemon uses another state directory, specify --state", l.Locate(l.State))
	}
	if err != nil {
		return nil, err
	}
	if err = client.ErrNoDaemon; o.root == "" {
		err = s.readDaemon(ctx, a.Client().As(""))
	}
	if errors.Is(err, client.ErrNoDaemon) {
		err = s.readDisk(stored)
	}
	if err != nil {
		return nil, err
	}
	archive, err := backup.Collect(s.Source)
	if err != nil {
		return nil, err
	}
	archive.Node, archive.Software, archive.Warnings = s.node, a.Version, append(s.warnings, archive.Warnings...)
	return archive, nil
}

// source is the node's CIB and configuration file, with the reasons to doubt them.
type source struct {
	backup.Source
	node     string
	warnings []string
}

func (s *source) readDaemon(ctx context.Context, c *client.Client) error {
	state, err := c.Node(ctx)
	if err != nil {
		return err
	}
	file, err := c.ConfigFile(ctx)
	if err != nil {
		return err
	}
	s.node, s.Config, s.ConfigText = state.Self, file.Path, []byte(file.Text)
	if text, err := setup.ReadConfig(file.Path); err != nil || !bytes.Equal(text, s.ConfigText) {
		s.warnings = append(s.warnings, file.Path+" differed from the configuration in use; the backup contains the configuration in use")
	}
	if state.Quorum.Quorate {
		s.CIB, err = c.Agreed(ctx, "", "")
	} else {
		s.warnings = append(s.warnings, "the node had no quorum during the backup, so other nodes may have had a newer configuration")
		s.CIB, err = c.CIB(ctx)
	}
	return errors.Join(err, makeAbsolute(&s.Config))
}

func (s *source) readDisk(stored []byte) (err error) {
	if s.ConfigText, err = setup.ReadConfig(s.Locate(s.Config)); err != nil {
		return &face.Failure{Code: face.NoInput, Err: err}
	}
	if s.CIB, err = replica.DecodeFile(stored); err != nil {
		return face.Failf(face.BadData, "cannot back up this node's CIB: %v\n  remedy: run the command on another node", err)
	}
	if s.Root == "" {
		s.node, _ = os.Hostname() // only informational
	}
	s.warnings = append(s.warnings, "the backup was read from the disk of a stopped node, so other nodes may have had a newer configuration")
	return nil
}
