// Package change parses crm text or CIB XML as a change to a CIB, and validates the result.
package change

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/internal/pure/ownership"
	"mainstay/shell/crm"
)

// Change is a proposed change to the configuration, with the problems found in it.
type Change struct {
	Edits    []cib.Edit
	After    *cib.Elem      // the document that results; nil if it could not be made
	lines    map[string]int // of objects in the text, by id
	Problems []cib.Problem
	Broken   bool // the text cannot be loaded, not even by force

	Notes []string        // what is kept, and what changes besides intent
	Scope ownership.Scope // with which to submit the edits
}

// fail notes an error that leaves no configuration to judge.
func (c *Change) fail(p cib.Problem) {
	p.Severity = cib.Error
	c.Problems = append(c.Problems, p)
	c.Broken = true
}

// replacedSections are the parts of the configuration that a replacing load replaces. Nodes
// are merged instead: the cluster itself writes them.
var replacedSections = []string{"crm_config", "resources", "constraints", "fencing-topology", "rsc_defaults", "op_defaults", "acls", "tags", "alerts"}

// Parse reads crm text or XML as a change to root. With replace, objects that are not in the
// text are deleted.
func Parse(root *cib.Elem, text []byte, replace bool) *Change {
	c := &Change{lines: map[string]int{}}
	if bytes.HasPrefix(bytes.TrimSpace(text), []byte("<")) {
		c.applyXML(root, text, replace)
	} else {
		c.readCRM(root, string(text), replace)
	}
	if c.After != nil && c.After.Bytes() > cib.MaxBytes {
		c.fail(cib.Problem{Msg: fmt.Sprintf("the configuration would be %d bytes; the limit is %d", c.After.Bytes(), cib.MaxBytes), Remedy: "reduce the size of the configuration"})
	}
	if replace && c.After != nil {
		if p := crm.Erasure(root, c.After); p != nil {
			c.Problems = append(c.Problems, *p)
		}
	}
	return c
}

// applyXML reads XML and makes the document that results.
func (c *Change) applyXML(root *cib.Elem, text []byte, replace bool) {
	edits := c.readXML(text, root.Get("validate-with"))
	if c.Broken {
		return
	}
	start := root
	if replace {
		start = emptied(root, edits)
	}
	after, err := cib.Apply(start, edits)
	if err != nil {
		c.fail(cib.Problem{Msg: err.Error()})
		return
	}
	after, notes := cib.Convert(after)
	c.After, c.Problems = after, append(c.Problems, notes...)
	if d := cib.DiffUnversioned(root, after); d != nil {
		c.Edits = []cib.Edit{{Op: cib.OpPatch, Elem: d}}
	}
}

// emptied returns root without the parts that a replacing load redefines. As with crm text, that includes
// the attributes of the nodes that it mentions. Sections keep their order, because ACLs restrict a move.
func emptied(root *cib.Elem, edits []cib.Edit) *cib.Elem {
	mentioned := map[string]bool{"crm_config": true, "resources": true, "constraints": true}
	nodes := root.Path("configuration", "nodes")
	for _, e := range edits {
		mentioned[e.Elem.Name()] = true
		for n := range e.Elem.Named("node") {
			if old := nodes.ChildID("node", n.ID()); old != nil {
				nodes = nodes.Put(old.WithKids(nil))
			}
		}
	}
	var sections []*cib.Elem
	for _, s := range root.Child("configuration").Kids() {
		switch {
		case s.Name() == "nodes":
			sections = append(sections, nodes)
		case !slices.Contains(replacedSections, s.Name()):
			sections = append(sections, s)
		case mentioned[s.Name()]:
			sections = append(sections, cib.New(s.Name()))
		}
	}
	return root.Put(root.Child("configuration").WithKids(sections))
}

// readCRM reads crm configuration text.
func (c *Change) readCRM(root *cib.Elem, text string, replace bool) {
	mode := crm.Update
	if replace {
		mode = crm.Replace
	}
	c.After, c.Edits, c.Problems = crm.Load(text, root, mode)
	c.Broken = c.After == nil
	statements, _ := crm.Parse(text)
	for _, s := range statements {
		if s.ID != "" {
			c.lines[s.ID] = s.Line
		}
	}
}

// readXML reads a whole CIB, a section, or one element of a section. A CIB of an older
// vocabulary is upgraded to that of the document that it goes into.
func (c *Change) readXML(text []byte, vocabulary string) []cib.Edit {
	doc, err := cib.Parse(text)
	if err != nil {
		p := cib.Problem{Msg: err.Error()}
		var syntax *cib.SyntaxError
		if errors.As(err, &syntax) {
			p.Line, p.Msg = syntax.Line, syntax.Msg
		}
		c.fail(p)
		return nil
	}
	doc.Walk(func(e *cib.Elem) bool {
		if id := e.ID(); id != "" && c.lines[id] == 0 {
			c.lines[id] = e.Line()
		}
		return e.Name() != "status"
	})
	switch doc.Name() {
	case "cib":
		if strings.HasPrefix(vocabulary, "pacemaker-") && doc.Get("validate-with") != "" {
			if doc, err = cib.UpgradeTo(doc, vocabulary); err != nil {
				c.fail(cib.Problem{Msg: err.Error()})
				return nil
			}
		}
		return c.sectionEdits(doc.Child("configuration"))
	case "configuration":
		return c.sectionEdits(doc)
	case "status":
		c.fail(cib.Problem{Line: doc.Line(), Msg: "cannot load a status section: the cluster maintains it", Remedy: "load only the configuration section"})
		return nil
	}
	return []cib.Edit{{Op: cib.OpModify, Elem: doc}}
}

// sectionEdits merges every section of a configuration.
func (c *Change) sectionEdits(conf *cib.Elem) []cib.Edit {
	if conf == nil {
		c.fail(cib.Problem{Msg: "the CIB has no <configuration> section"})
		return nil
	}
	var edits []cib.Edit
	for _, s := range conf.Kids() {
		if s.Name() != cib.CommentName {
			edits = append(edits, cib.Edit{Op: cib.OpModify, Scope: s.Name(), Elem: s})
		}
	}
	return edits
}

// WithStatus returns the resulting CIB with the status section of text, if text is a complete
// CIB.
func (c *Change) WithStatus(text []byte) *cib.Elem {
	doc, err := cib.Parse(text)
	if err != nil || doc.Name() != "cib" || doc.Child("status") == nil {
		return c.After
	}
	return c.After.Put(doc.Child("status"))
}
