package lint

import (
	"go/ast"
	"slices"
	"strings"
)

// inputReaders are the directories of internal/ whose code opens the files that users name.
const inputReaders = "cli compat plan face workflow/openstack workflow/provision " +
	"adapter/replay adapter/setup adapter/tickets"

// checkInputs finds code that could read a user's file or standard input without a size limit.
func checkInputs(m *Module) []Finding {
	var out []Finding
	for _, p := range m.Packages {
		contains := func(dir string) bool { return within(p.Path, "internal/"+dir) }
		if !slices.ContainsFunc(strings.Fields(inputReaders), contains) {
			continue
		}
		for _, f := range p.Code() {
			ast.Inspect(f.AST, func(n ast.Node) bool {
				s, ok := n.(*ast.SelectorExpr)
				if !ok {
					return true
				}
				x, ok := s.X.(*ast.Ident)
				if ok && slices.Contains([]string{"os.ReadFile", "io.ReadAll"}, x.Name+"."+s.Sel.Name) {
					const format = "%s.%s has no size limit; use bounded.%[2]s"
					out = append(out, m.at("inputs", n.Pos(), format, x.Name, s.Sel.Name))
				}
				return true
			})
		}
	}
	return out
}
