package plan

import (
	"context"
	"time"

	"mainstay/cib"
	"mainstay/internal/api/client"
	"mainstay/internal/face/session"
	"mainstay/internal/pure/forecast"
	"mainstay/internal/workflow"
	"mainstay/internal/workflow/resources"
	"mainstay/ops"
	"mainstay/sched"
)

// pause is the wait of a command that stops resources before it deletes them.
type pause struct {
	request   int // the index of the deletion
	resources []string
	plans     []*sched.Result // that stop them
}

// stopBeforeDeletion lets the copy carry out the stops that an edit presupposes. It returns the result of
// the edit with the status after them.
func (c *replica) stopBeforeDeletion(after *cib.Elem) *cib.Elem {
	deleted := resources.ListDeleted(c.root, after)
	if len(deleted) == 0 || len(resources.ListActive(c.root, deleted, c.now)) == 0 {
		return after
	}
	outcome := forecast.Settle(sched.Input{CIB: c.root, Now: c.now})
	if len(resources.ListActive(outcome.CIB, deleted, c.now)) > 0 {
		return after
	}
	c.pause = pause{len(c.asked), deleted, outcome.Plans}
	return after.Put(outcome.CIB.Child("status"))
}

// await waits for the stops in the real cluster, and returns the version on which to base the deletion.
// Agents may write attributes while they stop; any other change makes the deletion stale.
func (p pause) await(ctx context.Context, node *client.Client, base cib.Version) (cib.Version, error) {
	first, err := node.CIB(ctx)
	if err != nil {
		return base, err
	}
	env := workflow.Env{Client: func() *client.Client { return node }, Store: liveStore{node}, Now: time.Now}
	last, err := resources.AwaitStop(ctx, env, p.resources, session.DefaultTimeout)
	if err != nil || !base.SameConfiguration(cib.VersionOf(first)) {
		return base, err
	}
	withoutAttributes := func(root *cib.Elem) *cib.Elem {
		return root.Child("configuration").Put(cib.New("nodes")).Put(cib.New("crm_config"))
	}
	if withoutAttributes(first).Equal(withoutAttributes(last)) {
		base = cib.VersionOf(last)
	}
	return base, nil
}

// liveStore is the CIB of the real cluster.
type liveStore struct{ *client.Client }

// Edit implements workflow.Store.
func (s liveStore) Edit(ctx context.Context, base *cib.Elem, edits []cib.Edit) error {
	if len(edits) == 0 {
		return nil
	}
	request := ops.Edit{Edits: edits}
	if base != nil {
		request.Base = new(cib.VersionOf(base))
	}
	_, err := s.Submit(ctx, request)
	return err
}

// Carry implements workflow.Store. It merges nothing, because a plan applies only what it has shown.
func (s liveStore) Carry(ctx context.Context, base *cib.Elem, edits []cib.Edit) error {
	return s.Edit(ctx, base, edits)
}
