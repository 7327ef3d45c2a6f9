package lint

import (
	"go/ast"
	"go/types"
	"strings"
)

// stagingFile is the only file that may stage a file under a random name. See hostfs.Stage.
const stagingFile = "internal/host/hostfs/stage.go"

// checkStaging finds code that could create a file in one directory and rename it into another.
func checkStaging(m *Module) []Finding {
	const remedy = "a renamed file keeps the SELinux label of the directory where it was created; " +
		"use hostfs.WriteFile or hostfs.Stage"
	var out []Finding
	for _, p := range m.Packages {
		for _, f := range p.Code() {
			for _, spec := range f.AST.Imports {
				if f.Name != stagingFile && strings.Contains(spec.Path.Value, "/renameio") {
					out = append(out, m.at("staging", spec.Pos(), remedy))
				}
			}
			for _, decl := range f.AST.Decls {
				if renamesTemporaryFile(decl) {
					out = append(out, m.at("staging", decl.Pos(), remedy))
				}
			}
		}
	}
	return out
}

func renamesTemporaryFile(decl ast.Decl) bool {
	var creates, renames bool
	ast.Inspect(decl, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok {
			switch types.ExprString(call.Fun) {
			case "os.CreateTemp", "os.TempDir":
				creates = true
			case "os.MkdirTemp":
				creates = creates || types.ExprString(call.Args[0]) == `""`
			case "os.Rename":
				renames = true
			}
		}
		return true
	})
	return creates && renames
}
