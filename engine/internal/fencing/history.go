package fencing

import (
	"encoding/json"
	"slices"
	"time"

	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/engine/internal/message"
	"mainstay/fence"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/replica"
)

// HistoryFile holds the completed part of the fencing history. It is a record for operators only:
// whether a node is off follows from a fence.Outcome, which a restored event never produces.
const HistoryFile = "fencing.json"

// maxSharedByMember is how many events a member other than the DC sends after a join.
const maxSharedByMember = 100

// history keeps the fencer's history across restarts, and the same on all members.
type history struct {
	examined []fence.Event  // the fencer replaces its list when that changes
	stored   fence.Remember // as last written
	joined   bool           // a node has joined since the history was last shared
}

// Completed returns the part of a history that is stored and restored.
func Completed(events []fence.Event, cleared []fence.Forget) fence.Remember {
	return fence.Remember{Events: slices.DeleteFunc(slices.Clone(events), func(e fence.Event) bool { return e.State == "pending" }), Cleared: cleared}
}

// StoreHistory writes the history if its completed part has changed.
func (m *Machine) StoreHistory() effect.List {
	h, events, cleared := &m.history, m.cfg.Fencer.History(), m.cfg.Fencer.Cleared()
	sameList := len(events) == len(h.examined) && (len(events) == 0 || &events[0] == &h.examined[0])
	sameCleared := slices.Equal(cleared, h.stored.Cleared)
	if m.cfg.Volatile || sameList && sameCleared {
		return nil
	}
	h.examined = events
	next := Completed(events, cleared)
	if sameCleared && slices.Equal(next.Events, h.stored.Events) {
		return nil
	}
	h.stored = next
	text, err := json.Marshal(next)
	if err != nil {
		panic("fencing: cannot encode the history: " + err.Error())
	}
	return effect.List{effect.Write{Name: HistoryFile, Data: text, Derived: true}}
}

// ShareHistory merges the members' histories after a join. Every member takes part, because the DC
// may be the node that lacks them. Only a daemon that has just started is sent pending requests.
func (m *Machine) ShareHistory(f cluster.Facts, x replica.InSync) effect.List {
	fresh := slices.ContainsFunc(x.View.Members, func(id member.NodeID) bool { return x.Heads[id].Fresh })
	if !fresh && !m.history.joined || len(x.View.Members) == 1 {
		return nil
	}
	m.history.joined = false
	past := Completed(m.cfg.Fencer.History(), m.cfg.Fencer.Cleared())
	if x.Coordinator != f.Self {
		past.Events = past.Events[max(0, len(past.Events)-maxSharedByMember):]
	} else if fresh {
		past.Events = m.cfg.Fencer.History()
	}
	if len(past.Events)+len(past.Cleared) == 0 {
		return nil
	}
	return effect.List{effect.Multicast{Message: message.Message{Remember: &past}}}
}

// describe returns a request's entry in the history.
func (m *Machine) describe(f cluster.Facts, id string) ops.Fencing {
	for _, e := range m.cfg.Fencer.History() {
		if e.ID == id {
			return Describe(e, f.NameOf)
		}
	}
	return ops.Fencing{ID: id}
}

// Describe converts an entry of the history to its form in the API.
func Describe(e fence.Event, nameOf func(member.NodeID) string) ops.Fencing {
	name := func(id member.NodeID) string {
		if id == 0 {
			return ""
		}
		return nameOf(id)
	}
	return ops.Fencing{ID: e.ID, Node: e.Target, Action: e.Action, Origin: name(e.Origin), Client: e.Client,
		Device: e.Device, Agent: name(e.By), Started: unixOrZero(e.Asked), Ended: unixOrZero(e.Completed),
		Done: e.State != "pending", OK: e.State == "success", Output: e.Reason}
}

func unixOrZero(seconds int64) time.Time {
	if seconds == 0 {
		return time.Time{}
	}
	return time.Unix(seconds, 0)
}
