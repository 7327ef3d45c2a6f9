package insight

import (
	"maps"
	"slices"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/ops"
	"mainstay/status"
)

// carrier says who does the work of a resource whose agent the daemon has built in.
func (x *explainer) carrier(r *status.Resource) []ops.Remark {
	p := resolve.New(x.in.CIB, x.in.Now).Resource(r.BaseID)
	if p == nil || x.live.BuiltIn == nil {
		return nil
	}
	params := p.Params(nil)
	for at := p; at != nil; at = at.Parent {
		if name := at.Elem().Name(); name == "clone" || name == "master" {
			params["CRM_meta_clone"] = "0"
		}
	}
	name := agent.Name{Class: p.Elem().Get("class"), Provider: p.Elem().Get("provider"), Type: p.Elem().Get("type")}
	builtIn := func(wish string) bool {
		c := agent.Call{Name: name, Rsc: r.BaseID, Op: "start"}
		for _, k := range slices.Sorted(maps.Keys(params)) {
			c.Params = append(c.Params, cib.Attr{Name: k, Value: params[k]})
		}
		if wish != "" {
			c.Params = append(c.Params, cib.Attr{Name: "CRM_meta_built_in", Value: wish})
		}
		return x.live.BuiltIn(c)
	}
	if !builtIn("true") {
		return nil
	}
	return []ops.Remark{{Text: x.describeCarrier(r, name.Type, builtIn(option.BuiltIn.Get(p.Meta())))}}
}

// describeCarrier words the note for a resource that a built-in supports. Only the queried
// node's installed agents are known, so nothing is asserted about another node's.
func (x *explainer) describeCarrier(r *status.Resource, agentType string, enabled bool) string {
	node := x.live.Self
	if len(r.Places) > 0 {
		node = r.Places[0].Node
	}
	installed := "the installed agent " + agentType + " manages " + r.BaseID
	for _, n := range x.r.Status.Nodes {
		if n.Name == node && n.Kind != status.Member {
			return installed + ": remote and guest nodes have no built-in agents"
		}
	}
	switch {
	case node == x.live.Self && slices.Contains(x.live.UnverifiedAgents, agentType):
		return installed + " on " + node + ": the agent is modified, or the built-in agent has not been verified against this version"
	case !enabled:
		return installed + "; set the meta-attribute built-in=true to use the daemon's built-in agent, which needs no shell"
	}
	text := "the daemon's built-in " + agentType + " starts, stops and monitors " + r.BaseID + " instead of the installed agent"
	if agentType == "Filesystem" {
		text = "the daemon's built-in Filesystem starts and monitors " + r.BaseID + ", and the installed agent stops it"
	}
	if node != x.live.Self {
		text += ", unless the agent on " + node + " is modified or of an unknown version (run explain there to check)"
	}
	return text
}
