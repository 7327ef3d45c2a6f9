package provision

import (
	"context"
	"fmt"

	"mainstay/conf"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/api/failure"
	"mainstay/internal/host/hostfs"
)

// Join redeems an invitation, writes the files that the cluster sends, and starts the daemon.
func (in *Installer) Join(ctx context.Context, token setup.Token, o *Options) error {
	if !o.Force && hostfs.Exists(o.ConfigFile()) {
		return failure.Newf(failure.Exists, "this host already has a cluster configuration: %s", o.ConfigFile()).
			WithRemedy("use --force to overwrite it")
	}
	if len(o.Addrs) == 0 {
		found, err := setup.OwnAddrs(token.Addrs)
		if err != nil {
			return err
		}
		if len(found) < len(token.Addrs) && len(token.Addrs) > 1 {
			return failure.Newf(failure.NoHost, "this host has no address in the network of link %d (the inviting node uses %s)", len(found), token.Addrs[len(found)]).
				WithRemedy("specify --addr with one address for each of the %d links, separated by commas", len(token.Addrs))
		}
		if len(found) == len(token.Addrs) {
			o.Addrs = found
		}
	}
	j, err := setup.Join(ctx, token, o.Name, o.Addrs)
	if err != nil {
		return fmt.Errorf("cannot join: %w", err)
	}
	c, _ := conf.Parse([]byte(j.Config), o.ConfigFile())
	o.Engine = c.Engine
	if err := in.WriteFiles(o, j.Config, j.Key); err != nil {
		return err
	}
	in.Infof("node %s was added to the cluster; wrote %s", o.Name, o.ConfigFile())
	if c.Quorum.TwoNode {
		in.Infof("in a two-node cluster, a node continues alone after it has fenced its peer; configure fencing, or add a quorum device (see \"mainstay witness --help\")")
	}
	if err := in.StartNode(ctx, o); err != nil || o.StartMode == StartHere || o.StartMode == StartNothing {
		return err
	}
	return in.AwaitNode(ctx, in.Client())
}
