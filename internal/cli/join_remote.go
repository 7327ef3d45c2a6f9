package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/google/renameio/v2"

	"mainstay/internal/adapter/setup"
	"mainstay/internal/face"
	"mainstay/internal/node"
)

// joinRemote makes this machine a remote node of the cluster.
func (a *app) joinRemote(ctx context.Context, token setup.Token, o *setupOptions) error {
	key := o.keyFile()
	switch {
	case exists(o.configFile()):
		return face.Failf(face.Exists, "this machine is a member of a cluster: it has %s\n  remedy: remove it there (\"mainstay node remove\" on another member), then remove that file", o.configFile())
	case !o.force && exists(key):
		return face.Failf(face.Exists, "this machine has the key of a cluster already: %s\n  remedy: --force overwrites it", key)
	case len(o.addrs) > 1:
		return face.Failf(face.Usage, "a remote node is reached at one address, and --addr has %d", len(o.addrs))
	}
	j, err := setup.JoinRemote(ctx, token, o.name, strings.Join(o.addrs, ""), a.peerSetting("PCMK_remote_port"))
	if err != nil {
		return fmt.Errorf("cannot join: %w", err)
	}
	if err := os.MkdirAll(filepath.Dir(key), 0o755); err != nil {
		return &face.Failure{Code: face.CantCreate, Err: err}
	}
	if err := renameio.WriteFile(key, j.Key, 0o400); err != nil {
		return &face.Failure{Code: face.CantCreate, Err: err}
	}
	if err := os.Remove(key + ".old"); err != nil && !errors.Is(err, fs.ErrNotExist) { // of another cluster
		return &face.Failure{Code: face.CantCreate, Err: err}
	}
	a.Printf("remote node %s is let in; the cluster's key is %s\n", o.name, key)
	if err := a.startRemote(ctx, o); err != nil || o.start == startHere || o.start == startNothing {
		return err
	}
	if err := a.awaitMember(ctx, o); err != nil {
		return err
	}
	a.Printf("a member is connected; give the cluster a fence device for %s, or its services wait when it is lost\n", o.name)
	return nil
}

// startRemote starts the executor; startHere returns when it ends.
func (a *app) startRemote(ctx context.Context, o *setupOptions) error {
	args := []string{"remote"}
	if o.etc != "" {
		args = append(args, "--key", o.keyFile())
	}
	if o.state != node.DefaultStateDir {
		args = append(args, "--state", o.state, "--run-dir", filepath.Join(o.state, "run"))
	}
	if a.Socket != "" {
		args = append(args, "--socket", a.Socket)
	}
	switch o.start {
	case startHere:
		root := a.root()
		root.SetArgs(args)
		return root.ExecuteContext(ctx)
	case startSystemd:
		if len(args) > 1 {
			return face.Failf(face.Usage, "the systemd unit uses the default directories only\n  remedy: leave --etc, --state and --socket out, or use --foreground or --no-start")
		}
		return a.enable(ctx, remoteUnit, "restart")
	case startDetach:
		return a.startDetached(append(args, "--log", remoteLog))
	}
	a.Printf("members try to connect for a while; start the node at once: %s %s\n", Name, strings.Join(args, " "))
	return nil
}

// remoteLog is where an executor without systemd writes.
const remoteLog = "/var/log/mainstay/remote.log"

// awaitMember waits until a member is connected: then it answers here.
func (a *app) awaitMember(ctx context.Context, o *setupOptions) error {
	ctx, cancel := context.WithTimeout(ctx, startWait)
	defer cancel()
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		if _, err := a.Client().Node(ctx); err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return face.Failf(face.Timeout, "%s is ready, but no member has connected to it within %s\n  remedy: on a member, \"mainstay explain %s\" says why", o.name, startWait, o.name)
		case err := <-a.ended:
			return face.Failf(face.Error, "\"mainstay remote\" ended at once: %v\n  remedy: its log says why: %s", err, remoteLog)
		case <-tick.C:
		}
	}
}
