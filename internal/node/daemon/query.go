package daemon

import (
	"cmp"
	"context"
	"time"

	"mainstay/engine"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/node"
	"mainstay/internal/node/query"
	"mainstay/member"
	"mainstay/ops"
)

// stateQuery asks the loop for its current state.
type stateQuery func(engine.State)

func (f stateQuery) run(loop *node.Loop) {
	state := loop.State()
	state.Activity = loop.Activities()
	f(state)
}

func (c *Cluster) newQueries() *query.Service {
	return query.New(query.Config{Bus: c.bus, Echo: c.secrets.AwaitReceipt,
		Lockspaces: hostfs.ReadLockspaces,
		Keys:       func() query.KeyState { return c.keys.service.Describe() },
		Inspect:    func(f func(engine.State)) { c.host.Inject(node.Result{Value: stateQuery(f)}) },
		Name: func(id member.NodeID) string {
			n, _ := c.file.Load().conf.Node(id)
			return cmp.Or(n.Name, id.String())
		}})
}

func (c *Cluster) ping(ctx context.Context, name string) (ops.Pong, error) {
	name = cmp.Or(name, c.static.self)
	for _, p := range c.peers() {
		if p.Name == name {
			pong, err := c.queries.Ping(ctx, p.ID)
			pong.Node = name
			return pong, err
		}
	}
	return ops.Pong{}, ops.Problemf(ops.NotFound, "%s is not a cluster node", name)
}

// lockspaceTimeout keeps a member that does not answer from holding up its own fencing.
const lockspaceTimeout = 5 * time.Second

func (c *Cluster) ensureFenced(ctx context.Context, user string, r ops.EnsureFenced) (any, error) {
	if _, err := ask(ctx, c.host, node.Call{User: user, Body: ops.ReadCIB{}}); err != nil {
		return nil, err
	}
	limited, cancel := context.WithTimeout(ctx, lockspaceTimeout)
	defer cancel()
	request := engine.EnsureFenced{EnsureFenced: r, HoldsNoLocks: c.queries.HoldsNoLocks(limited, r.NodeID)}
	reply, err := ask(ctx, c.host, node.Call{User: user, Body: request})
	return reply.Body, err
}
