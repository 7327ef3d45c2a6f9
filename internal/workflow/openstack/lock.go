package openstack

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"golang.org/x/sys/unix"

	"mainstay/internal/api/client"
	"mainstay/internal/api/failure"
	"mainstay/ops"
	"mainstay/status"
)

const (
	// lockFile is in the state directory.
	lockFile = "openstack.lock"
	// probeLockTask reports one change if a command holds the node's lock.
	probeLockTask ops.DeployTask = "probe-lock"
)

// cloudLock keeps two commands from changing a cloud at the same time.
//
// A command locks a file on its own node, and then asks the other controllers for theirs. Of two
// commands, the later one therefore sees the earlier. The kernel releases the lock of a command that dies.
type cloudLock struct {
	path string
	ask  func(context.Context, ops.DeployCloud) (ops.Deployed, error)
}

func (dep *Deployer) openLock() cloudLock {
	return cloudLock{dep.statePath(lockFile), func(ctx context.Context, q ops.DeployCloud) (ops.Deployed, error) {
		return client.Do[ops.Deployed](ctx, dep.Client(), q)
	}}
}

// lockCloud excludes other commands until the file is closed. The caller must read the cluster
// afterwards, because another command may have finished just before.
func (dep *Deployer) lockCloud(ctx context.Context) (lock *os.File, err error) {
	if err := dep.checkNotRestoring(); err != nil {
		return nil, err
	}
	peers, err := dep.listPeers(ctx)
	if err != nil {
		return nil, err
	}
	return dep.openLock().acquire(ctx, peers)
}

// confirmSoleCommand must precede a step that would destroy another command's work. The lock is not
// enough for that, because another command can start while this node's daemon restarts.
func (dep *Deployer) confirmSoleCommand(ctx context.Context) error {
	peers, err := dep.listPeers(ctx)
	if err != nil {
		return err
	}
	return dep.openLock().confirm(ctx, peers)
}

// listPeers includes offline nodes, because a command outlives its node's daemon.
func (dep *Deployer) listPeers(ctx context.Context) (peers []string, err error) {
	state, err := dep.Client().Node(ctx)
	if err != nil {
		return nil, err
	}
	cluster, err := dep.readStatus(ctx)
	if err != nil {
		return nil, err
	}
	for _, n := range cluster.Nodes {
		if n.Kind == status.Member && n.Name != state.Self {
			peers = append(peers, n.Name)
		}
	}
	return peers, nil
}

// acquire tolerates peers that cannot be asked, so that a degraded cloud can still be changed.
func (l cloudLock) acquire(ctx context.Context, peers []string) (f *os.File, err error) {
	if f, err = os.OpenFile(l.path, os.O_CREATE|os.O_RDWR, 0o600); err != nil {
		return nil, failure.Wrap(failure.CannotWrite, err).WithRemedy("run the command as root")
	}
	switch err = unix.FcntlFlock(f.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_WRLCK}); {
	case errors.Is(err, unix.EAGAIN):
		err = refuseSecondCommand("this node")
	case err != nil:
		err = fmt.Errorf("lock %s: %w", l.path, err)
	default:
		_, err = l.probePeers(ctx, peers)
	}
	if err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}

// confirm fails unless every peer reports that it runs no command.
func (l cloudLock) confirm(ctx context.Context, peers []string) error {
	unknown, err := l.probePeers(ctx, peers)
	if err == nil && len(unknown) > 0 {
		return fmt.Errorf("it is unknown whether setup also runs on %s", strings.Join(unknown, ", "))
	}
	return err
}

// probePeers returns the peers that cannot be asked: those that are offline or run a release without
// the lock, and all of them if the cluster is not encrypted and so carries no tasks.
func (l cloudLock) probePeers(ctx context.Context, peers []string) (unknown []string, err error) {
	for _, peer := range peers {
		result, err := l.ask(ctx, ops.DeployCloud{Node: peer, Task: probeLockTask})
		var problem *ops.Problem
		switch {
		case failure.KindOf(err) == failure.NotFound, result.Error != "",
			errors.As(err, &problem) && problem.Kind == ops.Failed:
			unknown = append(unknown, peer)
		case err != nil:
			return nil, failure.From(err).WithOutcome("nothing was changed")
		case result.Changes > 0:
			return nil, refuseSecondCommand(peer)
		}
	}
	return unknown, nil
}

// probe performs probeLockTask.
func (l cloudLock) probe() (result ops.Deployed, err error) {
	f, err := os.Open(l.path)
	if errors.Is(err, fs.ErrNotExist) {
		return result, nil
	} else if err != nil {
		return result, err
	}
	defer f.Close()
	holder := unix.Flock_t{Type: unix.F_RDLCK}
	if err := unix.FcntlFlock(f.Fd(), unix.F_OFD_GETLK, &holder); err != nil {
		return result, fmt.Errorf("test the lock of %s: %w", l.path, err)
	}
	if holder.Type != unix.F_UNLCK {
		result.Changes = 1
	}
	return result, nil
}

func refuseSecondCommand(node string) error {
	return failure.Newf(failure.Unsafe,
		"\"mainstay openstack setup\" or \"apply --all\" is already running on %s; nothing was changed", node).
		WithRemedy("run this command again when that one has ended")
}
