package daemon

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"mainstay/engine"
	"mainstay/internal/node"
	"mainstay/ops"
)

// rekeyed takes over a new cluster key beside the present one, or forgets the one
// before the present. It runs in the loop; the key is used as soon as it is on the disk,
// so that a node that ends has what the others speak.
func (c *Cluster) rekeyed(key []byte) {
	have := *c.file.Load()
	path := keyPath(c.config, have.conf)
	if len(have.keys) == 0 || path == "" {
		c.config.Log.Error("cannot apply the cluster's new authentication key: this node does not use a key file")
		return
	}
	c.queue.Add(func() {
		var err error
		if len(key) == 0 {
			err = forgetOldKey(path)
		} else {
			err = storeKeys(path, withNewest(c.file.Load().keys, key))
		}
		if err != nil {
			// In memory the change is made: who is left out of it cannot be a member.
			c.config.Log.Error("cannot update the authentication key file; copy it from another node before this daemon restarts", "error", err)
		} else {
			c.shareKeys(len(key) > 0)
		}
		c.host.Inject(node.Result{Value: keyed{key}})
	})
}

// withNewest puts a key before the newest one. Repeating that changes nothing.
func withNewest(keys [][]byte, key []byte) [][]byte {
	if bytes.Equal(keys[0], key) {
		return keys
	}
	return [][]byte{key, keys[0]}
}

// keyed is a cluster key that is on the disk, or, if it is empty, the word that the old
// one is not; injected into the loop.
type keyed struct{ key []byte }

// keyed has the links use a key. It runs in the loop.
func (c *Cluster) keyed(loop *node.Loop, k keyed) {
	have := *c.file.Load()
	if len(k.key) == 0 {
		have.keys = have.keys[:1]
	} else {
		have.keys = withNewest(have.keys, k.key)
	}
	loop.SetKeys(have.keys)
	c.file.Store(&have)
	c.recordKeysInUse()
	loop.ReconfigureLinks()
	c.config.Log.Info("authentication keys updated", "event", "key", "old_ones", len(have.keys)-1)
}

func (c *Cluster) rekey(ctx context.Context) error {
	if err := c.mayRekey(); err != nil {
		return err
	}
	release, err := c.queries.ClaimRotation(ctx)
	if err != nil {
		return err
	}
	defer release()
	return keyRotation{c}.run(ctx)
}

// mayRekey refuses what would leave a node behind.
func (c *Cluster) mayRekey() error {
	f := c.file.Load()
	switch {
	case engine.OnCorosync(f.conf):
		return &ops.Problem{Kind: ops.Invalid, Msg: "Corosync manages the links and the authentication key of this cluster",
			Remedy: "generate a key with corosync-keygen, copy it to all nodes, and run \"corosync-cfgtool -R\""}
	case !f.conf.Totem.Encrypted:
		return &ops.Problem{Kind: ops.Invalid, Msg: "cluster traffic is not encrypted, so no authentication key is in use", Remedy: makeKey}
	case keyPath(c.config, f.conf) == "":
		return &ops.Problem{Kind: ops.Invalid, Msg: "the authentication key is set in the configuration file (totem.key)",
			Remedy: "change totem.key and run \"mainstay cluster reload\""}
	}
	for _, n := range f.conf.Nodes {
		if !c.state.Load().View.Has(n.ID) {
			return &ops.Problem{Kind: ops.Unavailable, Msg: fmt.Sprintf("node %s is offline and would not receive the new key", n.Name),
				Remedy: "start the node, or remove it from the cluster"}
		}
	}
	return nil
}

// awaitKey waits until all members have the key that this one has adopted, and for as long
// again as heartbeats take to tell everybody.
func (c *Cluster) awaitKey(ctx context.Context, key []byte) error {
	token := c.file.Load().conf.Totem.Token
	tick := time.NewTicker(token / 4)
	defer tick.Stop()
	for had := 0; had < 3; {
		select {
		case <-ctx.Done():
			return &ops.Problem{Kind: ops.TimedOut, Msg: "timed out waiting for all nodes to use the new key; the old key remains valid", Remedy: "repeat the command"}
		case <-tick.C:
		}
		if !bytes.Equal(c.file.Load().newest(), key) { // by a reload, or by a member with an older release
			return &ops.Problem{Kind: ops.Failed, Msg: "another command replaced the key during the rotation",
				Remedy: "repeat the command when the other one has finished"}
		}
		l, err := c.look(ctx)
		if err == nil && len(l.Lag) == 0 {
			had++
		} else {
			had = 0
		}
	}
	return nil
}
