package lint

import (
	"go/ast"
	"go/token"
	"slices"
)

// The limits of engine.Engine. It only routes; decisions belong in engine/internal.
const (
	maxEngineFields  = 40
	maxEngineMethods = 140
)

// checkEngineSize enforces those limits. An embedded field would hide its own fields and methods from them.
func checkEngineSize(m *Module) (out []Finding) {
	i := slices.IndexFunc(m.Packages, func(p *Package) bool { return p.Path == "engine" })
	if i < 0 {
		return nil
	}
	var declared token.Pos
	fields, methods := 0, 0
	for _, f := range m.Packages[i].Code() {
		ast.Inspect(f.AST, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if n.Recv != nil && isEngine(n.Recv.List[0].Type) {
					methods++
				}
			case *ast.TypeSpec:
				if s, ok := n.Type.(*ast.StructType); ok && isEngine(n.Name) {
					declared, fields = n.Pos(), s.Fields.NumFields()
					for _, field := range s.Fields.List {
						if len(field.Names) == 0 {
							out = append(out, m.at("engine", field.Pos(), "Engine must not embed a type; name the field"))
						}
					}
				}
			}
			return true
		})
	}
	if fields > maxEngineFields || methods > maxEngineMethods {
		out = append(out, m.at("engine", declared, "Engine has %d fields and %d methods, and may have %d and %d; move a concern to engine/internal",
			fields, methods, maxEngineFields, maxEngineMethods))
	}
	return out
}

func isEngine(typ ast.Expr) bool {
	if pointer, ok := typ.(*ast.StarExpr); ok {
		typ = pointer.X
	}
	name, ok := typ.(*ast.Ident)
	return ok && name.Name == "Engine"
}

// checkVersionComparisons finds code that decides by a message version instead of a capability. The
// replica negotiates the version, and the simulator models the faults of old ones.
func checkVersionComparisons(m *Module) (out []Finding) {
	for _, p := range m.Packages {
		for _, f := range p.Code() {
			if within(p.Path, "internal/lab/sim") || f.Name == "replica/capabilities.go" {
				continue
			}
			ast.Inspect(f.AST, func(n ast.Node) bool {
				b, ok := n.(*ast.BinaryExpr)
				if ok && slices.Contains([]token.Token{token.LSS, token.LEQ, token.GTR, token.GEQ}, b.Op) && (isVersion(b.X) || isVersion(b.Y)) {
					out = append(out, m.at("versions", b.Pos(), "a message version is compared; test a field of protocol.Capabilities"))
				}
				return true
			})
		}
	}
	return out
}

func isVersion(x ast.Expr) bool {
	if call, ok := x.(*ast.CallExpr); ok {
		x = call.Fun
	}
	selector, ok := x.(*ast.SelectorExpr)
	return ok && selector.Sel.Name == "Features"
}
