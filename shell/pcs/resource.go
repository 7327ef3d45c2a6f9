package pcs

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
)

// resources has the commands about resources that there are.
type resources struct{ *shell }

// resourceCommands are those about single resources.
func resourceCommands() []command {
	return []command{
		{path: "resource", options: "hide-inactive", usage: "[status [<resource id>] [node=<node>] [--hide-inactive]]", run: by(overview.resourceStatus)},
		{path: "resource status", maxArgs: 2, options: "hide-inactive", usage: "-", run: by(overview.resourceStatus)},
		{path: "resource show", maxArgs: unlimited, options: "full groups hide-inactive output-format", usage: "-", run: by(overview.resourceShow)},
		{path: "resource config", maxArgs: unlimited, options: "output-format", usage: "[--output-format text|cmd|json] [<resource id>]...", run: configOf(false)},
		{path: "resource create", maxArgs: unlimited, options: "future group before after clone master disabled no-default-ops agent-validation wait", usage: "<resource id> [<standard>:[<provider>:]]<type> [resource options] [op <operation action> <operation options>...] [meta <meta options>...] [clone [<clone id>] [<clone options>] | promotable [<clone id>] [<promotable options>] | --group <group id> [--before <resource id> | --after <resource id>] | bundle <bundle id>] [--disabled] [--no-default-ops] [--future] [--wait[=n]]", run: by(building.create)},
		{path: "resource delete", maxArgs: unlimited, options: "wait", usage: "<resource id|group id|bundle id|clone id>", run: by(resources.remove)},
		{path: "resource remove", maxArgs: unlimited, options: "wait", usage: "<resource id|group id|bundle id|clone id>", run: by(resources.remove)},
		{path: "resource enable", maxArgs: unlimited, options: "wait", usage: "<resource id | tag id>... [--wait[=n]]", run: by(resources.enable)},
		{path: "resource disable", maxArgs: unlimited, options: "safe brief no-strict simulate wait", usage: "<resource id | tag id>... [--safe [--brief] [--no-strict]] [--simulate [--brief]] [--wait[=n]]", run: (*shell).disable},
		{path: "resource safe-disable", maxArgs: unlimited, options: "safe brief no-strict simulate wait", usage: "<resource id | tag id>... [--brief] [--no-strict] [--simulate [--brief]] [--wait[=n]]", run: (*shell).disableSafely},
		{path: "resource update", maxArgs: unlimited, options: "agent-validation wait", usage: "<resource id> [resource options] [op <operation action> <operation options>...] [meta <meta options>...] [--wait[=n]]", run: updateOf(false)},
		{path: "resource meta", maxArgs: unlimited, options: "wait", usage: "<resource id | group id | clone id> <meta options> [--wait[=n]]", run: by(resources.setMeta)},
		{path: "resource manage", maxArgs: unlimited, options: "monitor", usage: "<resource id | tag id>... [--monitor]", run: by(resources.manage)},
		{path: "resource unmanage", maxArgs: unlimited, options: "monitor", usage: "<resource id | tag id>... [--monitor]", run: by(resources.unmanage)},
		{path: "resource utilization", maxArgs: unlimited, usage: "[<resource id> [<name>=<value> ...]]", run: by(resources.resourceUtilization)},
		{path: "resource relations", maxArgs: 1, options: "full", usage: "<resource id> [--full]", run: by(resources.relations)},
	}
}

// listed are the resources that names stand for: themselves, or what a tag lists.
func (s *shell) listed(names []string) ([]string, error) {
	var out []string
	for _, name := range names {
		switch tag := s.conf("tags").ChildID("tag", name); {
		case tag != nil:
			for ref := range tag.Named("obj_ref") {
				if s.exact(ref.ID()) == nil {
					s.fault("tag '%s' refers to '%s', which is not a resource", name, ref.ID())
				}
				out = append(out, ref.ID())
			}
		case s.exact(name) != nil:
			out = append(out, name)
		default:
			s.fault("bundle/clone/group/resource/tag '%s' does not exist", name)
		}
	}
	return out, s.verdict()
}

// change exchanges a resource for what edit makes of it.
func (s *shell) change(id string, edit func(*cib.Elem) *cib.Elem) {
	if p := s.exact(id); p != nil {
		s.set(p, edit(p.Elem))
	}
}

// metaOf sets meta attributes of a resource.
func (s *shell) metaOf(id string, ps ...pair) {
	s.change(id, func(e *cib.Elem) *cib.Elem { return s.withPairs(e, "meta_attributes", id+"-meta_attributes", ps) })
}

