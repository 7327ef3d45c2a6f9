package fencing

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"mainstay/control"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/engine/internal/message"
	"mainstay/fence"
	"mainstay/replica"
)

// WithdrawOwn cancels this node's requests after a change of quorum.
func (m *Machine) WithdrawOwn(f cluster.Facts) effect.List {
	why := "quorum was lost"
	if m.sentWithoutQuorum = false; f.CIBHasQuorum() && f.Votes.Quorate {
		why = "quorum was regained"
	}
	return effect.List{multicastWithdrawal(fence.Withdraw{Origin: f.Self, Reason: why, Wall: f.Unix()})}
}

// WithdrawOutdated cancels this node's requests if a newly synced membership lacks quorum, or if they
// were made without it. It must precede the first plan, which may request the fencing again.
func (m *Machine) WithdrawOutdated(f cluster.Facts) effect.List {
	if !f.CIBHasQuorum() && !f.Votes.Pending || m.sentWithoutQuorum {
		return m.WithdrawOwn(f)
	}
	return nil
}

// WithdrawForRebooted cancels the requests whose target has booted since, and so runs nothing of what
// it ran before. Every member that knows of a request does this, because the DC may be that target.
func (m *Machine) WithdrawForRebooted(f cluster.Facts, x replica.InSync) (out effect.List) {
	for _, id := range x.View.Members {
		head := x.Heads[id]
		for _, e := range m.cfg.Fencer.History() {
			// A node that has booted may form a membership of its own before it meets the others.
			requestedIn := m.requests[e.ID].ring
			booted := !head.SameBoot && (head.Fresh || requestedIn != 0 && head.Joined > requestedIn)
			if booted && e.State == "pending" && e.Target == f.NameOf(id) && !m.cfg.Fencer.Rejoined(e.ID) {
				out.Add(multicastWithdrawal(fence.Withdraw{ID: e.ID, Met: e.Action != "on", Reason: "the node has rebooted since the request", Wall: f.Unix()}))
			}
		}
	}
	return out
}

func multicastWithdrawal(w fence.Withdraw) effect.Effect {
	return effect.Multicast{Message: message.Message{Withdraw: &w}}
}

// Withdrawn answers the clients whose requests a delivered withdrawal has ended. It also ends the DC's
// wait for such a request, which has no outcome.
func (m *Machine) Withdrawn(f cluster.Facts, w fence.Withdraw) (out effect.List) {
	for _, x := range slices.Clone(m.awaited) {
		if !m.isUnderWay(f, x) {
			m.stopAwaiting(x.Target)
			out.Add(effect.Control{In: control.Fenced{Target: x.Target, Action: x.Action, Reason: w.Reason}})
		}
	}
	for _, id := range slices.Sorted(maps.Keys(m.requests)) {
		client := m.requests[id].client
		if client == 0 || id != w.ID && (w.ID != "" || w.Origin != f.Self) {
			continue
		}
		m.update(id, func(r *request) { r.client = 0 })
		result := m.describe(f, id)
		result.Done, result.OK, result.Output, result.Ended = true, w.Met, w.Reason, time.Unix(w.Wall, 0)
		reply := effect.Reply{ID: client, Body: result}
		if !w.Met {
			reply.Err = fmt.Errorf("fencing was cancelled: %s", w.Reason)
		}
		out.Add(reply)
	}
	return out
}
