package crmtools

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/intent"
	"mainstay/internal/face"
	"mainstay/status"
	"mainstay/view"
)

// list is --list.
func (o *resourceOptions) list(w *world) error {
	opt := view.Options{Sections: map[view.Section]bool{view.Resources: true}, Inactive: true, HideHeaders: true, NoPlaces: true}
	if len(w.c.Resources) == 0 {
		o.printf("Full List of Resources:\n  * No resources\n")
		o.add(cib.New("resources").Append(cib.New("item").WithText("No resources")))
		return fail(face.NoSuch)
	}
	o.printf("%s", view.Text(w.f, opt))
	if o.xml() {
		kids := make([]*cib.Elem, 0, len(w.c.Resources))
		for _, r := range w.all() {
			kids = append(kids, view.XMLResource(w.f, r, true))
		}
		o.add(cib.New("resources").WithKids(kids))
	}
	return nil
}

// listRaw is --list-raw.
func (o *resourceOptions) listRaw(w *world) error {
	if len(w.c.Resources) == 0 {
		o.note("NO resources configured\n")
		return fail(face.NoSuch)
	}
	names := rawNames(w)
	o.lines(names)
	o.add(items("resource names", "resource", names))
	return nil
}

// rawNames are the names of all instances; of a bundle its parts come first, replica by replica,
// then what runs in them.
func rawNames(w *world) []string {
	var names, inner, address []string
	flush := func() { names, inner = append(names, inner...), nil }
	var top *status.Resource
	for _, i := range w.instances() {
		if i.Top != top {
			flush()
			top = i.Top
		}
		switch i.Part {
		case status.PartInner:
			inner = append(inner, i.Name)
		case status.PartIP:
			address = []string{i.Name}
		case status.PartContainer:
			names, address = append(append(names, i.Name), address...), nil
		default:
			names = append(names, i.Name)
		}
	}
	flush()
	return names
}

// locate is --locate.
func (o *resourceOptions) locate(w *world) {
	type at struct{ node, state string }
	var where []at
	list := w.of(o.rsc)
	inner := func(i instance) int { return map[bool]int{true: 1}[i.Part == status.PartInner] }
	slices.SortStableFunc(list, func(a, b instance) int { return inner(a) - inner(b) }) // of a bundle the containers are found first
	for _, i := range list {
		for _, p := range i.Places {
			a := at{node: p.Node}
			if p.Role == status.Promoted {
				a.state = "Promoted"
			}
			switch {
			case hasPlace(where, a, func(x, y at) bool { return x.node == y.node }):
			case i.Top.Kind != status.Primitive: // the last instance or member comes first
				where = append([]at{a}, where...)
			default:
				where = append(where, a)
			}
		}
	}
	e := element("nodes", "resource", o.rsc)
	var kids []*cib.Elem
	for _, a := range where {
		k := cib.New("node")
		if a.state != "" {
			k = k.With("state", "promoted")
		}
		kids = append(kids, k.WithText(a.node))
		switch {
		case o.quiet:
			o.printf("%s\n", a.node)
		case a.state != "":
			o.printf("resource %s is running on: %s %s\n", o.rsc, a.node, a.state)
		default:
			o.printf("resource %s is running on: %s\n", o.rsc, a.node)
		}
	}
	o.add(e.WithKids(kids))
	if len(where) == 0 && !o.quiet {
		o.warnf("resource %s is NOT running\n", o.rsc)
	}
}

// hasPlace tells whether something like a is in a list.
func hasPlace[T any](list []T, a T, same func(x, y T) bool) bool {
	for _, x := range list {
		if same(x, a) {
			return true
		}
	}
	return false
}

