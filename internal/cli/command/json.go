package command

import (
	"encoding/json"
	"errors"
	"reflect"

	"github.com/spf13/cobra"

	"mainstay/cib"
	"mainstay/conf"
)

// formatFlag is the value of --output; it is true for JSON.
type formatFlag bool

// Set implements pflag.Value.
func (f *formatFlag) Set(format string) error {
	if format != "text" && format != "json" {
		return errors.New("expected text or json")
	}
	*f = format == "json"
	return nil
}

// String implements pflag.Value.
func (f *formatFlag) String() string {
	if *f {
		return "json"
	}
	return "text"
}

// Type implements pflag.Value.
func (*formatFlag) Type() string { return "string" }

// JSONFlag adds --output, which sets b.JSON, to c, and returns c.
func (b *Base) JSONFlag(c *cobra.Command) *cobra.Command {
	c.Flags().VarP((*formatFlag)(&b.JSON), "output", "o", "output format: text or json")
	return c
}

// Object is a result that needs no type of its own.
type Object = map[string]any

// PrintJSON prints the result of a query. An empty list is [], so that scripts can iterate over it.
func (b *Base) PrintJSON(result any) error {
	out := json.NewEncoder(b.Stdout)
	out.SetIndent("", "  ")
	out.SetEscapeHTML(false)
	return out.Encode(replaceNilLists(result))
}

func replaceNilLists(value any) any {
	switch x := value.(type) {
	case Object:
		for name, field := range x {
			x[name] = replaceNilLists(field)
		}
	case []Object:
		for _, item := range x {
			replaceNilLists(item)
		}
	}
	if v := reflect.ValueOf(value); v.Kind() == reflect.Slice && v.IsNil() {
		return []any{}
	}
	return value
}

// PrintField prints one field of a JSON document.
func (b *Base) PrintField(document, name string) error {
	var fields map[string]json.RawMessage
	if err := json.Unmarshal([]byte(document), &fields); err != nil {
		return err
	}
	return b.PrintJSON(fields[name])
}

// PrintLines prints a list with one item per line, or as JSON.
func (b *Base) PrintLines(lines []string) error {
	if b.JSON {
		return b.PrintJSON(lines)
	}
	for _, line := range lines {
		b.Printf("%s\n", line)
	}
	return nil
}

// ConvertElement returns the JSON form of an XML element, without comments.
func ConvertElement(e *cib.Elem) Object {
	attributes := map[string]string{}
	for _, a := range e.Attrs() {
		attributes[a.Name] = a.Value
	}
	var children []Object
	for _, child := range e.Kids() {
		if child.Name() != cib.CommentName {
			children = append(children, ConvertElement(child))
		}
	}
	out := Object{"element": e.Name(), "attributes": attributes, "children": children}
	if e.Text() != "" {
		out["text"] = e.Text()
	}
	return out
}

// ConvertProblems returns the JSON form of a check of configuration files.
func ConvertProblems(problems []conf.Problem) Object {
	var list []Object
	for _, p := range problems {
		list = append(list, Object{"file": p.File, "line": p.Line, "severity": p.Severity, "key": p.Key,
			"text": p.Msg, "remedy": p.Remedy})
	}
	return Object{"valid": !conf.Failed(problems), "problems": list}
}
