package lint

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"

	"mainstay/cib/option"
)

// rawReaders lists the path prefixes that may read options as they are stored.
func rawReaders() []string {
	return []string{
		"cib/",            // interprets them for all others
		"fence/legacy.go", // reproduces the reading of older members
		// These edit or print the document.
		"shell/", "intent/", "errand/errand.go", "internal/pure/ownership/", "colo/view.go",
		// These maintain the properties that the cluster writes itself.
		"replica/", "engine/internal/selffence/terms.go",
		// Checkers and input generators must not depend on the code that they test.
		"internal/lab/sim/", "internal/check/conformance/", "internal/lab/rehearse/model.go", "test/",
		// These look for every guest node that may have a history, whichever rules hold now.
		"engine/internal/cleanup/",
		"graph/xml.go",                     // a transition graph has attributes of the same names
		"internal/compat/crmtools/rule.go", // crm_rule evaluates a single rule
		// These read the meta-attributes of alerts and operations.
		"alert/alert.go", "internal/compat/crmtools/resource_digests.go",
	}
}

// checkOptionReaders finds code that interprets cluster options, meta-attributes, tags,
// patterns or rules by itself.
func checkOptionReaders(m *Module) []Finding {
	var out []Finding
	for _, p := range m.Packages {
		for _, f := range p.Code() {
			raw := slices.ContainsFunc(rawReaders(), func(prefix string) bool { return strings.HasPrefix(f.Name, prefix) })
			ast.Inspect(f.AST, func(n ast.Node) bool {
				// cib.Property exists for importers; it takes a default of the caller's choice.
				if what := rawRead(n); what == "cib.Property" || what != "" && !raw {
					out = append(out, m.at("options", n.Pos(), "%s interprets the CIB directly; use cib/option and cib/resolve", what))
				}
				return true
			})
		}
	}
	return out
}

// rawRead describes how a syntax node bypasses the registry or the resolver, or returns "".
func rawRead(n ast.Node) string {
	switch n := n.(type) {
	case *ast.CallExpr:
		return rawCall(n)
	case *ast.IndexExpr:
		if name := stringLiteral(n.Index); isOptionName(name) {
			return "indexing by " + name
		}
	case *ast.BinaryExpr:
		if name := stringLiteral(n.Y); (n.Op == token.EQL || n.Op == token.NEQ) && isOptionName(name) {
			return "comparing with " + name
		}
	}
	return ""
}

func rawCall(call *ast.CallExpr) string {
	fun, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return ""
	}
	name := fun.Sel.Name
	if pkg, ok := fun.X.(*ast.Ident); ok && pkg.Name == "cib" && slices.Contains([]string{"Property", "StoredProperty", "EvalRule"}, name) {
		return "cib." + name
	}
	for _, arg := range call.Args {
		text := stringLiteral(arg)
		switch name {
		case "Named", "ChildID", "MergeValues", "Pairs":
			if slices.Contains([]string{"cluster_property_set", "meta_attributes", "obj_ref"}, text) {
				return "searching " + text
			}
		case "GetResource", "GetOption":
			if isOptionName(text) {
				return "looking up " + text
			}
		}
	}
	return ""
}

// isOptionName ignores names without a hyphen, which are common words ("priority", "notify").
func isOptionName(name string) bool {
	_, cluster := option.Cluster.Find(name)
	_, meta := option.Resource.Find(name)
	return (cluster || meta) && strings.Contains(name, "-")
}

// stringLiteral returns the value of a string literal, or "" for any other expression.
func stringLiteral(e ast.Expr) string {
	if lit, ok := e.(*ast.BasicLit); ok && lit.Kind == token.STRING {
		return strings.Trim(lit.Value, "\"`")
	}
	return ""
}