// queryXML prints how a resource is and how it is configured.
func (o *resourceOptions) queryXML(w *world, p *cib.Place) error {
	e := p.Elem
	number := ""
	inst := w.of(o.rsc)
	r := find(w.c.Resources, o.rsc)
	if e.Name() == "primitive" && len(inst) > 0 {
		r = inst[0].Resource
	}
	if (e.Name() == "primitive" || e.Name() == "group") && len(inst) > 0 {
		_, number, _ = strings.Cut(w.numbered(inst[0].Name), ":")
	}
	if o.command == "query-xml" {
		e = expanded(w.root, e)
	}
	if number != "" {
		e = ofInstance(e, number)
	}
	text := string(e.AppendXML(nil, true))
	if r != nil {
		o.printf("%s", view.ResourceLines(w.f, r))
		config := cib.New("resource_config")
		if state := view.XMLResource(w.f, r, false); r.Kind != status.Group || len(state.Kids()) > 0 {
			config = config.Append(state)
		}
		o.add(config.Append(o.cdata("xml", text)))
	}
	o.printf("Resource XML:\n%s", text)
	return nil
}

// ofInstance marks a primitive, or a group and its members, as those of an instance of a clone.
func ofInstance(e *cib.Elem, number string) *cib.Elem {
	for member := range e.Named("primitive") {
		e = e.Put(member.With("clone", number))
	}
	return e.With("clone", number)
}

// expanded is a primitive with what its template says, or any other element as it is.
func expanded(root, e *cib.Elem) *cib.Elem {
	name := e.Get("template")
	if name == "" {
		return e
	}
	tmpl := root.Path("configuration", "resources").ChildID("template", name)
	if tmpl == nil {
		return e
	}
	var attrs []cib.Attr
	attrs = append(attrs, cib.Attr{Name: "id", Value: e.ID()})
	for _, a := range tmpl.Attrs() {
		if a.Name != "id" {
			attrs = append(attrs, a)
		}
	}
	kids := append([]*cib.Elem{}, tmpl.Kids()...)
	for _, k := range e.Kids() {
		if k.Name() == "operations" {
			kids = mergeOperations(kids, k)
			continue
		}
		kids = append(kids, k)
	}
	return cib.New("primitive", attrs...).WithKids(kids)
}

// mergeOperations lays a resource's operations over those of its template: of two
// with the same name and interval the resource's own counts.
func mergeOperations(kids []*cib.Elem, own *cib.Elem) []*cib.Elem {
	same := func(a, b *cib.Elem) bool {
		return a.Get("name") == b.Get("name") && a.Get("interval") == b.Get("interval")
	}
	for i, k := range kids {
		if k.Name() != "operations" {
			continue
		}
		ops := append([]*cib.Elem{}, own.Kids()...)
		for _, op := range k.Kids() {
			if !hasPlace(ops, op, same) {
				ops = append(ops, op)
			}
		}
		kids[i] = own.WithKids(ops)
		return kids
	}
	return append(kids, own)
}

// listOperations is --list-operations and --list-all-operations.
func (o *resourceOptions) listOperations(w *world) {
	var list []*cib.Elem
	for state := range w.root.Child("status").Named("node_state") {
		node := state.Get("uname")
		if o.node != "" && node != o.node || !w.c.HistoryCounts(node) {
			continue
		}
		for lrm := range state.Path("lrm", "lrm_resources").Named("lrm_resource") {
			id := lrm.ID()
			if base, _, ok := strings.Cut(id, ":"); o.rsc != "" && id != o.rsc && (!ok || base != o.rsc) {
				continue
			}
			for _, op := range sortedOps(lrm, o.command == "list-operations") {
				list = append(list, o.operationElem(w, id, node, op))
			}
		}
	}
	if len(list) > 0 {
		o.add(cib.New("operations").WithKids(list))
	}
}

