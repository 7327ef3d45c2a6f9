// Package builtin carries out operations of the most used agents in the daemon itself:
// what moves is away for the time of its agent, too, and a shell takes tenths of a second.
// It does what is usual, with the results of the originals. Whatever else comes up, a
// device that is busy, say, is left to the installed agent.
package builtin

import (
	"context"

	"mainstay/agent"
	"mainstay/internal/address"
	"mainstay/ops"
)

// Agents are those that the daemon can do the work of.
type Agents struct {
	always    bool // also for resources that don't ask for it
	addresses *address.Agent
	set       func(context.Context, ops.SetAttribute) error
}

// New makes Agents. With always, they do the work unless a resource asks for the installed
// agent; else only for those that ask for it. gone hears of resources that somebody else
// took away; set changes an attribute of this node.
func New(always bool, gone func(rsc string), set func(context.Context, ops.SetAttribute) error) *Agents {
	return &Agents{always: always, addresses: address.New(gone), set: set}
}

// wanted is the meta attribute built-in of a resource, as agents get it.
const wanted = "CRM_meta_built_in"

// Carrier returns what carries a call out, nil if the installed agent does. See host.Cmd,
// Inside, for what it returns.
func (a *Agents) Carrier(c agent.Call) func(context.Context) (code int, said string) {
	use := a.always
	for _, p := range c.Params {
		if p.Name == wanted {
			use = agent.IsTrue(p.Value)
		}
	}
	if !use || c.Name.Class != "ocf" {
		return nil
	}
	switch c.Op {
	case "start", "stop", "monitor":
	default:
		return nil
	}
	switch c.Name.Provider + ":" + c.Name.Type {
	case "heartbeat:IPaddr2":
		return a.addresses.Carrier(c)
	case "heartbeat:Filesystem":
		return filesystem(c)
	case "heartbeat:Route":
		return route(c)
	case "pacemaker:ping":
		return a.ping(c)
	}
	return nil
}

// Takes tells of a daemon's Agents whether they would carry a call out, without doing anything.
func Takes(always bool) func(agent.Call) bool {
	a := &Agents{always: always}
	return func(c agent.Call) bool { return a.Carrier(c) != nil }
}

// params are a call's parameters by name.
func params(c agent.Call) map[string]string {
	out := map[string]string{}
	for _, p := range c.Params {
		out[p.Name] = p.Value
	}
	return out
}
