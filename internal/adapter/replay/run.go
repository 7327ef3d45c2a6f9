package replay

import (
	"context"
	"fmt"
	"runtime"
	"time"

	"mainstay/migration"
)

// Outcome is the result for one input.
type Outcome struct {
	Input       string                 `json:"input"`
	At          time.Time              `json:"time,omitzero"`
	Actions     int                    `json:"actions"` // that Mainstay would execute
	Compared    bool                   `json:"compared"`
	Error       string                 `json:"error,omitempty"` // why a scheduler gave no decision
	Differences []migration.Difference `json:"differences,omitempty"`
}

// Runner replays inputs.
type Runner struct {
	Peer *Peer     // nil: only Mainstay's scheduler runs
	Now  time.Time // for inputs that record no time; its zone applies to date rules
}

// Run replays the inputs, and reports the outcomes in their order. It leaves half of the
// processors to the node's services. It returns early if ctx ends.
func (r Runner) Run(ctx context.Context, inputs []File, report func(Outcome)) {
	pending := make(chan chan Outcome, max(runtime.GOMAXPROCS(0)/2, 1)-1)
	go func() {
		defer close(pending)
		for _, f := range inputs {
			if ctx.Err() != nil {
				return
			}
			result := make(chan Outcome, 1)
			pending <- result
			go func() { result <- r.replay(ctx, f) }()
		}
	}()
	for result := range pending {
		if o := <-result; ctx.Err() == nil {
			report(o)
		}
	}
}

func (r Runner) replay(ctx context.Context, f File) Outcome {
	o := Outcome{Input: f.Name}
	text, err := f.Read()
	var ours *migration.Replay
	if err == nil {
		ours, err = migration.NewReplay(text, r.Now)
	}
	if err != nil {
		o.Error = err.Error()
		return o
	}
	o.At, o.Actions = ours.At, ours.Actions()
	if r.Peer == nil {
		return o
	}
	theirs, err := r.Peer.decide(ctx, text)
	if err != nil {
		o.Error = fmt.Sprintf("Pacemaker's scheduler failed: %v", err)
		return o
	}
	o.Compared, o.Differences = true, ours.Compare(theirs)
	return o
}
