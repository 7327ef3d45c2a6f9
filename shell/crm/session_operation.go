package crm

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/intent"
)

// Trace selects the operations of a primitive whose agent calls are traced.
type Trace struct {
	Resource  string
	Operation string // "" is all of them; "probe" is the monitor with interval 0
	Interval  string // "" is any
	Dir       string // receives the traces
}

// normalize spells out a probe.
func (t Trace) normalize() Trace {
	if t.Operation == "probe" {
		t.Operation, t.Interval = "monitor", cmp.Or(t.Interval, "0")
	}
	return t
}

func (t Trace) matches(op *cib.Elem) bool {
	return op.Name() == "op" && (t.Operation == "" || op.Get("name") == t.Operation) && (t.Interval == "" || sameSpan(op.Get("interval"), t.Interval))
}

func (t Trace) notFound() Reply {
	return failed(fmt.Sprintf("%s has no such %s operation", t.Resource, t.Operation), "list its operations with \"configure show "+t.Resource+"\"")
}

// needPrimitive finds a primitive in the working copy.
func (s *Session) needPrimitive(id string) (*cib.Place, Reply) {
	p := intent.Resource(s.work, id)
	switch {
	case p == nil:
		return nil, Reply{Problems: []cib.Problem{s.noObject(id)}}
	case p.Elem.Name() != "primitive":
		return nil, failed(id+" is not a primitive", "")
	}
	return p, Reply{}
}

// freeID returns base, with a number if that is needed to make it unique.
func (s *Session) freeID(base string) string {
	find := cib.Finder(s.work.Child("configuration"))
	id := base
	for n := 0; find(id) != nil; n++ {
		id = base + "-" + strconv.Itoa(n)
	}
	return id
}

// newOperation returns a non-recurring operation. It would hide the template's operation of
// that name, so it takes over its attributes.
func (s *Session) newOperation(rsc *cib.Elem, name string) *cib.Elem {
	op := cib.New("op").With("name", name).With("interval", "0")
	template := s.work.Path("configuration", "resources").ChildID("template", rsc.Get("template"))
	for inherited := range template.Child("operations").Named("op") {
		if inherited.Get("name") == name && sameSpan(inherited.Get("interval"), "0") {
			op = inherited.WithKids(nil)
		}
	}
	return op.With("id", s.freeID(rsc.ID()+"-"+name+"-0"))
}

// withOperations replaces the operations of a primitive.
func withOperations(rsc *cib.Elem, ops []*cib.Elem) *cib.Elem {
	list := rsc.Child("operations")
	switch {
	case slices.Equal(list.Kids(), ops):
		return rsc
	case len(ops) == 0 && list.ID() == "":
		return rsc.Drop(func(k *cib.Elem) bool { return k == list })
	case list == nil:
		list = cib.New("operations")
	}
	return rsc.Put(list.WithKids(ops))
}

func (s *Session) isPromotable(p *cib.Place) bool {
	outer := intent.Outermost(p).Elem
	return outer.Name() == "master" || option.Promotable.Get(resolve.AsWritten(s.work).Resource(outer.ID()).Meta())
}

// StartTrace sets trace_ra on operations, and defines the non-recurring ones that are missing.
func (s *Session) StartTrace(t Trace) Reply {
	p, r := s.needPrimitive(t.Resource)
	if p == nil {
		return r
	}
	if ref := p.Elem.Child("operations").Get("id-ref"); ref != "" {
		return failed(t.Resource+" shares the operations "+ref, "trace the resource that defines them")
	}
	t = t.normalize()
	ops, names := slices.Clone(p.Elem.Child("operations").Kids()), []string{t.Operation}
	if t.Operation == "" {
		if names = []string{"start", "stop"}; s.isPromotable(p) {
			names = append(names, "promote", "demote")
		}
	}
	for _, name := range names {
		if slices.ContainsFunc(ops, Trace{Operation: name, Interval: t.Interval}.matches) {
			continue
		}
		if !sameSpan(t.Interval, "0") && (name == "monitor" || t.Interval != "") {
			return t.notFound()
		}
		ops = append(ops, s.newOperation(p.Elem, name))
	}
	for i, op := range ops {
		if !t.matches(op) {
			continue
		}
		op = withoutTrace(op)
		set := cib.New("instance_attributes").With("id", op.ID()+"-trace")
		for _, nv := range [][2]string{{"trace_ra", "1"}, {"trace_dir", t.Dir}} {
			set = set.Append(cib.New("nvpair").With("id", set.ID()+"-"+nv[0]).With("name", nv[0]).With("value", nv[1]))
		}
		ops[i] = op.Append(set)
	}
	return s.take(p.Set(withOperations(p.Elem, ops)))
}

