package lint

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// Where a node's loop is, and what it touches the machine with: other nodes take one
// for dead whose loop waits.
const (
	loopPackage = "internal/node"
	loopType    = "Loop"
	handPackage = "internal/host/linux"
	handType    = "Machine"
)

// patient are the calls that may wait for something outside of this process, by package:
// whole packages (nil), or functions and methods by the beginning of their names.
var patient = map[string][]string{
	"net":                           {"Lookup", "Dial", "Resolve"},
	"net/http":                      nil,
	"os/exec":                       {"Run", "Wait", "Output", "CombinedOutput"},
	"os":                            {"ReadFile", "WriteFile", "Open", "Create", "Rename", "Remove", "Mkdir", "ReadDir", "Sync"},
	"time":                          {"Sleep"},
	"sync":                          {"Wait"},
	"github.com/google/renameio/v2": nil,
}

// unfollowed are methods of the host that may wait, and why the loop may call them.
var unfollowed = map[string]string{
	"Next":   "it is what the loop waits in",
	"Panic":  "the machine ends with it",
	"Disarm": "the daemon ends after it",
	"Arm":    "its marks are in /run, which is memory",
	"Feed":   "its marks are in /run, which is memory",
}

// waits looks for what may wait in the functions that the loop calls.
type waits struct {
	*Typed
	decls map[*types.Func]*ast.FuncDecl
	info  map[*types.Func]*types.Info
	seen  map[ast.Node]bool
	out   []Finding
}

// checkWaits follows the calls that start in the loop's own methods, and in what is given
// to it to be called by its package or one below. It does not follow goroutines, and functions that are handed to
// others of ours, who may call them elsewhere. A comment "//wait: …" excuses a line.
func (t *Typed) checkWaits() []Finding {
	w := &waits{Typed: t, decls: map[*types.Func]*ast.FuncDecl{}, info: map[*types.Func]*types.Info{}, seen: map[ast.Node]bool{}}
	var roots []*types.Func
	for _, p := range t.Packages {
		info := t.Info[p.Path]
		if info == nil {
			continue
		}
		for _, f := range p.Code() {
			for _, d := range f.AST.Decls {
				fn, ok := d.(*ast.FuncDecl)
				if !ok || fn.Body == nil {
					continue
				}
				def, ok := info.Defs[fn.Name].(*types.Func)
				if !ok {
					continue
				}
				w.decls[def], w.info[def] = fn, info
				if p.Path == loopPackage && receiver(def) == loopType {
					roots = append(roots, def)
				}
			}
		}
	}
	for _, fn := range roots {
		w.follow(fn, nil)
	}
	for _, p := range t.Packages {
		if info := t.Info[p.Path]; info != nil && strings.HasPrefix(p.Path+"/", loopPackage+"/") {
			for _, f := range p.Code() {
				w.given(f, info)
			}
		}
	}
	return w.out
}

// receiver is the name of the type that a method belongs to, "" of a function.
func receiver(fn *types.Func) string {
	recv := fn.Signature().Recv()
	if recv == nil {
		return ""
	}
	t := recv.Type()
	if p, ok := t.(*types.Pointer); ok {
		t = p.Elem()
	}
	if n, ok := t.(*types.Named); ok {
		return n.Obj().Name()
	}
	return ""
}

// given follows the functions that are assigned to fields of the loop, or registered with the bus.
func (w *waits) given(f *File, info *types.Info) {
	ast.Inspect(f.AST, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok && isRegistration(called(call.Fun, info)) {
			w.followHook(call.Args[len(call.Args)-1], info, "bus")
		}
		a, ok := n.(*ast.AssignStmt)
		if !ok || len(a.Lhs) != len(a.Rhs) {
			return true
		}
		for i, l := range a.Lhs {
			field, ok := l.(*ast.SelectorExpr)
			if !ok || !strings.HasSuffix(types.TypeString(info.TypeOf(field.X), nil), loopPackage+"."+loopType) {
				continue
			}
			w.followHook(a.Rhs[i], info, field.Sel.Name)
		}
		return true
	})
}

