// Package inprocess carries out operations of the most used agents in the daemon itself:
// what moves is away for the time of its agent, too, and a shell takes tenths of a second.
// It does what is usual, with the results of the originals. Whatever else comes up, a
// device that is busy, say, is left to the installed agent. So is every operation if
// that agent is not a version that the built-in has been compared with.
package inprocess

import (
	"context"
	"slices"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/host"
	"mainstay/internal/ra/address"
	"mainstay/ops"
)

// Agents are those that the daemon can do the work of.
type Agents struct {
	always    bool // also for resources that don't ask for it
	installed Installed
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

// The agents that have a built-in, by their paths below resource.d.
const (
	ipAgent         = "heartbeat/IPaddr2"
	filesystemAgent = "heartbeat/Filesystem"
	routeAgent      = "heartbeat/Route"
	pingAgent       = "pacemaker/ping"
)

// Carrier returns what carries a call out, nil if the installed agent does. See host.Cmd,
// Inside, for what it returns.
func (a *Agents) Carrier(c agent.Call) func(context.Context) (code int, said string) {
	if !a.enabled(c) || a.operation(c, absent) == nil {
		return nil
	}
	return func(ctx context.Context) (int, string) { // files are read here, off the event loop
		installed := await(ctx, func() release { return a.installed.identify(agentPath(c)) })
		if installed == unverified || installed != absent && !implementsAll(c) && agentCanRun(agentPath(c)) {
			if agentPath(c) == ipAgent && c.Op == "stop" {
				a.addresses.Abandon(c)
			}
			return host.Left, ""
		}
		return a.operation(c, installed)(ctx)
	}
}

// enabled reports whether the configuration allows a built-in for a call. Parameters kept by
// cibsecret are filled in for the installed agent only.
func (a *Agents) enabled(c agent.Call) bool {
	use := a.always
	if value := c.Param(wanted); value != "" {
		use, _ = cib.ParseBool(value) // false if invalid
	}
	return use && c.Name.Class == "ocf" && slices.Contains([]string{"start", "stop", "monitor"}, c.Op) && len(secret.Of(c.Params)) == 0
}

// operation returns the built-in for a call, or nil if none supports its agent and parameters.
func (a *Agents) operation(c agent.Call, installed release) func(context.Context) (int, string) {
	switch agentPath(c) {
	case ipAgent:
		return a.addresses.Carrier(c)
	case filesystemAgent:
		return filesystem(c, installed)
	case routeAgent:
		return route(c, installed)
	case pingAgent:
		return a.ping(c)
	}
	return nil
}

// Takes reports whether a daemon's Agents would carry a call out, provided that the installed
// agent is a verified version.
func Takes(always bool) func(agent.Call) bool {
	a := &Agents{always: always}
	return func(c agent.Call) bool { return a.Carrier(c) != nil && implementsAll(c) }
}

// params are a call's parameters by name.
func params(c agent.Call) map[string]string {
	out := map[string]string{}
	for _, p := range c.Params {
		out[p.Name] = p.Value
	}
	return out
}
