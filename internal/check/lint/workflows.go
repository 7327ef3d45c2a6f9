package lint

import (
	"go/ast"
	"strings"
)

// checkWorkflows finds workflows that format a remedy or use the process's streams. Both would
// tie them to the command line.
func checkWorkflows(m *Module) []Finding {
	var out []Finding
	for _, p := range m.Packages {
		if !within(p.Path, "internal/workflow") {
			continue
		}
		for _, f := range p.Code() {
			ast.Inspect(f.AST, func(n ast.Node) bool {
				switch n := n.(type) {
				case *ast.BasicLit:
					if strings.Contains(n.Value, "remedy:") {
						out = append(out, m.at("workflows", n.Pos(), "the text contains a remedy; put it into the Remedy of the error or event"))
					}
				case *ast.SelectorExpr:
					if x, ok := n.X.(*ast.Ident); ok && (x.Name == "os" && strings.HasPrefix(n.Sel.Name, "Std") || x.Name == "fmt" && strings.HasPrefix(n.Sel.Name, "Print")) {
						out = append(out, m.at("workflows", n.Pos(), "a workflow must not use %s.%s; report an event", x.Name, n.Sel.Name))
					}
				}
				return true
			})
		}
	}
	return out
}
