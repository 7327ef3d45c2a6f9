package openstack

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mainstay/blueprint"
	"mainstay/conf"
	"mainstay/engine"
	"mainstay/internal/adapter/cloudarchive"
	"mainstay/internal/api/failure"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/node"
	"mainstay/internal/node/process"
	"mainstay/internal/workflow/backup"
	"mainstay/internal/workflow/provision"
)

// restoreFile exists on each controller until a restore is complete. It is a pendingList with the ID
// of the restore and, on the node that runs the command, the completed stages.
const restoreFile = "openstack-restoring"

func (dep *Deployer) openRestoreLog() pendingList { return pendingList(dep.statePath(restoreFile)) }

// checkNotRestoring keeps other commands away from databases that may be half loaded.
func (dep *Deployer) checkNotRestoring() error {
	if !dep.openRestoreLog().exists() {
		return nil
	}
	return failure.Newf(failure.Unsafe, "the restore of this cloud is not complete").
		WithRemedy("repeat \"mainstay openstack restore\" on the node where you began it")
}

// nodeRequest is one controller's part of a restore. It arrives through ssh, since there is no cluster yet.
type nodeRequest struct {
	Action  string
	ID      string // of the archive and the node that runs the command
	Node    string
	Release blueprint.Release
	Applied applied
	Cluster []byte // a backup.Archive
	Files   []byte // its supplement; may be nil
}

// The actions of a nodeRequest.
const (
	checkAction   = "check"
	installAction = "install"
	startAction   = "start"
	finishAction  = "finish"
)

// nodeRestore performs a nodeRequest.
type nodeRestore struct {
	*Deployer
	nodeRequest
	cloud   *blueprint.Cloud
	archive *backup.Archive
	layout  backup.Layout
}

// RestoreNode performs the request that Restore sends to each controller.
func (dep *Deployer) RestoreNode(ctx context.Context, request io.Reader) error {
	n := &nodeRestore{Deployer: dep}
	if err := n.decode(request); err != nil {
		return failure.Newf(failure.Invalid, "read the request: %w", err)
	}
	if n.Action == finishAction {
		return dep.openRestoreLog().clear()
	}
	log, err := dep.openRestoreLog().add(nil)
	if err != nil {
		return err
	}
	if len(log) == 0 {
		err = cmp.Or(n.checkBlank(), n.checkMachine(ctx))
	} else if !slices.Contains(log, n.ID) {
		err = failure.Newf(failure.Unsafe, "%s has an unfinished restore of another archive, or from another node",
			n.Node).
			WithRemedy("repeat that command where you began it, or reinstall the controllers")
	}
	switch {
	case err != nil || n.Action == checkAction:
		return err
	case n.Action == installAction:
		return n.install(ctx)
	case n.Action == startAction:
		return n.start(ctx)
	}
	return failure.Newf(failure.Usage, "unknown action %q", n.Action).
		WithRemedy("install the same release of Mainstay on all controllers")
}

func (n *nodeRestore) decode(request io.Reader) (err error) {
	if err := json.NewDecoder(request).Decode(&n.nodeRequest); err != nil {
		return err
	}
	if n.cloud, err = n.Applied.parse(); err != nil {
		return err
	}
	if n.archive, err = backup.Decode(bytes.NewReader(n.Cluster)); err != nil {
		return err
	}
	n.cloud.Release, n.layout = n.Release, n.findLayout(node.DefaultConfig)
	if n.archive.Config == filepath.Base(node.CorosyncConfig) {
		n.layout.Config = node.CorosyncConfig
	}
	if n.Files != nil {
		n.archive, err = n.archive.WithSupplement(n.Files)
	}
	return err
}