// operationElem writes one operation of the history, and prints it.
func (o *resourceOptions) operationElem(w *world, id, node string, op *cib.Elem) *cib.Elem {
	key := cmp.Or(op.Get("operation_key"), op.ID()) // old histories have no key
	state := statusText(op.Get("op-status"))
	e := element("operation", "op", key, "node", node, "call", op.Get("call-id"), "rc", op.Get("rc-code"), "status", state)
	when := ""
	if n, err := strconv.ParseInt(op.Get("last-rc-change"), 10, 64); err == nil && n > 0 {
		when = time.Unix(n, 0).In(o.env.Now().Location()).Format("Mon Jan _2 15:04:05 2006")
	}
	line := ""
	if inst := w.of(id); len(inst) > 0 {
		e = e.With("rsc", id).With("agent", threeParts(inst[0].Agent))
		line = view.ResourceWords(w.f, inst[0].Resource) + ": "
	} else {
		line = "Unknown resource " + id + ": "
	}
	if when != "" {
		e = e.With("last-rc-change", when).With("exec-time", op.Get("exec-time"))
		o.printf("%s%s (node=%s, call=%s, rc=%s, last-rc-change='%s', exec=%sms): %s\n", line, key, node, op.Get("call-id"), op.Get("rc-code"),
			when, op.Get("exec-time"), state)
	} else {
		o.printf("%s%s (node=%s, call=%s, rc=%s): %s\n", line, key, node, op.Get("call-id"), op.Get("rc-code"), state)
	}
	return e
}

// threeParts writes an agent's name with an empty place for the provider that its class lacks.
func threeParts(agent string) string {
	if class, kind, _ := strings.Cut(agent, ":"); !strings.Contains(kind, ":") {
		return class + "::" + kind
	}
	return agent
}

// why is --why.
func (o *resourceOptions) why(w *world) error {
	if o.rsc != "" {
		if _, err := intent.NeedResource(w.root, o.rsc); err != nil && len(w.of(o.rsc)) == 0 {
			return err
		}
	}
	top := cib.New("reason")
	switch {
	case o.rsc != "" && o.node != "":
		on := runsOn(w.of(o.rsc), o.node)
		if on {
			top = top.With("running_on", o.node)
			o.printf("Resource %s is running on host %s\n", w.numbered(o.rsc), o.node)
		} else {
			o.printf("Resource %s is %srunning on host %s\n", w.numbered(o.rsc), "not ", o.node)
		}
		top = top.Append(o.check(w, o.rsc))
	case o.rsc != "":
		on := runsOn(w.of(o.rsc), "")
		o.printf("Resource %s is %srunning\n", w.numbered(o.rsc), notIf(!on))
		top = top.With("running", yes(on)).Append(o.check(w, o.rsc))
	case o.node != "":
		top = top.Append(o.whyOnNode(w))
	default:
		list := cib.New("resources")
		for _, r := range w.all() {
			on := runsOn(w.of(r.ID), "")
			o.printf("Resource %s is %srunning\n", r.ID, notIf(!on))
			list = list.Append(element("resource", "id", r.ID, "running", yes(on)).Append(o.check(w, r.ID)))
		}
		top = top.Append(list)
	}
	o.add(top)
	return nil
}

// numbered is the name of the first instance, for what is inside of a clone.
func (w *world) numbered(id string) string {
	p := intent.Resource(w.root, id)
	if p == nil || strings.Contains(id, ":") {
		return id
	}
	for up := intent.Parent(p); up != nil; up = intent.Parent(up) {
		if up.Elem.Name() != "group" {
			return id + ":0"
		}
	}
	return id
}

// whyOnNode tells about everything that runs on a node.
func (o *resourceOptions) whyOnNode(w *world) *cib.Elem {
	list := cib.New("resources")
	for _, i := range w.instances() {
		if !runsOn([]instance{i}, o.node) {
			continue
		}
		o.printf("Resource %s is running on host %s\n", i.Name, o.node)
		list = list.Append(element("resource", "id", i.Name, "running", "true", "host", o.node).Append(o.check(w, i.BaseID)))
	}
	return list
}