// around are a resource, what it is in and what is in it, as far as switching one on
// takes: a clone or bundle that is off keeps what is in it off.
func (s resources) around(id string) []string {
	out := []string{id}
	p := s.exact(id)
	if p.Up != nil && slices.Contains([]string{"clone", "master", "bundle"}, p.Up.Elem.Name()) {
		out = append(out, p.Up.Elem.ID())
	}
	if slices.Contains([]string{"clone", "master", "bundle"}, p.Elem.Name()) {
		for _, k := range inner(p.Elem) {
			out = append(out, k.ID())
		}
	}
	return out
}

// enable lets resources start.
func (s resources) enable(args []string) error {
	if len(args) == 0 {
		return usageError{"resource enable"}
	}
	ids, err := s.listed(args)
	if err != nil {
		return err
	}
	for _, id := range ids {
		for _, x := range s.around(id) {
			s.metaOf(x, pair{"target-role", ""})
		}
	}
	for _, id := range ids {
		if !option.IsManaged.Get(resolve.AsWritten(s.root).OwnMeta(s.exact(id).Elem)) {
			s.warn("Warning: '%s' is unmanaged", id)
		}
	}
	return s.waitingFor(true, ids...)
}

// disable has resources stop and stay stopped.
func (s *shell) disable(args []string) error {
	if len(args) == 0 {
		return fmt.Errorf("You must specify resource(s) to disable")
	}
	if err := s.disableOptions(); err != nil {
		return err
	}
	ids, err := s.listed(args)
	if err != nil {
		return err
	}
	for _, id := range ids {
		s.metaOf(id, pair{"target-role", "Stopped"})
		if !option.IsManaged.Get(resolve.AsWritten(s.root).OwnMeta(s.exact(id).Elem)) {
			s.warn("Warning: '%s' is unmanaged", id)
		}
	}
	if err := s.tryDisable(ids); err != nil || s.opt.has("simulate") {
		return err
	}
	return s.waitingFor(false, ids...)
}

// manage lets the cluster start and stop resources again.
func (s resources) manage(args []string) error {
	if len(args) == 0 {
		return usageError{"resource manage"}
	}
	ids, err := s.listed(args)
	if err != nil {
		return err
	}
	for _, id := range ids {
		p := s.exact(id)
		up := []string{id}
		for at := p.Up; at != nil && at.Elem.Name() != "resources"; at = at.Up {
			up = append(up, at.Elem.ID())
		}
		for _, k := range primitives(p.Elem) {
			up = append(up, k.ID())
		}
		for _, k := range inner(p.Elem) {
			up = append(up, k.ID())
		}
		for _, x := range up {
			s.metaOf(x, pair{"is-managed", ""})
		}
		for _, k := range primitives(p.Elem) {
			switch on := switchedOn(k); {
			case s.opt.has("monitor"):
				s.change(k.ID(), func(e *cib.Elem) *cib.Elem { return monitors(e, true) })
			case !on:
				s.warn("Warning: Resource '%s' has no enabled monitor operations", k.ID())
			}
		}
	}
	return nil
}

// switchedOn tells whether a resource has a monitor that runs, or none at all.
func switchedOn(e *cib.Elem) bool {
	any := false
	for op := range e.Child("operations").Named("op") {
		if op.Get("name") != "monitor" {
			continue
		}
		if on, err := cib.ParseBool(op.Get("enabled")); err != nil || on {
			return true
		}
		any = true
	}
	return !any
}

// monitors switches a resource's recurring monitors.
func monitors(e *cib.Elem, on bool) *cib.Elem {
	ops := e.Child("operations")
	kids := slices.Clone(ops.Kids())
	for i, op := range kids {
		switch {
		case op.Get("name") != "monitor":
		case on:
			kids[i] = op.Without("enabled")
		default:
			kids[i] = op.With("enabled", "false")
		}
	}
	if ops == nil {
		return e
	}
	return e.Put(ops.WithKids(kids))
}

// unmanage has the cluster leave resources as they are.
func (s resources) unmanage(args []string) error {
	if len(args) == 0 {
		return usageError{"resource unmanage"}
	}
	ids, err := s.listed(args)
	if err != nil {
		return err
	}
	for _, id := range ids {
		if s.exact(id).Elem.Name() == "bundle" { // its containers must be unmanaged too
			s.metaOf(id, pair{"is-managed", "false"})
		}
		for _, k := range primitives(s.exact(id).Elem) {
			s.metaOf(k.ID(), pair{"is-managed", "false"})
			if s.opt.has("monitor") {
				s.change(k.ID(), func(e *cib.Elem) *cib.Elem { return monitors(e, false) })
			}
		}
	}
	return nil
}

