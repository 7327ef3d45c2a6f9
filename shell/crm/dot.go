package crm

import (
	"fmt"
	"strings"

	"mainstay/cib"
)

// Dot draws the resources and constraints of a CIB in the language of Graphviz. Groups, clones
// and bundles are boxes around their members.
func Dot(root *cib.Elem) string {
	var b strings.Builder
	b.WriteString("digraph configuration {\n")
	conf := root.Child("configuration")
	for n := range conf.Child("nodes").Named("node") {
		fmt.Fprintf(&b, "  %q [label=%q shape=box];\n", "node "+n.Get("uname"), n.Get("uname"))
	}
	drawResources(&b, conf.Child("resources"), "  ")
	for _, c := range conf.Child("constraints").Kids() {
		drawConstraint(&b, c)
	}
	return b.String() + "}\n"
}

func drawResources(b *strings.Builder, parent *cib.Elem, indent string) {
	for _, e := range parent.Kids() {
		switch {
		case e.Name() == "primitive" || e.Name() == "template":
			fmt.Fprintf(b, "%s%q [label=%q];\n", indent, e.ID(), e.ID()+"\n"+e.Get("type")+e.Get("template"))
		case isResource(e.Name()):
			fmt.Fprintf(b, "%ssubgraph %q {\n%[1]s  %[3]q [label=%q shape=plaintext];\n", indent, "cluster_"+e.ID(), e.ID(), e.Name()+" "+e.ID())
			drawResources(b, e, indent+"  ")
			b.WriteString(indent + "}\n")
		}
	}
}

// drawConstraint draws an arrow for a constraint between two objects. Any other constraint is
// a note with a line to each of its resources.
func drawConstraint(b *strings.Builder, c *cib.Elem) {
	label := strings.TrimSpace(kindOfElem(c) + " " + c.Get("score") + c.Get("kind") + c.Get("ticket"))
	switch {
	case c.Name() == cib.CommentName:
	case c.Get("first") != "":
		fmt.Fprintf(b, "  %q -> %q [label=%q];\n", c.Get("first"), c.Get("then"), label)
	case c.Get("with-rsc") != "":
		fmt.Fprintf(b, "  %q -> %q [label=%q style=dashed];\n", c.Get("rsc"), c.Get("with-rsc"), label)
	case c.Get("rsc") != "" && c.Get("node") != "":
		fmt.Fprintf(b, "  %q -> %q [label=%q style=dotted];\n", c.Get("rsc"), "node "+c.Get("node"), label)
	default:
		fmt.Fprintf(b, "  %q [label=%q shape=note];\n", c.ID(), c.ID()+"\n"+label)
		c.Walk(func(e *cib.Elem) bool {
			rsc := e.Get("rsc")
			if e.Name() == "resource_ref" {
				rsc = e.ID()
			}
			if rsc != "" {
				fmt.Fprintf(b, "  %q -> %q [arrowhead=none style=dotted];\n", c.ID(), rsc)
			}
			return true
		})
	}
}
