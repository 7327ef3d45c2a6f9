package lint

import (
	"go/ast"
	"go/token"
	"slices"
)

// sizeLimit bounds a type that connects others, and so attracts their logic.
type sizeLimit struct {
	pkg, name       string
	fields, methods int
	movesTo         string
}

func checkEngineSize(m *Module) []Finding {
	return sizeLimit{"engine", "Engine", 40, 140, "engine/internal"}.check(m)
}

func checkClusterSize(m *Module) []Finding {
	return sizeLimit{"internal/node/daemon", "Cluster", 42, 69, "a service in internal/node"}.check(m)
}

// check also rejects embedded fields, which would hide their own fields and methods from the limits.
func (l sizeLimit) check(m *Module) (out []Finding) {
	i := slices.IndexFunc(m.Packages, func(p *Package) bool { return p.Path == l.pkg })
	if i < 0 {
		return nil
	}
	var declared token.Pos
	fields, methods := 0, 0
	for _, f := range m.Packages[i].Code() {
		ast.Inspect(f.AST, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if n.Recv != nil && l.matches(n.Recv.List[0].Type) {
					methods++
				}
			case *ast.TypeSpec:
				if s, ok := n.Type.(*ast.StructType); ok && l.matches(n.Name) {
					declared, fields = n.Pos(), s.Fields.NumFields()
					for _, field := range s.Fields.List {
						if len(field.Names) == 0 {
							out = append(out, m.at("engine", field.Pos(), "%s must not embed a type; name the field", l.name))
						}
					}
				}
			}
			return true
		})
	}
	if fields > l.fields || methods > l.methods {
		out = append(out, m.at("engine", declared,
			"%s has %d fields and %d methods, and may have %d and %d; move a concern to %s",
			l.name, fields, methods, l.fields, l.methods, l.movesTo))
	}
	return out
}

func (l sizeLimit) matches(typ ast.Expr) bool {
	if pointer, ok := typ.(*ast.StarExpr); ok {
		typ = pointer.X
	}
	name, ok := typ.(*ast.Ident)
	return ok && name.Name == l.name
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
