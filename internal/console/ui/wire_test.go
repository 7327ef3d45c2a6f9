package ui_test

import (
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/internal/lab/rehearse"
	"mainstay/ops"
)

// TestWire writes the types of package ops as TypeScript has them: the compiler then finds
// each place of the page that a change of the API breaks.
func TestWire(t *testing.T) {
	s := script{known: map[reflect.Type]string{}}
	for _, shown := range []any{
		ops.Overview{}, ops.Survival{}, ops.Plan{}, ops.Applied{}, ops.Explanation{}, ops.Timing{}, ops.Agent{}, ops.Translated{},
		ops.Moment{}, ops.Difference{}, ops.Session{}, ops.Deed{}, ops.JoinToken{}, ops.Problem{}, ops.Forms{}, ops.Rehearsal{}, rehearse.Report{},
		ops.Credential{}, ops.OtherCluster{}, ops.Summary{}, ops.Tickets{}, ops.ReportFile{}, ops.OpenedReport{},
	} {
		s.name(reflect.TypeOf(shown))
	}
	text := "// Made of package ops by \"make console\"; change it there.\n\n" + strings.Join(s.types, "\n")
	if *write {
		if err := os.WriteFile("wire.ts", []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if have, err := os.ReadFile("wire.ts"); err != nil || string(have) != text {
		t.Errorf("wire.ts is not what package ops says (%v); %s", err, remedy)
	}
}

// script collects the declarations of named types.
type script struct {
	known map[reflect.Type]string
	types []string
}

// name returns how TypeScript calls a Go type, as it looks in JSON.
func (s *script) name(t reflect.Type) string {
	switch t {
	case reflect.TypeFor[time.Time](), reflect.TypeFor[*cib.Elem](), reflect.TypeFor[[]byte]():
		return "string"
	case reflect.TypeFor[*graph.Graph](), reflect.TypeFor[*cib.Version](): // nothing that the page looks at
		return "unknown"
	}
	switch t.Kind() {
	case reflect.Pointer:
		return s.name(t.Elem()) + " | null"
	case reflect.Slice, reflect.Array:
		of := s.name(t.Elem())
		if strings.Contains(of, " ") {
			of = "(" + of + ")"
		}
		return of + "[]"
	case reflect.Map:
		return "Record<string, " + s.name(t.Elem()) + ">"
	case reflect.Struct:
		if _, ok := s.known[t]; !ok {
			s.known[t] = t.Name()
			if t.PkgPath() == reflect.TypeFor[rehearse.Report]().PkgPath() { // both know outages
				s.known[t] = "Rehearsed" + t.Name()
			}
			s.declare(t)
		}
		return s.known[t]
	case reflect.String:
		return "string"
	case reflect.Bool:
		return "boolean"
	case reflect.Interface:
		return "unknown"
	}
	return "number"
}

// declare writes the declaration of a struct.
func (s *script) declare(t reflect.Type) {
	var fields strings.Builder
	extends := ""
	for i := range t.NumField() {
		f := t.Field(i)
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if f.Anonymous && name == "" {
			extends = " extends " + s.name(f.Type)
			continue
		}
		if !f.IsExported() || name == "-" {
			continue
		}
		if name == "" {
			name = f.Name
		}
		if strings.Contains(options, "omit") {
			name += "?"
		}
		kind := s.name(f.Type)
		if values := f.Tag.Get("enum"); values != "" && kind == "string" {
			kind = `"` + strings.ReplaceAll(values, ",", `" | "`) + `"`
		}
		if doc := f.Tag.Get("doc"); doc != "" {
			fmt.Fprintf(&fields, "  /** %s */\n", doc)
		}
		fmt.Fprintf(&fields, "  %s: %s\n", name, kind)
	}
	s.types = append(s.types, fmt.Sprintf("export interface %s%s {\n%s}\n", s.known[t], extends, fields.String()))
}
