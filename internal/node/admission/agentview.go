package admission

import (
	"context"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/api/apiserver"
	"mainstay/internal/node/bus"
	"mainstay/internal/node/platform"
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

// AwaitAgentView holds an agent's request during the brief states in which the response would
// mislead. started is when the daemon started.
func AwaitAgentView(ctx context.Context, b *bus.Bus, started time.Time, r ops.Request) (apiserver.AgentView, error) {
	for began := b.Now(); ; {
		if s, now := b.State(), b.Now(); !holdsAgent(s, r, now.Sub(started), now.Sub(began)) {
			return viewForAgents(s), nil
		}
		if !platform.Sleep(ctx, b, agentHoldPoll, nil) {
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