// checkBlank has no override: the data of a surviving controller is newer than any backup.
func (n *nodeRestore) checkBlank() error {
	const dataDir = "/var/lib/mysql/"
	paths := []string{node.DefaultConfig, n.statePath(engine.CIBFile), dataDir + "grastate.dat"}
	for _, name := range n.cloud.ListState(blueprint.SQLDatabase) {
		paths = append(paths, dataDir+name)
	}
	found := slices.DeleteFunc(paths, func(path string) bool {
		_, err := os.Lstat(path)
		return errors.Is(err, fs.ErrNotExist)
	})
	for _, kind := range n.cloud.ListState(blueprint.OVNDatabase) {
		if cloudarchive.MayBeClustered(kind) {
			found = append(found, cloudarchive.OVNFile(kind))
		}
	}
	if len(found) == 0 {
		return nil
	}
	return failure.Newf(failure.Exists, "%s is not blank: it has %s", n.Node, strings.Join(found, ", ")).
		WithRemedy("if a controller has survived, replace the others instead; otherwise reinstall this one")
}

func (n *nodeRestore) checkMachine(ctx context.Context) (err error) {
	s := &site{cloud: n.cloud}
	s.node, _ = n.cloud.Node(n.Node) // checkNetwork rejects an unknown one
	if _, s.absent, err = queryUnits(ctx, n.cloud.Units()); err != nil {
		return err
	}
	if err := cmp.Or(s.checkNetwork(), s.checkPackages()); err != nil {
		return err
	}
	s.cloud.Release = 0
	s.detectRelease()
	if installed := s.cloud.Release; installed != n.Release {
		return failure.Newf(failure.Unsafe, "%s has OpenStack %s, but the backup is of %s", n.Node, installed,
			n.Release).
			WithRemedy("install the release of the backup")
	}
	return nil
}

// install writes the node's files. It never does so again once the daemon may have run.
func (n *nodeRestore) install(ctx context.Context) error {
	const installed = "node-installed"
	if log, err := n.openRestoreLog().add(nil); err != nil || slices.Contains(log, installed) {
		return err
	}
	unlock, err := process.LockNode(n.layout.State, node.DefaultSocket)
	if err != nil {
		return err
	}
	defer unlock()
	if _, err := n.openRestoreLog().add([]string{n.ID}); err != nil {
		return err
	}
	// The packages have started their services, which could not be stopped with the restored settings.
	enabled, _, err := queryUnits(ctx, n.cloud.Units())
	if err == nil {
		err = n.releaseUnits(ctx, enabled, true)
	}
	if err == nil {
		err = n.writeFiles()
	}
	if err == nil {
		_, err = n.openRestoreLog().add([]string{installed})
	}
	return err
}

func (n *nodeRestore) writeFiles() error {
	root, err := n.archive.CIB()
	if err != nil {
		return err
	}
	decisions := backup.Decisions{}
	for _, r := range backup.ListReplicated(root) { // prepareCIB has added the necessary holds
		decisions[r.ID] = backup.Decision{Unchanged: true}
	}
	files, err := backup.Prepare(n.archive, n.layout, decisions)
	if err == nil {
		_, err = files.Apply(n.Now())
	}
	return err
}

func (n *nodeRestore) start(ctx context.Context) error {
	if _, err := n.Client().Node(ctx); err == nil {
		return nil
	}
	text, _, err := provision.ReadConfig(n.layout.Config)
	if err != nil {
		return err
	}
	config, _ := conf.Parse(text, n.layout.Config) // validated with the archive
	o := &provision.Options{Name: n.Node, Engine: config.Engine, File: n.layout.Config, State: n.layout.State}
	if err := o.Complete(); err != nil {
		return err
	}
	return provision.New(n.Env).StartNode(ctx, o)
}

// restoreInputs writes the operator's files that this node lacks, for the next apply.
func (a applied) restoreInputs() error {
	for path, text := range a.Inputs {
		if !filepath.IsAbs(path) || strings.HasPrefix(path, "/dev/") || hostfs.Exists(path) {
			continue
		}
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := hostfs.Save(path, []byte(text), 0o600); err != nil {
			return err
		}
	}
	return nil
}
