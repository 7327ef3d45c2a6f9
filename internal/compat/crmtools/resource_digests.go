package crmtools

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/view"
)

// digests is --digests: the checksums by which the cluster notices that parameters have changed.
func (o *resourceOptions) digests(w *world, p *cib.Place) error {
	if p.Elem.Name() != "primitive" {
		return fail(3)
	}
	name, recorded := o.rsc, p.Elem.ID()
	if inst := w.of(o.rsc); len(inst) > 0 {
		name, recorded = inst[0].Name, inst[0].ID
	}
	last := w.lastOp(o.node, recorded)
	every := time.Duration(atoi(o.override("CRM_meta_interval"))) * time.Millisecond
	op := operationOf(expanded(w.root, p.Elem), taskOf(last), every)
	all := o.digested(parameterList(w, p.Elem, o.node), parameterList(w, op, o.node))
	e := element("digests", "resource", name, "node", o.node, "task", taskOf(last), "interval", itoa(int(every.Milliseconds()))+"ms")
	tell := func(kind, text string, params []cib.Attr) {
		sum := cib.Digest(cib.New("parameters", slices.SortedFunc(slices.Values(params), byName)...))
		o.printf("%s (%s parameters)\n", sum, text)
		e = e.Append(element("digest", "type", kind, "hash", sum).Append(cib.New("parameters", params...)))
	}
	timed := all
	if every > 0 { // only a recurring operation is renewed when its timeout changes
		timed = append(slices.Clone(all), cib.Attr{Name: "CRM_meta_timeout", Value: cmp.Or(o.override("CRM_meta_timeout"), timeoutOf(w.root, op))})
	}
	tell("all", "all", timed)
	secret := "passwd password user" // unless the history tells what is one
	if last != nil {
		secret = last.Get("op-secure-params")
	}
	// Before feature set 3.16 the fencer's own parameters were left out.
	fences := nameOf(expanded(w.root, p.Elem)).Class == "stonith" && cib.CompareVersions(w.root.Get("crm_feature_set"), "3.16.0") < 0
	tell("nonprivate", "non-private", slices.DeleteFunc(slices.Clone(all), func(a cib.Attr) bool {
		return among(secret)(a) || fences && strings.HasPrefix(a.Name, "pcmk_")
	}))
	if fixed, ok := last.Lookup("op-force-restart"); ok {
		tell("nonreloadable", "non-reloadable", slices.DeleteFunc(slices.Clone(all), func(a cib.Attr) bool { return !among(fixed)(a) }))
	}
	o.add(e)
	return nil
}

// digested are the parameters that a digest covers: those of the command line, then what they leave
// of the resource's and the operation's.
func (o *resourceOptions) digested(resource, operation []cib.Attr) []cib.Attr {
	var all []cib.Attr
	for _, list := range [][]cib.Attr{o.overrides, resource, operation} {
		for _, a := range view.HashedParameters(list, attrName) {
			if !strings.HasPrefix(a.Name, "CRM_meta_") && !slices.ContainsFunc(all, called(a.Name)) {
				all = append(all, a)
			}
		}
	}
	return all
}

// override is the value that the command line gives a parameter, "" if none.
func (o *resourceOptions) override(name string) string {
	if i := slices.IndexFunc(o.overrides, called(name)); i >= 0 {
		return o.overrides[i].Value
	}
	return ""
}

// operationOf is the configured operation of a resource, nil if it has no such.
func operationOf(rsc *cib.Elem, task string, every time.Duration) *cib.Elem {
	for op := range rsc.Child("operations").Named("op") {
		if d, err := cib.ParseDuration(op.Get("interval")); err == nil && d == every && op.Get("name") == task {
			return op
		}
	}
	return nil
}

// timeoutOf is an operation's timeout in milliseconds.
func timeoutOf(root, op *cib.Elem) string {
	defaults := map[string]string{}
	(&cib.Facts{}).MergeValues(defaults, root.Path("configuration", "op_defaults"), "meta_attributes", "")
	d, err := cib.ParseDuration(cmp.Or(op.Get("timeout"), defaults["timeout"]))
	if err != nil {
		d = execTimeout
	}
	return strconv.FormatInt(d.Milliseconds(), 10)
}

// called finds a parameter by its name.
func called(name string) func(cib.Attr) bool {
	return func(a cib.Attr) bool { return a.Name == name }
}

// among finds the parameters that a list of a history names.
func among(names string) func(cib.Attr) bool {
	return func(a cib.Attr) bool { return slices.Contains(strings.Fields(names), a.Name) }
}

func attrName(a cib.Attr) string { return a.Name }

func byName(a, b cib.Attr) int { return strings.Compare(a.Name, b.Name) }

// lastOp is what a node did last to a resource, nil if nothing.
func (w *world) lastOp(node, rsc string) *cib.Elem {
	for state := range w.root.Child("status").Named("node_state") {
		if state.Get("uname") == node {
			return state.Path("lrm", "lrm_resources").ChildID("lrm_resource", rsc).ChildID("lrm_rsc_op", rsc+"_last_0")
		}
	}
	return nil
}

// taskOf is the task that digests are told of, after what was done last.
func taskOf(last *cib.Elem) string {
	if task := last.Get("operation"); task == "monitor" || task == "stop" || task == "migrate_from" {
		return task
	}
	return "start"
}
