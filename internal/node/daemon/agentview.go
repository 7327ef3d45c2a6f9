package daemon

import (
	"context"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/api/apiserver"
	"mainstay/ops"
	"mainstay/replica"
)

const (
	// agentHoldLimit is half of the default timeout of an operation.
	agentHoldLimit = 10 * time.Second
	agentHoldPoll  = 20 * time.Millisecond
	// rejoinHoldLimit applies to queries too, so it must leave a monitor most of a 10 s timeout.
	rejoinHoldLimit = 3 * time.Second
)

// agentViewer holds agents' requests during the brief states in which the response would mislead.
type agentViewer struct{ cluster *Cluster }

func (v agentViewer) await(ctx context.Context, request ops.Request) (apiserver.AgentView, error) {
	c, began := v.cluster, time.Now()
	// The loop responds to a write before it publishes the new state. After a round trip it has.
	_, _ = c.look(ctx)
	poll := time.NewTicker(agentHoldPoll)
	defer poll.Stop()
	for {
		if s := c.state.Load(); !holdsAgent(s, request, time.Since(c.static.started), time.Since(began)) {
			return viewForAgents(s), nil
		}
		select {
		case <-poll.C:
		case <-ctx.Done():
			return apiserver.AgentView{}, ctx.Err()
		}
	}
}

// holdsAgent reports whether a request must wait. Until a restarted daemon has found its peers, it
// would report no quorum and no resources, and lose a permanent attribute when it finds them. While
// the quorum device's vote is pending, it would refuse the constraint of DRBD's fence handler.
func holdsAgent(s *engine.State, request ops.Request, uptime, waited time.Duration) bool {
	if s.Rejoining && uptime < rejoinHoldLimit {
		return true
	}
	edit, isEdit := request.(ops.Edit)
	needsQuorum := isEdit && (!edit.Record || edit.About != "")
	return needsQuorum && s.Quorum.Pending && waited < agentHoldLimit
}

func viewForAgents(s *engine.State) apiserver.AgentView {
	view := apiserver.AgentView{CIB: s.Unproven.Hide(s.CIB), Hides: len(s.Unproven) > 0}
	for _, a := range s.Unconfirmed {
		root, err := replica.Applied(view.CIB, replica.Update{Attributes: []replica.Attribute{a}})
		if err != nil { // the node was removed
			continue
		}
		view.CIB = cib.WithVersion(root, cib.VersionOf(s.CIB)) // agents base patches on it
		shown := ops.Attribute{Node: a.Node, Name: a.Name, Value: a.Value, Deleted: a.Delete}
		view.Unconfirmed = append(view.Unconfirmed, shown)
	}
	return view
}
