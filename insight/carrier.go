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
	switch {
	case builtIn(option.BuiltIn.Get(p.Meta())):
		return []ops.Remark{{Text: "the daemon's built-in " + name.Type + " starts, stops and monitors " + r.BaseID + ", in place of the installed agent"}}
	case builtIn("true"):
		return []ops.Remark{{Text: "the installed agent " + name.Type + " runs " + r.BaseID + "; with the meta attribute built-in=true the daemon does its work, without a shell"}}
	}
	return nil
}