// setMeta gives a resource meta attributes.
func (s resources) setMeta(args []string) error {
	if err := need(args, 2, -1, "resource meta"); err != nil {
		return err
	}
	ps, err := pairs(s.keepPairs(args[1:]))
	if err != nil {
		return err
	}
	if s.exact(args[0]) == nil {
		return fmt.Errorf("unable to find a resource/clone/group: %s", args[0])
	}
	s.metaOf(args[0], ps...)
	return s.waiting()
}

// updateOf changes parameters, operations and meta attributes of a resource.
func updateOf(stonith bool) func(*shell, []string) error {
	return func(s *shell, args []string) error {
		what := "resource"
		if stonith {
			what = "stonith"
		}
		if err := need(args, 2, -1, what+" update"); err != nil {
			return err
		}
		id := args[0]
		c := &creation{id: id}
		if err := s.readCreation(c, s.dropBareWords(id, args[1:])); err != nil {
			return err
		}
		p := s.exact(id)
		if p == nil || p.Elem.Name() == "group" || p.Elem.Name() == "bundle" || stonith && !isStonith(p.Elem) {
			return fmt.Errorf("Unable to find resource: %s", id)
		}
		switch {
		case c.wrap != "":
			return unexpected(c.wrap)
		case c.bundle != "":
			return unexpected("bundle")
		case len(c.ops) > 0 && p.Elem.Name() != "primitive":
			return fmt.Errorf("op settings must be changed on base resource, not the clone")
		}
		if p.Elem.Name() != "primitive" {
			s.metaOf(id, append(c.params, c.metas...)...)
			return s.waiting()
		}
		if err := s.judgeUpdate(c, p.Elem, what); err != nil {
			return err
		}
		e := s.withPairs(p.Elem, "instance_attributes", id+"-instance_attributes", c.params)
		e = s.withPairs(e, "meta_attributes", id+"-meta_attributes", c.metas)
		for _, o := range c.ops {
			if s.judgeOp(&o, nil); s.wrong > 0 {
				return errDone
			}
			e = s.replaceOp(e, o)
		}
		s.set(p, e)
		return s.waiting()
	}
}

// judgeUpdate compares the parameters that a resource will have with its agent's.
func (s *shell) judgeUpdate(c *creation, e *cib.Elem, what string) error {
	if len(c.params) == 0 {
		return nil
	}
	n := agent.Name{Class: e.Get("class"), Provider: e.Get("provider"), Type: e.Get("type")}
	m, err := s.c.Metadata(n)
	if err != nil {
		s.doubt("Agent '%s' is not installed or does not provide valid metadata: %v", n, err)
		return s.verdict()
	}
	old := pairsOf(e, "instance_attributes")
	all := slices.Clone(c.params)
	for _, p := range old {
		if _, changed := value(all, p.name); !changed && m.Parameter(p.name) != nil {
			all = append(all, p)
		}
	}
	s.judgeParams(n, m, all, what)
	s.checkUnique(c.id, n, m, all, c.params)
	if s.askAgent(n, all); s.wrong > 0 {
		return errDone
	}
	return nil
}

// replaceOp replaces the first operation with the same name and role, or else adds one. Among
// several, it prefers the one with the same interval.
func (s *shell) replaceOp(e *cib.Elem, o operation) *cib.Elem {
	ops := orNew(e.Child("operations"), "operations")
	kids := slices.Clone(ops.Kids())
	matches := func(k *cib.Elem) bool { return k.Get("name") == o.name && hasRoleOf(k, o) }
	at := slices.IndexFunc(kids, func(k *cib.Elem) bool {
		return matches(k) && normalInterval(k.Get("interval")) == normalInterval(interval(o))
	})
	if at < 0 {
		at = slices.IndexFunc(kids, matches)
	}
	if at >= 0 {
		fresh := &shell{root: withoutID(s.root, e.ID())} // the IDs of the old operation are free
		kids[at] = fresh.addedOp(e.ID(), o)
	} else {
		kids = append(kids, s.addedOp(e.ID(), o))
	}
	if e.Child("operations") == nil {
		return e.Append(ops.WithKids(kids))
	}
	return e.Put(ops.WithKids(kids))
}

// roleOf is the role of an operation.
func roleOf(o operation) string {
	v, _ := value(o.opts, "role")
	return v
}

