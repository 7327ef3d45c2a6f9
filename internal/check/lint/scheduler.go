package lint

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// writers says which phases may change what is known of nodes and resources, by the
// struct of sched/model that holds it: the one that finds it out, then the others.
func writers() map[string][]string {
	return map[string][]string{
		"World":          {"unpack", "state", "place", "act"}, // histories bring up what is not configured
		"ClusterOptions": {"unpack"},
		"GroupData":      {"unpack"},
		"CloneData":      {"unpack"},
		"BundleData":     {"unpack"},
		"Replica":        {"unpack"},
		"Configured":     {"unpack", "setting", "state"},
		"Found":          {"state", "unpack", "agenda", "constraint", "place", "act"}, // a lost ticket freezes, a lost host fails its guests
		"Preferred":      {"preference", "unpack", "state", "constraint", "place"},
		"Placed":         {"place", "unpack", "state", "agenda", "act"}, // a failure, or no quorum, limits the role
		"Doing":          {"act", "state", "order", "emit"},             // changed parameters ask for a reload
		"NodeState":      {"state", "unpack", "agenda", "constraint", "place", "emit"},
		"NodeLoad":       {"place", "unpack", "state"}, // capacities are attributes
		"Ticket":         {"state"},
		"Candidate":      {"preference", "constraint", "place", "state", "act"},
		"InstanceTable":  {"place"},
	}
}

// checkWriters finds phases of the scheduler that change what is not theirs. The
// package sched itself, which puts the phases together, may.
func (t *Typed) checkWriters() []Finding {
	nouns := t.pkgs["sched/model"]
	if nouns == nil {
		return nil
	}
	owner := map[types.Object]string{} // of a field
	for name := range writers() {      //order: into another map
		if o := nouns.Scope().Lookup(name); o != nil {
			if s, ok := o.Type().Underlying().(*types.Struct); ok {
				for i := range s.NumFields() {
					owner[s.Field(i)] = name
				}
			}
		}
	}
	var out []Finding
	for _, p := range t.Packages {
		room, ok := strings.CutPrefix(p.Path, "sched/")
		if info := t.Info[p.Path]; ok && info != nil && room != "model" {
			for _, f := range p.Code() {
				out = append(out, t.writesOf(f, info, room, owner)...)
			}
		}
	}
	return out
}

// writesOf finds what a file of a phase changes though it may not.
func (t *Typed) writesOf(f *File, info *types.Info, room string, owner map[types.Object]string) []Finding {
	var out []Finding
	check := func(e ast.Expr) {
		if x, ok := e.(*ast.IndexExpr); ok {
			e = x.X
		}
		if s, ok := e.(*ast.SelectorExpr); ok {
			if name := owner[info.Uses[s.Sel]]; name != "" && !slices.Contains(writers()[name], room) {
				out = append(out, t.at("writers", s.Pos(), "sched/%s must not change %s, which is of model.%s", room, s.Sel.Name, name))
			}
		}
	}
	ast.Inspect(f.AST, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt:
			if n.Tok != token.DEFINE {
				for _, l := range n.Lhs {
					check(l)
				}
			}
		case *ast.IncDecStmt:
			check(n.X)
		}
		return true
	})
	return out
}
