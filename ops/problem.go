package ops

import (
	"errors"
	"fmt"

	"mainstay/cib"
)

// ProblemKind sorts errors by what the asker can do about them.
type ProblemKind string

// The kinds of problem.
const (
	Invalid     ProblemKind = "invalid"     // the request makes no sense; change it
	Stale       ProblemKind = "stale"       // made against an old version; look and try again
	Exists      ProblemKind = "exists"      // already there
	NotFound    ProblemKind = "not-found"   // no such thing
	Denied      ProblemKind = "denied"      // not allowed to this user
	NoQuorum    ProblemKind = "no-quorum"   // this partition may not act
	Unavailable ProblemKind = "unavailable" // not now: no view yet, leaving
	Unsafe      ProblemKind = "unsafe"      // would do harm; force overrides
	TimedOut    ProblemKind = "timed-out"   // outcome unknown
	Failed      ProblemKind = "failed"      // tried, did not work
	Internal    ProblemKind = "internal"    // our mistake
)

// Problem is an error that tells its reader what, where and what to do.
type Problem struct {
	Kind    ProblemKind `json:"kind"`
	Msg     string      `json:"message" doc:"error message, which names the affected object and its location"`
	Remedy  string      `json:"remedy,omitempty" doc:"suggested fix"`
	Line    int         `json:"line,omitempty" doc:"line number in the submitted text, starting at 1"`
	Details []string    `json:"details,omitempty"`
	// Now is the version that a stale request met.
	Now *cib.Version `json:"now,omitempty" doc:"current CIB version, if the request was based on an older one"`
}

// Error implements error: message and remedy on one line.
func (p *Problem) Error() string {
	if p.Remedy == "" {
		return p.Msg
	}
	return p.Msg + " (" + p.Remedy + ")"
}

// Problemf makes a problem without a remedy.
func Problemf(kind ProblemKind, format string, args ...any) *Problem {
	return &Problem{Kind: kind, Msg: fmt.Sprintf(format, args...)}
}

// StaleProblem refuses an edit that was made against a configuration that has changed.
func StaleProblem(base, now cib.Version) *Problem {
	return &Problem{Kind: Stale, Msg: fmt.Sprintf("the configuration has changed: it is now at version %s, not %s", now, base),
		Remedy: "review the changes and try again", Now: &now}
}

// IsStale tells whether an edit was refused because its base is an old configuration. A
// document that is itself too old is of kind Stale as well, and stays so when sent again.
func IsStale(err error) bool {
	var p *Problem
	return errors.As(err, &p) && p.Kind == Stale && p.Now != nil
}

// TooLarge refuses a change that carries more than MaxChange.
func TooLarge() *Problem {
	return &Problem{Kind: Invalid, Msg: fmt.Sprintf("the update is too large: the limit is %d MiB of XML", MaxChange>>20),
		Remedy: "split it into smaller updates"}
}