// check tells what of the configuration keeps a resource from running.
func (o *resourceOptions) check(w *world, id string) *cib.Elem {
	p := intent.Resource(w.root, id)
	if p == nil {
		return element("check", "id", id)
	}
	id = intent.Outermost(p).Elem.ID() // which is told of
	e := element("check", "id", id)
	if role, ok := lookUp(w, p, intent.Meta, "target-role"); ok {
		switch strings.ToLower(role) {
		case "stopped":
			e = e.With("remain_stopped", "true")
			o.printf("Configuration specifies '%s' should remain stopped\n", id)
		case "unpromoted", "slave":
			if r := find(w.c.Resources, id); r == nil || !r.Promotable {
				break // there it means nothing
			}
			e = e.With("promotable", "false")
			o.printf("Configuration specifies '%s' should not be promoted\n", id)
		}
	}
	if managed, ok := lookUp(w, p, intent.Meta, "is-managed"); ok {
		if on, err := cib.ParseBool(managed); err == nil && !on {
			e = e.With("unmanaged", "true")
			o.printf("Configuration prevents cluster from stopping or starting unmanaged '%s'\n", id)
		}
	}
	if r := find(w.c.Resources, id); r != nil && r.LockedTo != "" {
		e = e.With("locked-to", r.LockedTo)
		o.printf("'%s' is locked to node %s due to shutdown\n", id, r.LockedTo)
	}
	if strategy := o.healthObstacle(w, p); strategy != "" {
		e = e.With("unhealthy", "true")
		o.printf("'%s' cannot run on unhealthy nodes due to node-health-strategy='%s'\n", id, strategy)
	}
	return e
}

// healthObstacle returns the node health strategy if it bans a resource from the node that -N
// names, or without -N from all nodes. Strategies with finite scores ban nothing by themselves.
func (o *resourceOptions) healthObstacle(w *world, p *cib.Place) string {
	strategy := option.NodeHealthStrategy.Get(w.config().Options())
	banned := map[string][]string{"migrate-on-red": {"red"}, "only-green": {"red", "yellow"}}[strategy]
	usable := func(n status.Node) bool {
		return (o.node == "" || n.Name == o.node) && !slices.Contains(banned, n.Health)
	}
	exempt := option.AllowUnhealthyNodes.Get(w.config().Resource(intent.Outermost(p).Elem.ID()).Meta())
	if banned == nil || exempt || len(w.c.Nodes) == 0 || slices.ContainsFunc(w.c.Nodes, usable) {
		return ""
	}
	return strategy
}

// runsOn tells whether one of some instances is active, on a node or anywhere.
func runsOn(list []instance, node string) bool {
	for _, i := range list {
		for _, p := range i.Places {
			if node == "" || p.Node == node {
				return true
			}
		}
	}
	return false
}

func notIf(b bool) string {
	if b {
		return "not "
	}
	return ""
}

// statusText is the word for an op-status of the history.
func statusText(n string) string {
	v, err := strconv.Atoi(n)
	if err != nil {
		return "UNKNOWN!"
	}
	return agent.Status(v).String()
}

// sortedOps lists the operations that a node did for a resource, by call, all or the active ones.
func sortedOps(lrm *cib.Elem, active bool) []*cib.Elem {
	ops := slices.Collect(lrm.Named("lrm_rsc_op"))
	call := func(op *cib.Elem) uint { n, _ := strconv.Atoi(op.Get("call-id")); return uint(n) } // -1 is under way, and last
	slices.SortStableFunc(ops, func(a, b *cib.Elem) int { return cmp.Compare(call(a), call(b)) })
	if !active {
		return ops
	}
	return activeOps(ops)
}

// activeOps leaves the operations since the last start: without one since the last promotion, or a
// monitor that found the resource active. If it was stopped later there are none.
func activeOps(ops []*cib.Elem) []*cib.Elem {
	start, stop, promoted, found := -1, -1, -1, -1
	for i, op := range ops {
		switch rc := op.Get("rc-code"); op.Get("operation") {
		case "stop":
			if op.Get("op-status") == "0" {
				stop = i
			}
		case "start", "migrate_from":
			start = i
		case "promote", "demote":
			promoted = i
		case "monitor":
			if found <= stop && (rc == "0" || rc == "8") {
				found = i
			}
		}
	}
	if start < 0 {
		start = promoted
	}
	if start < 0 {
		start = found
	}
	if start < stop {
		return nil
	}
	return ops[max(start, 0):]
}

func itoa(n int) string { return strconv.Itoa(n) }

// yes writes a boolean.
func yes(b bool) string { return strconv.FormatBool(b) }