func isRegistration(fn *types.Func) bool {
	return fn != nil && fn.Pkg() != nil && fn.Pkg().Path() == ModuleName+"/"+loopPackage+"/bus" &&
		slices.Contains([]string{"Open", "OpenAddressed", "Follow"}, fn.Name())
}

func (w *waits) followHook(hook ast.Expr, info *types.Info, name string) {
	if lit, ok := hook.(*ast.FuncLit); ok {
		w.walk(lit.Body, info, []string{name})
	} else if fn := called(hook, info); fn != nil {
		w.follow(fn, []string{name})
	}
}

// called is the function or method that an expression names, or nil.
func called(x ast.Expr, info *types.Info) *types.Func {
	switch x := ast.Unparen(x).(type) {
	case *ast.Ident:
		fn, _ := info.Uses[x].(*types.Func)
		return fn
	case *ast.SelectorExpr:
		fn, _ := info.Uses[x.Sel].(*types.Func)
		return fn
	}
	return nil
}

// follow looks into a function of ours, reached by way of others. The work that the loop asks of
// its host, the real machine does.
func (w *waits) follow(fn *types.Func, way []string) {
	fn = fn.Origin()
	if w.decls[fn] == nil && fn.Pkg() != nil && strings.HasSuffix(fn.Pkg().Path(), "/internal/host") && unfollowed[fn.Name()] == "" {
		for real := range w.decls {
			if real.Name() == fn.Name() && receiver(real) == handType && strings.HasSuffix(real.Pkg().Path(), handPackage) {
				fn = real
			}
		}
	}
	d := w.decls[fn]
	if d == nil || w.seen[d] {
		return
	}
	w.seen[d] = true
	w.walk(d.Body, w.info[fn], append(slices.Clone(way), fn.Name()))
}

// walk looks for what waits in a body, and follows its calls.
func (w *waits) walk(body ast.Node, info *types.Info, way []string) {
	ast.Inspect(body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.GoStmt:
			return false
		case *ast.SelectStmt:
			if !slices.ContainsFunc(n.Body.List, func(s ast.Stmt) bool { return s.(*ast.CommClause).Comm == nil }) {
				w.say(n.Pos(), "select without default", way)
			}
			for _, s := range n.Body.List {
				for _, then := range s.(*ast.CommClause).Body {
					w.walk(then, info, way)
				}
			}
			return false
		case *ast.UnaryExpr:
			if n.Op == token.ARROW {
				w.say(n.Pos(), "<-", way)
			}
		case *ast.CallExpr:
			return w.call(n, info, way)
		}
		return true
	})
}

// call judges a call, and tells whether its arguments are to be looked at, too.
func (w *waits) call(n *ast.CallExpr, info *types.Info, way []string) bool {
	fn := called(n.Fun, info)
	if fn == nil || fn.Pkg() == nil {
		return true
	}
	path, ours := strings.CutPrefix(fn.Pkg().Path(), ModuleName+"/")
	if !ours {
		names, listed := patient[path]
		if listed && (names == nil || slices.ContainsFunc(names, func(s string) bool { return strings.HasPrefix(fn.Name(), s) })) {
			w.say(n.Pos(), fn.Pkg().Name()+"."+fn.Name(), way)
		}
		return true
	}
	if path == loopPackage+"/platform" && (fn.Name() == "Wait" || receiver(fn) == "Files") {
		w.say(n.Pos(), "platform."+fn.Name(), way)
	}
	w.follow(fn, way)
	for _, a := range n.Args {
		if _, handed := a.(*ast.FuncLit); !handed {
			w.walk(a, info, way)
		}
	}
	return false
}

func (w *waits) say(pos token.Pos, what string, way []string) {
	for _, p := range w.Packages {
		for _, f := range p.Code() {
			if f.AST.FileStart <= pos && pos <= f.AST.FileEnd {
				line, comments := w.lineOf(pos), w.commentLines(f)
				if strings.Contains(comments[line]+comments[line-1], "//wait: ") {
					return
				}
			}
		}
	}
	w.out = append(w.out, w.at("waits", pos, "%s may wait, and the node's loop with it (%s): do it beside the loop, or say why not in a comment //wait: …",
		what, strings.Join(way, " → ")))
}