// withoutID is a document without a resource.
func withoutID(root *cib.Elem, id string) *cib.Elem {
	s := &shell{root: root}
	if p := s.exact(id); p != nil {
		return p.Set(p.Elem.WithKids(nil))
	}
	return root
}

// resourceUtilization shows or changes what resources need.
func (s resources) resourceUtilization(args []string) error {
	if len(args) > 0 && (s.exact(args[0]) == nil || s.exact(args[0]).Elem.Name() != "primitive") {
		return fmt.Errorf("Unable to find a resource: %s", args[0])
	}
	if len(args) < 2 {
		s.print("Resource Utilization:\n")
		s.root.Path("configuration", "resources").Walk(func(e *cib.Elem) bool {
			if ps := pairsOf(e, "utilization"); e.Name() == "primitive" && len(ps) > 0 && (len(args) == 0 || args[0] == e.ID()) {
				s.print(" %s: %s\n", e.ID(), joined(ps))
			}
			return true
		})
		return nil
	}
	p := s.exact(args[0])
	ps, err := utilizations(args[1:])
	if err != nil {
		return err
	}
	s.set(p, s.withPairs(p.Elem, "utilization", args[0]+"-utilization", ps))
	return nil
}

// utilizations reads pairs whose values are whole numbers.
func utilizations(words []string) ([]pair, error) {
	ps, err := pairs(words)
	for _, p := range ps {
		if err == nil && p.value != "" && !isInteger(p.value) {
			err = fmt.Errorf("Value of utilization attribute must be integer: '%s=%s'", p.name, p.value)
		}
	}
	return ps, err
}

// remove deletes a resource with everything in it and all that refers to it.
func (s resources) remove(args []string) error {
	if err := need(args, 1, -1, "resource delete"); err != nil {
		return err
	}
	for i, id := range args {
		if s.exact(id) == nil {
			return fmt.Errorf("Resource '%s' does not exist.", id)
		}
		if slices.Contains(args[:i], id) {
			return fmt.Errorf("duplicate argument: '%s'", id)
		}
	}
	for _, id := range args {
		if p := s.exact(id); p != nil { // it may have been a member of an earlier one
			s.removeOne(p)
		}
	}
	if !s.opt.has("force") {
		s.stopFirst = args
	}
	return s.waiting()
}

// removeOne deletes one resource; the only one in a clone or a group takes that along.
func (s resources) removeOne(p *cib.Place) {
	e := p.Elem
	switch e.Name() {
	case "group":
		s.warn("Removing group: %s (and all resources within group)", e.ID())
		s.warn("Stopping all resources in group: %s...", e.ID())
	case "bundle":
		for _, k := range inner(e) {
			s.warn("Deleting bundle '%s' and its inner resource '%s'", e.ID(), k.ID())
		}
		if len(inner(e)) == 0 {
			s.warn("Deleting bundle '%s'", e.ID())
		}
	}
	gone := primitives(e)
	top := p
	for top.Up != nil && slices.Contains([]string{"clone", "master", "group"}, top.Up.Elem.Name()) && len(inner(top.Up.Elem)) == 1 {
		top = top.Up
	}
	var ids []string
	top.Elem.Walk(func(x *cib.Elem) bool {
		if slices.Contains([]string{"primitive", "group", "clone", "master", "bundle"}, x.Name()) && x.ID() != "" {
			ids = append(ids, x.ID())
		}
		return true
	})
	s.root = top.Set(nil)
	for i, k := range gone {
		for _, id := range ids {
			if id == k.ID() || i == len(gone)-1 && !isPrimitiveID(gone, id) {
				s.forget(id)
			}
		}
		last := i == len(gone)-1
		switch {
		case last && (e.Name() == "group" || e.Name() == "primitive" && top.Elem.Name() == "group"):
			s.warn("Deleting Resource (and group) - %s", k.ID())
		default:
			s.warn("Deleting Resource - %s", k.ID())
		}
	}
	if len(gone) == 0 {
		s.forget(e.ID())
	}
}

func isPrimitiveID(list []*cib.Elem, id string) bool {
	return slices.ContainsFunc(list, func(e *cib.Elem) bool { return e.ID() == id })
}

