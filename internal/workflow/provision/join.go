package provision

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"syscall"

	"mainstay/conf"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/api/failure"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/host/hostnet"
)

// Join redeems an invitation, writes the files that the cluster sends, and starts the daemon.
func (in *Installer) Join(ctx context.Context, token setup.Token, o *Options) error {
	if !o.Force && hostfs.Exists(o.ConfigFile()) {
		return failure.Newf(failure.Exists, "this host already has a cluster configuration: %s", o.ConfigFile()).
			WithRemedy("use --force to overwrite it")
	}
	if len(o.Addrs) == 0 {
		var err error
		if o.Addrs, err = addressesFor(token); err != nil {
			return err
		}
	}
	if err := cmp.Or(checkCipher(o), in.checkBeforeJoin(ctx, token, o)); err != nil {
		return err
	}
	j, err := setup.Join(ctx, token, o.Name, o.Addrs)
	if err != nil {
		return explainJoinFailure(err, token.Node)
	}
	c, _ := conf.Parse([]byte(j.Config), o.ConfigFile())
	o.Engine = c.Engine
	if err := in.WriteFiles(o, j.Config, j.Key); err != nil {
		return err
	}
	in.Infof("node %s was added to the cluster; wrote %s", o.Name, o.ConfigFile())
	in.warnAboutLinks(in.CheckLinks(ctx, c, o.Name))
	if c.Quorum.TwoNode {
		in.Infof("in a two-node cluster, a node continues alone after it has fenced its peer; configure fencing, or add a quorum device (see \"mainstay witness --help\")")
	}
	if err := in.StartNode(ctx, o); err != nil || o.StartMode == StartHere || o.StartMode == StartNothing {
		return err
	}
	if err := in.awaitPeer(ctx); err != nil {
		return err
	}
	return in.AwaitNode(ctx, in.Client())
}

// explainJoinFailure names the usual cause of a refused connection: the port is open only while an
// invitation is valid.
func explainJoinFailure(err error, inviter string) error {
	dial, ok := errors.AsType[*hostnet.ConnectError](err)
	if !ok || !errors.Is(err, syscall.ECONNREFUSED) {
		return fmt.Errorf("cannot join: %w", err)
	}
	message, remedy := dial.Advice()
	return failure.Newf(failure.KindOf(err), "cannot join: %s", message).
		WithRemedy("if the token has been used or has expired, run \"mainstay invite\" on %s; otherwise %s", inviter, remedy)
}
