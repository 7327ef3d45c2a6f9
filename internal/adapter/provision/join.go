package provision

import (
	"context"
	"fmt"

	"mainstay/conf"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/face"
	"mainstay/internal/host/hostfs"
)

// Join redeems an invitation, writes the files that the cluster sends, and starts the daemon.
func (in *Installer) Join(ctx context.Context, token setup.Token, o *Options) error {
	if !o.Force && hostfs.Exists(o.ConfigFile()) {
		return face.Failf(face.Exists, "this machine has a cluster configuration already: %s\n  remedy: --force overwrites it", o.ConfigFile())
	}
	if len(o.Addrs) == 0 {
		found, err := setup.OwnAddrs(token.Addrs)
		if err != nil {
			return err
		}
		if len(found) < len(token.Addrs) && len(token.Addrs) > 1 {
			return face.Failf(face.NoHost, "this machine has no address in the network of the cluster's link %d (there the inviting node is %s)\n"+
				"  remedy: give --addr with one address for each of the %d links, separated by commas", len(found), token.Addrs[len(found)], len(token.Addrs))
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
	in.Printf("node %s is let in; its configuration is %s\n", o.Name, o.ConfigFile())
	if c.Quorum.TwoNode {
		in.Printf("of two nodes either goes on alone when it has fenced the other: configure fencing, or add a witness (\"mainstay witness --help\")\n")
	}
	if err := in.StartNode(ctx, o); err != nil || o.StartMode == StartHere || o.StartMode == StartNothing {
		return err
	}
	return in.AwaitNode(ctx, in.Client())
}
