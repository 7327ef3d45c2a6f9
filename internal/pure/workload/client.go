package workload

import (
	"slices"
	"strings"
)

// Level is how much a client probe has shown. A higher level shows more.
type Level int

// The levels.
const (
	Untested Level = iota // this node cannot run the probe
	Unserved              // the server does not answer, or would not complete a commit
	Answered              // the server answers; whether it would complete a commit is not known
	Writable
)

// ClientProbe tests a service from another node, as a client would use it. It changes no user data.
// It may contain a password from the CIB.
type ClientProbe struct {
	Kind      Kind
	Primitive string
	Server
}

// ClientResult is the outcome of one attempt.
type ClientResult struct {
	Level  Level
	Detail string // what was tested, or why it failed
}

// clientTest is a workload's default probe.
type clientTest struct {
	request string
	// refusals are parts of the errors with which a working server rejects the credentials.
	refusals  []string
	interpret func(reply string) ClientResult
}

// DefaultProbe returns the client probe of a primitive, and reports whether its agent has one.
func DefaultProbe(agent, primitive string, params Params) (ClientProbe, bool) {
	w, a := Find(agent)
	if a.login == nil {
		return ClientProbe{}, false
	}
	p := ClientProbe{w.Kind, primitive, a.login(params)}
	p.Socket = ""
	return p, true
}

// Request returns what to send, or "" if this release does not know the probe's kind.
func (p ClientProbe) Request() string { return Get(p.Kind).client.request }

// Interpret grades the reply to the probe's request, or the failure to get one.
func (p ClientProbe) Interpret(reply string, err error) ClientResult {
	switch test := Get(p.Kind).client; {
	case test.interpret == nil:
		return ClientResult{Untested, "this release cannot probe " + string(p.Kind)}
	case err == nil:
		return test.interpret(reply)
	case slices.ContainsFunc(test.refusals, func(text string) bool { return strings.Contains(err.Error(), text) }):
		return ClientResult{Answered, "a reply from " + string(p.Kind) + " (access denied, so commits are not tested)"}
	}
	return ClientResult{Unserved, err.Error()}
}

// expect accepts the replies that contain a text.
func expect(text string, success ClientResult) func(string) ClientResult {
	return func(reply string) ClientResult {
		if !strings.Contains(reply, text) {
			return ClientResult{Unserved, unexpectedReply}
		}
		return success
	}
}

const unexpectedReply = "the server's reply is not the expected one"
