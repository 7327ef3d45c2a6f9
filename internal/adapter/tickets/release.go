package tickets

import (
	"context"
	"fmt"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/internal/api/client"
	"mainstay/ops"
	"mainstay/ticket/outlook"
)

// releasePoll is how often Drained checks whether a ticket can be released.
const releasePoll = 200 * time.Millisecond

// Drained implements Place. It requires two consecutive checks without a blocker: an order that
// the DC sent just before the revocation may reach a member after that member's first reply.
func (c *Cluster) Drained(ctx context.Context, name string) error {
	r := release{client: c.Client, ticket: name, now: time.Now}
	previous := "not checked"
	for {
		blockers := strings.Join(r.findBlockers(ctx), "; ")
		if blockers == "" && previous == "" {
			return nil
		}
		if blockers != "" && blockers != previous && c.Log != nil {
			c.Log.Info("waiting to release the ticket", "event", "ticket", "ticket", name, "reason", blockers)
		}
		previous = blockers
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(releasePoll):
		}
	}
}

// release decides when a revoked ticket may go to another site.
type release struct {
	client *client.Client
	ticket string
	now    func() time.Time
	// lastOrder is a time by which the members of an older release had received every start that
	// was ordered before the revocation; zero if it is not known yet.
	lastOrder time.Time
}

// findBlockers lists the reasons why a dependent resource may be running, or may still start.
func (r *release) findBlockers(ctx context.Context) []string {
	ctx, cancel := context.WithTimeout(ctx, requestTime)
	defer cancel()
	root, blockers := r.checkCIB(ctx)
	if len(blockers) > 0 {
		return blockers
	}
	dependents := outlook.FindDependents(root, r.now(), r.ticket)
	if len(dependents) == 0 {
		return nil
	}
	members, err := client.Do[[]ops.Activations](ctx, r.client, ops.ListActivations{})
	if client.IsTooOld(err) {
		blockers, err = r.outwaitStartDelay(ctx, root)
	}
	if err != nil {
		return []string{"not all nodes have confirmed that they will start nothing: " + err.Error()}
	}
	for _, m := range members {
		if m.Unsettled {
			blockers = append(blockers, m.Node+" is waiting for the membership to settle")
		}
		for _, id := range dependents.Among(m.Starts, m.Promotes) {
			blockers = append(blockers, fmt.Sprintf("%s may still be started or promoted, according to %s", id, m.Node))
		}
	}
	if len(blockers) == 0 { // a start may have finished between the two requests
		_, blockers = r.checkCIB(ctx)
	}
	return blockers
}

func (r *release) checkCIB(ctx context.Context) (*cib.Elem, []string) {
	root, err := r.client.CIB(ctx)
	if err != nil {
		return nil, []string{"cannot read the CIB: " + err.Error()}
	}
	if resolve.TicketGranted(root.Path("status", "tickets").ChildID("ticket_state", r.ticket)) {
		r.lastOrder = time.Time{}
	}
	return root, outlook.ReleaseBlockers(root, r.now(), r.ticket)
}

// outwaitStartDelay replaces the members' replies during a rolling upgrade. Once its delay is
// over, a start is recorded in the CIB, or is queued behind an operation that is.
func (r *release) outwaitStartDelay(ctx context.Context, root *cib.Elem) ([]string, error) {
	state, err := r.client.Node(ctx)
	if err != nil {
		return nil, err
	}
	for _, p := range state.Peers {
		if p.Member {
			if _, err := r.client.Ping(ctx, p.Name); err != nil {
				return nil, fmt.Errorf("ping %s: %w", p.Name, err)
			}
		}
	}
	if r.lastOrder.IsZero() {
		r.lastOrder = r.now()
	}
	if delay := outlook.LongestStartDelay(root); r.now().Sub(r.lastOrder) < delay {
		return []string{fmt.Sprintf("a node of an older release may delay a start by up to %v", delay)}, nil
	}
	return nil, nil
}
