package engine

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"mainstay/engine/internal/message"
	"mainstay/fence"
	"mainstay/member"
	"mainstay/replica"
)

// FencingFile holds the completed part of the fencing history. It is a record for operators only:
// whether a node is off follows from a fence.Outcome, which a restored event never produces.
const FencingFile = "fencing.json"

// maxSharedByMember is how many events a member other than the DC sends after a join.
const maxSharedByMember = 100

// fenceLog keeps the fencing history across restarts.
type fenceLog struct {
	history  []fence.Event  // as last examined; the fencer replaces the list when it changes
	saved    fence.Remember // as last written
	joined   bool           // a node has joined since the history was last shared
	restored time.Time      // when the daemon read the file
}

// DecodeFencing reads FencingFile, which may be missing.
func DecodeFencing(file []byte) (fence.Remember, error) {
	var past fence.Remember
	if file == nil {
		return past, nil
	}
	if err := json.Unmarshal(file, &past); err != nil {
		return fence.Remember{}, fmt.Errorf("fencing history: %w", err)
	}
	return past, nil
}

func (e *Engine) restoreFencing() {
	e.fenceLog.restored = e.now.Wall
	e.fence.Step(e.now.Mono, fence.Remember{Events: listCompleted(e.cfg.Fencing.Events), Cleared: e.cfg.Fencing.Cleared})
	e.fenceLog.saved = fence.Remember{Events: e.fence.History(), Cleared: e.fence.Cleared()}
}

func listCompleted(events []fence.Event) []fence.Event {
	return slices.DeleteFunc(slices.Clone(events), func(x fence.Event) bool { return x.State == "pending" })
}

// saveFencing writes the history if its completed part has changed.
func (e *Engine) saveFencing() {
	l, history := &e.fenceLog, e.fence.History()
	same := len(history) == len(l.history) && (len(history) == 0 || &history[0] == &l.history[0])
	sameCleared := slices.Equal(e.fence.Cleared(), l.saved.Cleared)
	if e.cfg.Forgetful || same && sameCleared {
		return
	}
	l.history = history
	past := fence.Remember{Events: listCompleted(history), Cleared: e.fence.Cleared()}
	if sameCleared && slices.Equal(past.Events, l.saved.Events) {
		return
	}
	l.saved = past
	text, err := json.Marshal(past)
	if err != nil {
		panic("engine: cannot encode the fencing history: " + err.Error())
	}
	e.emit(Write{Name: FencingFile, Data: text, Derived: true})
}

// shareFencing merges the members' histories after a join. Every member takes part, because the DC
// may be the node that lacks them. Only a daemon that has just started is sent pending requests.
func (e *Engine) shareFencing(x replica.InSync) {
	fresh := slices.ContainsFunc(x.View.Members, func(m member.NodeID) bool { return x.Heads[m].Fresh })
	if !fresh && !e.fenceLog.joined || len(x.View.Members) == 1 {
		return
	}
	e.fenceLog.joined = false
	past := fence.Remember{Events: listCompleted(e.fence.History()), Cleared: e.fence.Cleared()}
	if x.Coordinator != e.cfg.Self {
		past.Events = past.Events[max(0, len(past.Events)-maxSharedByMember):]
	} else if fresh {
		past.Events = e.fence.History()
	}
	if len(past.Events)+len(past.Cleared) > 0 {
		e.multicast(message.Message{Remember: &past})
	}
}