// withoutTrace removes the trace parameters of an operation, and sets that are then empty.
func withoutTrace(op *cib.Elem) *cib.Elem {
	var kids []*cib.Elem
	for _, set := range op.Kids() {
		rest := set.Drop(func(nv *cib.Elem) bool { return nv.Get("name") == "trace_ra" || nv.Get("name") == "trace_dir" })
		if len(rest.Kids()) > 0 || len(set.Kids()) == 0 {
			kids = append(kids, rest)
		}
	}
	return op.WithKids(kids)
}

// StopTrace undoes StartTrace. An operation that says nothing else is removed.
func (s *Session) StopTrace(t Trace) Reply {
	p, r := s.needPrimitive(t.Resource)
	if p == nil {
		return r
	}
	t = t.normalize()
	before := p.Elem.Child("operations").Kids()
	if t.Operation != "" && !slices.ContainsFunc(before, t.matches) {
		return t.notFound()
	}
	var ops []*cib.Elem
	for _, op := range before {
		plain := withoutTrace(op)
		switch {
		case !t.matches(op) || plain.Equal(op):
			ops = append(ops, op)
		case len(plain.Kids()) > 0 || len(plain.Attrs()) > 3 || !sameSpan(op.Get("interval"), "0"):
			ops = append(ops, plain)
		}
	}
	return s.take(p.Set(withOperations(p.Elem, ops)))
}

// defaultTimeouts sets the timeouts of operations to those that the agents advise.
func (s *Session) defaultTimeouts(ids []string) Reply {
	before := s.work
	for _, id := range ids {
		if r := s.adviseTimeouts(id); cib.HasErrors(r.Problems) {
			s.work = before
			return r
		}
	}
	return Reply{}
}

func (s *Session) adviseTimeouts(id string) Reply {
	p, r := s.needPrimitive(id)
	if p == nil {
		return r
	}
	rsc := resolve.AsWritten(s.work).Resource(id)
	name := agent.Name{Class: rsc.Elem().Get("class"), Provider: rsc.Elem().Get("provider"), Type: rsc.Elem().Get("type")}
	if s.Catalog == nil {
		return failed("the metadata of "+name.String()+" is not available", "")
	}
	about, err := s.Catalog.Metadata(name)
	if err != nil {
		return failed(err.Error(), "install the agent on this host")
	}
	implied := []string{"start", "stop"}
	if option.AllowMigrate.Get(rsc.Meta()) {
		implied = append(implied, "migrate_to", "migrate_from")
	}
	if s.isPromotable(p) {
		implied = append(implied, "promote", "demote")
	}
	ops := slices.Clone(p.Elem.Child("operations").Kids())
	for _, op := range implied {
		if !slices.ContainsFunc(ops, Trace{Operation: op}.matches) && advisedTimeout(about, op, "") > 0 {
			ops = append(ops, s.newOperation(p.Elem, op))
		}
	}
	for i, op := range ops {
		timeout := advisedTimeout(about, op.Get("name"), op.Get("role"))
		if timeout > 0 && (op.Get("name") == "monitor" || slices.Contains(implied, op.Get("name"))) {
			ops[i] = op.With("timeout", strconv.Itoa(int((timeout+time.Second-1)/time.Second))+"s")
		}
	}
	return s.take(p.Set(withOperations(p.Elem, ops)))
}

// advisedTimeout prefers the advice for the role. It returns 0 if there is none.
func advisedTimeout(about *agent.Metadata, op, role string) (timeout time.Duration) {
	for _, a := range slices.Backward(about.Actions) {
		if a.Name == op && role != "" && option.ParseRole(a.Role) == option.ParseRole(role) {
			return a.Timeout
		}
		if a.Name == op {
			timeout = a.Timeout
		}
	}
	return timeout
}
