package promises

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// TestRunbook fails for every alarm that the daemon can raise and docs/operations.md has
// no section about.
func TestRunbook(t *testing.T) {
	page, err := os.ReadFile("../../../docs/operations.md")
	if err != nil {
		t.Fatal(err)
	}
	kinds := slices.Concat(raised(t, "../../../engine"), linkAlarms(t))
	services, err := filepath.Glob("../../../internal/node/*/*.go")
	if err != nil || len(services) == 0 {
		t.Fatalf("no packages below internal/node: %v", err)
	}
	dirs := []string{"../../../internal/node"}
	for _, file := range services {
		dirs = append(dirs, filepath.Dir(file))
	}
	for _, dir := range slices.Compact(dirs) {
		kinds = append(kinds, raised(t, dir)...)
	}
	if len(kinds) < 15 {
		t.Fatalf("only %d alarms were found in the code: %q", len(kinds), kinds)
	}
	for _, kind := range kinds {
		if !strings.Contains(string(page), "\n### "+kind+"\n") {
			t.Errorf("docs/operations.md has no section %q", kind)
		}
	}
}

// sources parses the files of a package without its tests.
func sources(t *testing.T, dir string) []*ast.File {
	names, err := filepath.Glob(dir + "/*.go")
	if err != nil || len(names) == 0 {
		t.Fatalf("no sources in %s: %v", dir, err)
	}
	var out []*ast.File
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		f, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, f)
	}
	return out
}

// constants finds the string constants of a package, those of one type if it is not "".
func constants(files []*ast.File, ofType string) map[string]string {
	out := map[string]string{}
	for _, f := range files {
		ast.Inspect(f, func(n ast.Node) bool {
			s, ok := n.(*ast.ValueSpec)
			if !ok || len(s.Names) != 1 || len(s.Values) != 1 {
				return true
			}
			typed, _ := s.Type.(*ast.Ident)
			if text, ok := literal(s.Values[0]); ok && (ofType == "" || typed != nil && typed.Name == ofType) {
				out[s.Names[0].Name] = text
			}
			return true
		})
	}
	return out
}

func literal(e ast.Expr) (string, bool) {
	l, ok := e.(*ast.BasicLit)
	if !ok || l.Kind != token.STRING {
		return "", false
	}
	s, err := strconv.Unquote(l.Value)
	return s, err == nil
}

// raised finds the kinds of the alarms that a package makes: ops.Alarm{Kind: …}.
func raised(t *testing.T, dir string) []string {
	files := sources(t, dir)
	names := constants(files, "")
	var out []string
	for _, f := range files {
		ast.Inspect(f, func(n ast.Node) bool {
			c, ok := n.(*ast.CompositeLit)
			if !ok || !isAlarm(c.Type) {
				return true
			}
			for _, e := range c.Elts {
				kv, ok := e.(*ast.KeyValueExpr)
				if !ok {
					continue
				}
				if key, ok := kv.Key.(*ast.Ident); !ok || key.Name != "Kind" {
					continue
				}
				text, known := literal(kv.Value)
				if id, ok := kv.Value.(*ast.Ident); ok {
					text, known = names[id.Name], true
				}
				if known {
					out = append(out, text)
				}
			}
			return true
		})
	}
	return out
}

func isAlarm(e ast.Expr) bool {
	s, ok := e.(*ast.SelectorExpr)
	if !ok {
		return false
	}
	x, _ := s.X.(*ast.Ident)
	return s.Sel.Name == "Alarm" && x != nil && x.Name == "ops"
}

// linkAlarms are the alarms of the links, which the daemon passes on.
func linkAlarms(t *testing.T) []string {
	var out []string
	for _, kind := range constants(sources(t, "../../../internal/adapter/wire"), "Kind") {
		out = append(out, kind)
	}
	slices.Sort(out)
	return out
}
