// Package workflow defines what the workflows below it have in common. A workflow carries out
// an operator's request in several steps, such as creating a cluster or deploying OpenStack.
//
// A workflow knows nothing of the front end that calls it. It takes what it needs in an Env,
// reports progress as Events, and returns errors that failure.From can split into a kind, a
// message and a remedy. Printing, prompts and exit codes belong to the caller.
package workflow

import (
	"context"
	"fmt"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/internal/api/client"
	"mainstay/ops"
)

// Env is what a front end provides to a workflow.
type Env struct {
	// Client returns a client of the local daemon, with the user's identity.
	Client func() *client.Client
	// Socket is the daemon's socket if the user named one, and otherwise "".
	Socket string
	// Store holds the CIB that the workflow reads and changes.
	Store Store
	// Offline is set if Store is a file instead of the running cluster.
	Offline bool
	// Confined is set if the workflow may use only Client and Store, and must not act on hosts.
	// A preview on a copy of the cluster is confined.
	Confined bool

	Getenv func(string) string
	Now    func() time.Time
	// Progress receives the events of the workflow.
	Progress func(Event)
}

// Store reads and changes a CIB.
type Store interface {
	// CIB returns the current document.
	CIB(ctx context.Context) (*cib.Elem, error)
	// Edit applies edits that were computed from base. If the configuration has changed since,
	// the error satisfies ops.IsStale. With a nil base, the edits apply to any version.
	Edit(ctx context.Context, base *cib.Elem, edits []cib.Edit) error
	// Carry is like Edit, but merges the edits with concurrent changes that do not conflict.
	Carry(ctx context.Context, base *cib.Elem, edits []cib.Edit) error
}

// Update applies the edits that compute derives from the current CIB, and starts over if the
// configuration changes in between. It reports whether there was anything to change.
func (e Env) Update(ctx context.Context, compute func(root *cib.Elem) ([]cib.Edit, error)) (changed bool, err error) {
	for {
		root, err := e.Store.CIB(ctx)
		if err != nil {
			return false, err
		}
		edits, err := compute(root)
		if err != nil || len(edits) == 0 {
			return false, err
		}
		if err := e.Store.Edit(ctx, root, edits); !ops.IsStale(err) || ctx.Err() != nil {
			return err == nil, err
		}
	}
}

// Level says how an event relates to the result of a workflow.
type Level int

// The levels of events.
const (
	Info       Level = iota // a step, or a part of the result
	Warning                 // something that needs attention, but does not stop the workflow
	Diagnostic              // a message that states its own severity, such as a finding in a file
)

// Event is one progress report.
type Event struct {
	Level   Level
	Subject string // the node or file that the event is about; may be empty
	Text    string
	Remedy  string // may be empty
}

// Infof reports a step.
func (e Env) Infof(format string, args ...any) {
	e.Progress(Event{Level: Info, Text: fmt.Sprintf(format, args...)})
}

// Warnf reports a warning that has no remedy.
func (e Env) Warnf(format string, args ...any) {
	e.Progress(Event{Level: Warning, Text: fmt.Sprintf(format, args...)})
}

// Warn reports a warning with its remedy.
func (e Env) Warn(text, remedy string) { e.Progress(Event{Level: Warning, Text: text, Remedy: remedy}) }

// Relay reports each line of another program's output as an event.
func (e Env) Relay(level Level, subject, output string) {
	for line := range strings.Lines(output) {
		e.Progress(Event{Level: level, Subject: subject, Text: strings.TrimSuffix(line, "\n")})
	}
}
