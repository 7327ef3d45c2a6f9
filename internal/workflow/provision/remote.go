package provision

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"mainstay/internal/adapter/remote"
	"mainstay/internal/adapter/settings"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/api/failure"
	"mainstay/internal/host"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/host/systemd"
	"mainstay/internal/node"
	"mainstay/internal/text/bounded"
	"mainstay/reach"
	"mainstay/sbd"
)

// PacemakerSetting returns a setting of pacemaker_remoted, from the environment or from its
// unit's environment file.
func PacemakerSetting(getenv func(string) string, name string) string {
	v := getenv(name)
	for _, file := range settings.Environment().Places() {
		if text, err := bounded.ReadFile(file); v == "" && err == nil {
			v = sbd.ParseFile(string(text))[name]
		}
	}
	return v
}

// JoinRemote makes this machine a remote node of the cluster.
func (in *Installer) JoinRemote(ctx context.Context, token setup.Token, o *Options) error {
	key := o.KeyFile()
	switch {
	case hostfs.Exists(o.ConfigFile()):
		return failure.Newf(failure.Exists, "this host is already a cluster node: %s exists", o.ConfigFile()).
			WithRemedy("run \"mainstay node remove\" on another cluster node, then delete that file")
	case !o.Force && hostfs.Exists(key):
		return failure.Newf(failure.Exists, "this host already has an authentication key: %s", key).
			WithRemedy("use --force to overwrite it")
	case len(o.Addrs) > 1:
		return failure.Newf(failure.Usage, "a remote node must have exactly one address, but --addr lists %d", len(o.Addrs))
	}
	if len(o.Addrs) == 0 {
		o.Addrs = stableSource(token)
	}
	j, err := setup.JoinRemote(ctx, token, o.Name, strings.Join(o.Addrs, ""), PacemakerSetting(in.Getenv, "PCMK_remote_port"))
	if err != nil {
		return fmt.Errorf("cannot join: %w", err)
	}
	if err := os.MkdirAll(filepath.Dir(key), 0o755); err != nil {
		return failure.Wrap(failure.CannotWrite, err)
	}
	if err := hostfs.WriteFile(key, j.Key, 0o400); err != nil {
		return failure.Wrap(failure.CannotWrite, err)
	}
	if err := os.Remove(key + ".old"); err != nil && !errors.Is(err, fs.ErrNotExist) { // of another cluster
		return failure.Wrap(failure.CannotWrite, err)
	}
	in.Infof("remote node %s was added to the cluster; wrote the authentication key to %s", o.Name, key)
	if err := in.startRemote(ctx, o); err != nil || o.StartMode == StartHere || o.StartMode == StartNothing {
		return err
	}
	if err := in.awaitConnection(ctx, o); err != nil {
		return err
	}
	in.Infof("a cluster node has connected; configure a fence device for %s, or its resources cannot be recovered when it fails", o.Name)
	return nil
}

// startRemote starts the executor. With StartHere it returns when the executor exits.
func (in *Installer) startRemote(ctx context.Context, o *Options) error {
	args := []string{"remote"}
	if o.Etc != "" {
		args = append(args, "--key", o.KeyFile())
	}
	if o.State != node.DefaultStateDir {
		args = append(args, "--state", o.State, "--run-dir", filepath.Join(o.State, "run"))
	}
	if in.Socket != "" {
		args = append(args, "--socket", in.Socket)
	}
	switch o.StartMode {
	case StartHere:
		return in.Foreground(ctx, args)
	case StartSystemd:
		if len(args) > 1 {
			return failure.Newf(failure.Usage, "the systemd unit supports only the default directories").
				WithRemedy("omit --etc, --state and --socket, or use --foreground or --no-start")
		}
		return in.enableUnit(ctx, systemd.RemoteUnit, "restart")
	case StartDetached:
		return in.startDetached(append(args, "--log", remoteLog))
	}
	in.Infof("the cluster tries to connect only for a limited time; start the remote node now with: %s %s", host.Program, strings.Join(args, " "))
	return nil
}

// remoteLog is where an executor without systemd writes.
const remoteLog = "/var/log/mainstay/remote.log"

// remotePort is the port on which this host's executor listens.
func (in *Installer) remotePort() reach.Port {
	number, _ := strconv.Atoi(PacemakerSetting(in.Getenv, "PCMK_remote_port")) // 0 if it is not set
	return reach.Port{Protocol: "tcp", Number: cmp.Or(number, remote.Port)}
}

// awaitConnection waits until a member is connected: then it answers here.
func (in *Installer) awaitConnection(ctx context.Context, o *Options) error {
	ctx, cancel := context.WithTimeout(ctx, startWait)
	defer cancel()
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		if _, err := in.Client().Node(ctx); err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return failure.Newf(failure.TimedOut, "%s is running, but no cluster node connected to it within %s", o.Name, startWait).
				WithRemedy("%s; for other causes, run \"mainstay explain %s\" on a cluster node", reach.Allow(o.Name, in.remotePort()), o.Name)
		case err := <-in.ended:
			return failure.Newf(failure.Failed, "\"mainstay remote\" exited during start-up: %v", err).
				WithRemedy("check its log, %s", remoteLog)
		case <-tick.C:
		}
	}
}
