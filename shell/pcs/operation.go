package pcs

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
)

// operationCommands are those about a resource's operations.
func operationCommands() []command {
	return []command{
		{path: "resource op add", maxArgs: unlimited, usage: "<resource id> <operation action> [operation properties]", run: by(resources.addOp)},
		{path: "resource op delete", maxArgs: unlimited, usage: "<resource id> <operation action> [<operation properties>...] | <operation id>", run: by(resources.deleteOp)},
		{path: "resource op remove", maxArgs: unlimited, usage: "<resource id> <operation action> [<operation properties>...] | <operation id>", run: by(resources.deleteOp)},
	}
}

// opWords writes an operation in one line, with its options and its id.
func opWords(op *cib.Elem, id bool) string {
	words := []string{op.Get("name"), "interval=" + op.Get("interval")}
	for _, a := range op.Attrs() {
		if !slices.Contains([]string{"id", "name", "interval"}, a.Name) {
			words = append(words, a.Name+"="+spaced(a.Value))
		}
	}
	for _, p := range pairsOf(op, "instance_attributes") {
		words = append(words, p.name+"="+spaced(p.value))
	}
	if id {
		words = append(words, "("+op.ID()+")")
	}
	return strings.Join(words, " ")
}

// another refuses one more operation of a name, unless it is wanted by force.
func (s resources) another(rsc string, o operation, ops *cib.Elem) error {
	var named, same []string
	for op := range ops.Named("op") {
		if op.Get("name") != o.name {
			continue
		}
		have, _ := value(pairsOf(op, "instance_attributes"), "OCF_CHECK_LEVEL")
		if level, _ := value(o.opts, "OCF_CHECK_LEVEL"); o.name != "monitor" || hasRoleOf(op, o) && level == have {
			named = append(named, opWords(op, true))
		}
		if normalInterval(op.Get("interval")) == normalInterval(interval(o)) {
			same = append(same, opWords(op, true))
		}
	}
	switch {
	case s.opt.has("force"):
		return nil
	case len(same) > 0:
		return fmt.Errorf("operation %s with interval %s already specified for %s:\n%s", o.name, interval(o), rsc, strings.Join(same, "\n"))
	case len(named) > 0:
		return fmt.Errorf("operation %s already specified for %s, use --force to override:\n%s", o.name, rsc, strings.Join(named, "\n"))
	}
	return nil
}

// addOp gives a resource one more operation.
func (s resources) addOp(args []string) error {
	if err := need(args, 2, -1, "resource op add"); err != nil {
		return err
	}
	p := s.exact(args[0])
	if p == nil || p.Elem.Name() != "primitive" {
		return fmt.Errorf("Unable to find resource: %s", args[0])
	}
	opts, err := pairs(s.keepPairs(args[2:]))
	if err != nil {
		return err
	}
	o := operation{args[1], opts}
	if s.judgeOp(&o, nil); s.wrong > 0 {
		return errDone
	}
	ops := p.Elem.Child("operations")
	if err := s.another(args[0], o, ops); err != nil {
		return err
	}
	e := s.addedOp(args[0], o)
	if ops == nil {
		s.set(p, p.Elem.Append(cib.New("operations").Append(e)))
		return nil
	}
	s.set(p, p.Elem.Put(ops.Append(e)))
	return nil
}

// deleteOp removes operations, by id or by resource, name and options.
func (s resources) deleteOp(args []string) error {
	if err := need(args, 1, -1, "resource op delete"); err != nil {
		return err
	}
	if len(args) == 1 {
		return s.deleteOps(func(_ string, op *cib.Elem) bool { return op.ID() == args[0] }, fmt.Sprintf("unable to find operation id: %s", args[0]))
	}
	if s.exact(args[0]) == nil {
		return fmt.Errorf("Unable to find resource: %s", args[0])
	}
	opts, err := pairs(args[2:])
	if err != nil {
		return err
	}
	fits := func(rsc string, op *cib.Elem) bool {
		return rsc == args[0] && op.Get("name") == args[1] && !slices.ContainsFunc(opts, func(p pair) bool {
			v, _ := value(pairsOf(op, "instance_attributes"), p.name)
			return op.Get(p.name) != p.value && v != p.value
		})
	}
	// pcs requires all properties of the operation. Fewer suffice here if they select only one.
	matching := s.exact(args[0]).Elem.Child("operations").Kids()
	matching = slices.DeleteFunc(slices.Clone(matching), func(op *cib.Elem) bool { return !fits(args[0], op) })
	if len(opts) > 0 && len(matching) > 1 {
		fits = func(_ string, op *cib.Elem) bool {
			return slices.Contains(matching, op) && len(op.Attrs()) == len(opts)+2 // with id and name
		}
	}
	return s.deleteOps(fits, fmt.Sprintf("Unable to find operation matching: %s", strings.Join(args[1:], " ")))
}

// deleteOps removes the operations that fit; missing is the error if there is none.
func (s resources) deleteOps(fits func(rsc string, op *cib.Elem) bool, missing string) error {
	found := false
	for _, e := range allPrimitives(s.conf("resources")) {
		ops := e.Child("operations")
		if ops == nil || !slices.ContainsFunc(ops.Kids(), func(op *cib.Elem) bool { return fits(e.ID(), op) }) {
			continue
		}
		found = true
		id := e.ID()
		s.change(id, func(e *cib.Elem) *cib.Elem {
			return e.Put(ops.Drop(func(op *cib.Elem) bool { return fits(id, op) }))
		})
	}
	if !found {
		return fmt.Errorf("%s", missing)
	}
	return nil
}

// allPrimitives are all primitives of a section.
func allPrimitives(section *cib.Elem) []*cib.Elem {
	var out []*cib.Elem
	for _, k := range inner(section) {
		out = append(out, primitives(k)...)
	}
	return out
}

// normalInterval returns a form in which equal intervals are equal.
func normalInterval(text string) string {
	if d, err := cib.ParseDuration(text); err == nil {
		return d.String()
	}
	return text
}

// addedOp is opElem with the IDs that pcs uses when it changes an existing resource.
func (s *shell) addedOp(rsc string, o operation) *cib.Elem {
	e := s.opElem(rsc, operation{o.name, without(o.opts, "OCF_CHECK_LEVEL")})
	level, deep := value(o.opts, "OCF_CHECK_LEVEL")
	if !deep {
		return e
	}
	set := cib.New("instance_attributes", attr("id", "params-"+e.ID()))
	return e.Append(set.Append(cib.New("nvpair", attr("id", e.ID()+"-OCF_CHECK_LEVEL-"+idWord(level)), attr("name", "OCF_CHECK_LEVEL"), attr("value", level))))
}

// hasRoleOf tells whether an existing operation is for the same role as a new one.
func hasRoleOf(op *cib.Elem, o operation) bool {
	return orStarted(cib.ModernRole(op.Get("role"))) == orStarted(roleOf(o))
}