// forget removes what refers to a resource: constraints, places in sets, tags,
// fencing levels and permissions.
func (s *shell) forget(id string) {
	s.drop("constraints", func(c *cib.Elem) bool {
		named := slices.ContainsFunc([]string{"rsc", "with-rsc", "first", "then"}, func(a string) bool { return c.Get(a) == id })
		if named {
			s.warn("Removing Constraint - %s", c.ID())
		}
		return named
	})
	var kept []*cib.Elem
	changed := false
	for _, c := range s.conf("constraints").Kids() {
		next := s.unset(c, id)
		changed = changed || next != c
		if next != nil {
			kept = append(kept, next)
		}
	}
	if changed {
		s.putConf(s.conf("constraints").WithKids(kept))
	}
	s.forgetRefs(id)
}

// unset takes a resource out of a constraint's sets; nil if no set is left.
func (s *shell) unset(c *cib.Elem, id string) *cib.Elem {
	var kids []*cib.Elem
	touched := false
	for _, set := range c.Kids() {
		if set.Name() != "resource_set" || set.ChildID("resource_ref", id) == nil {
			kids = append(kids, set)
			continue
		}
		touched = true
		s.warn("Removing %s from set %s", id, set.ID())
		set = set.Drop(func(r *cib.Elem) bool { return r.ID() == id })
		if set.Child("resource_ref") == nil {
			s.warn("Removing set %s", set.ID())
			continue
		}
		kids = append(kids, set)
	}
	if !touched {
		return c
	}
	out := c.WithKids(kids)
	if out.Child("resource_set") == nil {
		s.warn("Removing constraint %s", c.ID())
		return nil
	}
	return out
}

// forgetRefs removes a resource from tags, fencing levels and permissions.
func (s *shell) forgetRefs(id string) {
	if s.root.Path("configuration", "tags") != nil {
		tags := s.conf("tags")
		kids := slices.Clone(tags.Kids())
		for i, t := range kids {
			kids[i] = t.Drop(func(r *cib.Elem) bool { return r.ID() == id })
		}
		kids = slices.DeleteFunc(kids, func(t *cib.Elem) bool { return t.Name() == "tag" && len(t.Kids()) == 0 })
		s.putConf(tags.WithKids(kids))
	}
	if topo := s.root.Path("configuration", "fencing-topology"); topo != nil {
		var kids []*cib.Elem
		for _, l := range topo.Kids() {
			left := slices.DeleteFunc(strings.Split(l.Get("devices"), ","), func(d string) bool { return d == id })
			if l.Name() != "fencing-level" || len(left) == len(strings.Split(l.Get("devices"), ",")) {
				kids = append(kids, l)
			} else if len(left) > 0 {
				kids = append(kids, l.With("devices", strings.Join(left, ",")))
			}
		}
		s.putConf(topo.WithKids(kids))
	}
	s.forgetPermissions(id)
}

// forgetPermissions removes the ACL permissions that refer to an element.
func (s *shell) forgetPermissions(id string) {
	acls := s.conf("acls")
	kids := slices.Clone(acls.Kids())
	for i, r := range kids {
		kids[i] = r.Drop(func(p *cib.Elem) bool { return p.Name() == "acl_permission" && p.Get("reference") == id })
	}
	if !slices.Equal(kids, acls.Kids()) {
		s.putConf(acls.WithKids(kids))
	}
}

// relations names what hangs together with a resource.
func (s resources) relations(args []string) error {
	if err := need(args, 1, 1, "resource relations"); err != nil {
		return err
	}
	p := s.exact(args[0])
	if p == nil {
		return fmt.Errorf("resource '%s' does not exist", args[0])
	}
	s.print("%s\n", args[0])
	var lines []string
	for at := p.Up; at != nil && at.Elem.Name() != "resources"; at = at.Up {
		lines = append(lines, "outer resource\n|     `- "+at.Elem.ID())
	}
	for _, k := range inner(p.Elem) {
		lines = append(lines, "inner resource\n|     `- "+k.ID())
	}
	for o := range s.conf("constraints").Named("rsc_order") {
		if first, then := o.Get("first"), o.Get("then"); first == args[0] || then == args[0] {
			lines = append(lines, fmt.Sprintf("order%s\n|  |  %s %s then %s %s", tail(o, s.opt.has("full")), action(o, "first"), first, action(o, "then"), then))
		}
	}
	for i, l := range lines {
		head := "|- "
		if i == len(lines)-1 {
			head, l = "`- ", strings.ReplaceAll(l, "\n|", "\n ")
		}
		s.print("%s%s\n", head, l)
	}
	return nil
}

// action is what an order constraint does with one of its sides.
func action(o *cib.Elem, side string) string {
	if a := o.Get(side + "-action"); a != "" {
		return a
	}
	return "start"
}
