package daemon

import (
	"context"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/api/apiserver"
	"mainstay/internal/node"
	"mainstay/internal/pure/evidence"
	"mainstay/ops"
	"mainstay/replica"
)

// editor validates a change of the CIB outside the event loop, and then submits it.
type editor struct {
	cluster *Cluster
	admit   func(*cib.Elem, ops.Edit, cib.Stamp) (apiserver.Admitted, error)
}

func (e editor) edit(ctx context.Context, user string, r ops.Edit) (ops.Edited, error) {
	c := e.cluster
	root := c.state.Load().CIB
	if err := replica.Fresh(root, r.Base); err != nil {
		return edited(root), refusal(err)
	}
	var a apiserver.Admitted
	var err error
	c.compute(func() {
		stamp := cib.Stamp{Origin: c.static.self, Client: r.Client, User: user, Wall: time.Now(), KeepStatus: true}
		if a, err = e.admit(root, r, stamp); err == nil {
			err = evidence.CheckEdit(root, a.After)
		}
	})
	if err != nil {
		return edited(root), err
	}
	if r.DryRun {
		return ops.Edited{Version: edited(a.After).Version, Warning: a.Warning}, nil
	}
	reply, err := c.ask(ctx, node.Call{User: user, Body: a.Request, Tried: engine.Tried{Before: root, After: a.After}})
	if err != nil {
		return edited(c.state.Load().CIB), refusal(err)
	}
	done := reply.Body.(ops.Edited)
	if done.Warning = a.Warning; a.Warning != "" { // crmsh and pcs hide what cibadmin prints
		c.config.Log.Warn(a.Warning, "client", r.Client, "user", user, "version", done.Version)
	}
	return done, nil
}

// admitOwn admits a change of the cluster's own records, which no request of the API can make.
func admitOwn(root *cib.Elem, r ops.Edit, stamp cib.Stamp) (apiserver.Admitted, error) {
	after, _, err := cib.Commit(root, r.Edits, stamp)
	if err == nil {
		err = apiserver.Refuse(root, after)
	}
	return apiserver.Admitted{Request: r, After: after}, err
}

func edited(root *cib.Elem) ops.Edited { return ops.Edited{Version: cib.VersionOf(root).String()} }
