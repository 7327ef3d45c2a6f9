// Package failure is the error type of operations that run on behalf of a user. An error has a
// kind, a message and a remedy, which a front end presents in its own way: the command line as
// an exit code and lines of text, the API as an ops.Problem.
package failure

import (
	"errors"
	"fmt"
	"strings"

	"mainstay/intent"
	"mainstay/internal/api/apiserver"
	"mainstay/internal/api/client"
	"mainstay/ops"
)

// Kind classifies an error by what the user can do about it. Every ops.ProblemKind is a Kind;
// the others concern the user's own host, about which a daemon never reports.
type Kind string

// The kinds that a daemon can report as well.
const (
	Failed      = Kind(ops.Failed)
	Invalid     = Kind(ops.Invalid)
	Exists      = Kind(ops.Exists)
	NotFound    = Kind(ops.NotFound)
	Denied      = Kind(ops.Denied)
	NoQuorum    = Kind(ops.NoQuorum)
	Unavailable = Kind(ops.Unavailable)
	Unsafe      = Kind(ops.Unsafe)
	TimedOut    = Kind(ops.TimedOut)
)

// The kinds that concern the user's request or host.
const (
	Usage         Kind = "usage"          // the options are invalid, or contradict each other
	NoInput       Kind = "no-input"       // a file is missing or unreadable
	CannotWrite   Kind = "cannot-write"   // a file cannot be created
	BadConfig     Kind = "bad-config"     // a configuration file is invalid
	NotConfigured Kind = "not-configured" // an earlier setup step is missing
	NotInstalled  Kind = "not-installed"  // a required package is missing
	NoHost        Kind = "no-host"        // this host lacks a required name or address
	Disconnected  Kind = "disconnected"   // the local daemon does not respond
)

// Error is a failed operation.
type Error struct {
	Kind    Kind
	Err     error  // what failed, and why
	Remedy  string // what the user can do; may be empty
	Outcome string // the state in which the operation left things; may be empty
	// ExitCode is set if the error comes from this program on another node, which reports its
	// exit code instead of a kind.
	ExitCode int
}

// Newf returns an error whose message is formatted as by fmt.Errorf.
func Newf(kind Kind, format string, args ...any) *Error {
	return Wrap(kind, fmt.Errorf(format, args...))
}

// Wrap gives an error a kind.
func Wrap(kind Kind, err error) *Error { return &Error{Kind: kind, Err: err} }

// WithRemedy sets the remedy, and returns e.
func (e *Error) WithRemedy(format string, args ...any) *Error {
	e.Remedy = fmt.Sprintf(format, args...)
	return e
}

// WithOutcome sets the outcome, and returns e.
func (e *Error) WithOutcome(format string, args ...any) *Error {
	e.Outcome = fmt.Sprintf(format, args...)
	return e
}

// WithPrefix puts the name of a node or file before the message, and returns e.
func (e *Error) WithPrefix(name string) *Error {
	e.Err = fmt.Errorf("%s: %w", name, e.Err)
	return e
}

// Error returns the message, the remedy and the outcome on separate lines, so that nothing is
// lost when the error is logged or wrapped.
func (e *Error) Error() string {
	text := e.Err.Error()
	if e.Remedy != "" {
		text += "\n  remedy: " + e.Remedy
	}
	if e.Outcome != "" {
		text += "\n" + e.Outcome
	}
	return text
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// Problem converts the error for an API response. The API has no kinds for faults of the
// daemon's own host, so those become ops.Failed.
func (e *Error) Problem() *ops.Problem {
	p := &ops.Problem{Kind: ops.ProblemKind(e.Kind), Msg: e.Err.Error(), Remedy: e.Remedy}
	switch e.Kind {
	case Usage:
		p.Kind = ops.Invalid
	case Disconnected:
		p.Kind = ops.Unavailable
	case NoInput, CannotWrite, BadConfig, NotConfigured, NotInstalled, NoHost:
		p.Kind = ops.Failed
	}
	if e.Outcome != "" {
		p.Msg += "; " + strings.TrimSpace(e.Outcome) // the console and the audit log show no details
	}
	return p
}

// Advisor is implemented by the error types of other packages that have a remedy.
type Advisor interface {
	error
	// Advice returns the two parts of the error's text.
	Advice() (message, remedy string)
}

// From describes any non-nil error as a new Error, which the caller may modify.
func From(err error) *Error {
	e := &Error{Kind: KindOf(err), Err: err}
	var problem *ops.Problem
	var inner *Error
	var advisor Advisor
	switch {
	case errors.As(err, &inner):
		e.ExitCode = inner.ExitCode
		if context, ok := strings.CutSuffix(err.Error(), inner.Error()); ok {
			e.Err, e.Remedy, e.Outcome = fmt.Errorf("%s%w", context, inner.Err), inner.Remedy, inner.Outcome
		}
	case errors.As(err, &problem):
		e.Err, e.Remedy = errors.New(strings.Join(append([]string{problem.Msg}, problem.Details...), "\n  ")), problem.Remedy
	case errors.As(err, &advisor):
		if context, ok := strings.CutSuffix(err.Error(), advisor.Error()); ok {
			message, remedy := advisor.Advice()
			e.Err, e.Remedy = errors.New(context+message), remedy
		}
	case errors.Is(err, client.ErrNoDaemon):
		e.Remedy = `start the daemon with "mainstay cluster start" (or "mainstay run" in the foreground), or create a cluster with "mainstay init"`
	}
	return e
}

// KindOf classifies any error. It returns "" for nil.
func KindOf(err error) Kind {
	var missing *intent.NotFound
	var e *Error
	var problem *ops.Problem
	switch {
	case err == nil:
		return ""
	case errors.As(err, &missing):
		return NotFound
	case errors.As(err, &e):
		return e.Kind
	case errors.As(err, &problem):
		return Kind(problem.Kind)
	case errors.Is(err, client.ErrNoDaemon):
		return Disconnected
	}
	if kind := apiserver.AsProblem(err).Kind; kind != ops.Internal {
		return Kind(kind)
	}
	return Failed
}
