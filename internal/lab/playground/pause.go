package playground

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"mainstay/ops"
)

// demoPause is how long a rehearsal freezes a node, if the cluster tolerates that.
const demoPause = 2 * time.Second

// pause freezes the node that holds the address, and checks that the cluster leaves it alone.
func (h Rehearsal) pause(ctx context.Context) error {
	far := outsider{dir: h.Dir}
	before, err := far.look(ctx)
	if err != nil {
		return err
	}
	node, length := before.Node.Coordinator, min(demoPause, before.Node.StallTolerance/2)
	for _, r := range before.Cluster.Resources {
		if r.ID == h.Resource && len(r.Places) > 0 {
			node = r.Places[0].Node
		}
	}
	fmt.Fprintf(h.Out, "\npausing %s for %v; the stall tolerance is %v\n", node, length, before.Node.StallTolerance)
	began := time.Now()
	if err := Freeze(h.Dir, node); err != nil {
		return err
	}
	select {
	case <-ctx.Done():
	case <-time.After(length):
	}
	if err := errors.Join(Thaw(h.Dir, node), far.whole(ctx, returnLimit)); err != nil {
		return err
	}
	after, err := far.look(ctx)
	if err != nil {
		return err
	}
	if harm := StallHarm(before, after, began); harm != "" {
		return fmt.Errorf("pausing %s disrupted the cluster: %s", node, harm)
	}
	fmt.Fprintf(h.Out, "%s is still a member; nothing was fenced, stopped or moved\n", node)
	return nil
}

// StallHarm compares an idle cluster before and after a stall, and describes what the cluster did
// about it; "" if nothing.
func StallHarm(before, after *ops.Status, began time.Time) string {
	if was, is := before.Node.View.Ring, after.Node.View.Ring; was != is {
		return fmt.Sprintf("membership %s was replaced by %s", was, is)
	}
	if i := slices.IndexFunc(after.Node.History, func(t ops.Transition) bool { return t.Started.After(began) }); i >= 0 {
		return "transition " + after.Node.History[i].Key + " ran"
	}
	return ""
}
