// Package admission checks requests outside the event loop, before the engine receives them.
package admission

import (
	"context"
	"errors"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/api/apiserver"
	"mainstay/internal/node/bus"
	"mainstay/internal/pure/evidence"
	"mainstay/ops"
	"mainstay/replica"
)

// Editor validates a change of the CIB, and then submits it.
type Editor struct {
	Bus     *bus.Bus
	Node    string
	Compute func(work func()) // runs a pass over the CIB
	Submit  func(ctx context.Context, user string, r ops.Edit, tried engine.Tried) (engine.Reply, error)
}

// Edit makes a client's change.
func (e Editor) Edit(ctx context.Context, user string, r ops.Edit) (ops.Edited, error) {
	return e.edit(ctx, user, r, apiserver.Admit)
}

// EditRecords may change the cluster's own records, which no request of the API can.
func (e Editor) EditRecords(ctx context.Context, user string, r ops.Edit) (ops.Edited, error) {
	return e.edit(ctx, user, r, admitOwn)
}

type rule func(*cib.Elem, ops.Edit, cib.Stamp) (apiserver.Admitted, error)

func (e Editor) edit(ctx context.Context, user string, r ops.Edit, admit rule) (ops.Edited, error) {
	root := e.Bus.State().CIB
	if err := replica.Fresh(root, r.Base); err != nil {
		return edited(root), refusal(err)
	}
	var a apiserver.Admitted
	var err error
	e.Compute(func() {
		stamp := cib.Stamp{Origin: e.Node, Client: r.Client, User: user, Wall: e.Bus.Now(), KeepStatus: true}
		if a, err = admit(root, r, stamp); err == nil {
			err = evidence.CheckEdit(root, a.After)
		}
	})
	if err != nil {
		return edited(root), err
	}
	if r.DryRun {
		return ops.Edited{Version: edited(a.After).Version, Warning: a.Warning}, nil
	}
	reply, err := e.Submit(ctx, user, a.Request, engine.Tried{Before: root, After: a.After})
	if err != nil {
		return edited(e.Bus.State().CIB), refusal(err)
	}
	done := reply.Body.(ops.Edited)
	if done.Warning = a.Warning; a.Warning != "" { // crmsh and pcs hide what cibadmin prints
		e.Bus.Log.Warn(a.Warning, "client", r.Client, "user", user, "version", done.Version)
	}
	return done, nil
}

func admitOwn(root *cib.Elem, r ops.Edit, stamp cib.Stamp) (apiserver.Admitted, error) {
	after, _, err := cib.Commit(root, r.Edits, stamp)
	if err == nil {
		err = apiserver.Refuse(root, after)
	}
	return apiserver.Admitted{Request: r, After: after}, err
}

func edited(root *cib.Elem) ops.Edited { return ops.Edited{Version: cib.VersionOf(root).String()} }

// refusal tells askers what they can do about a change that the members refused.
func refusal(err error) error {
	var old *replica.StaleError
	if errors.As(err, &old) {
		return ops.StaleProblem(old.Base, old.Have)
	}
	var quorum *replica.NoQuorumError
	if errors.As(err, &quorum) {
		return &ops.Problem{Kind: ops.NoQuorum, Msg: err.Error(),
			Remedy: "make the change on a node that has quorum; if this is the only surviving partition, repeat the command with --force"}
	}
	return err
}
