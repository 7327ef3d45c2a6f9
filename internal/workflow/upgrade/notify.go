package upgrade

import (
	"context"
	"fmt"
	"slices"

	"mainstay/internal/api/client"
	"mainstay/ops"
)

// notificationWatch finds out whether the DC is running a transition with clone notifications.
// Only the DC knows which of them are still due, so its successor would not send them.
type notificationWatch struct {
	key      string // of the transition that was read last
	notifies bool
}

func (w *notificationWatch) findBusy(ctx context.Context, api *client.Client, s *ops.State) string {
	if !s.Transition.Known || !s.Transition.Busy {
		return ""
	}
	if key := fmt.Sprintf("%s-%d", s.Self, s.Transition.Number); key != w.key {
		t, err := client.Do[transitionTasks](ctx, api, ops.ReadTransition{Key: key})
		if err != nil {
			return unanswered(err)
		}
		w.key, w.notifies = key, slices.Contains(t.Graph.Actions, task{"notify"})
	}
	if w.notifies {
		return "the clone notifications of transition " + w.key
	}
	return ""
}

// transitionTasks is a part of ops.Transition. Parsing the input CIB would take too long.
type transitionTasks struct {
	Graph struct{ Actions []task }
}

type task struct{ Task string }
