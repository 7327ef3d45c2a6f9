package resolve

import (
	"cmp"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
)

// defaultTimeout applies to an operation for which nothing sets one.
const defaultTimeout = 20 * time.Second

// Operation is an operation of a primitive, with op_defaults applied.
type Operation struct {
	Name              string
	Interval, Timeout time.Duration
	Role              string // as option.ParseRole returns it; "" if it names none
	OnFail            string // in lower case; "" if it is not set
}

// Operations lists the enabled operations that are configured for a primitive.
func (r *Resource) Operations() []Operation {
	var out []Operation
	for op := range r.Elem().Child("operations").Named("op") {
		if op = Deref(op, r.config.find); op == nil {
			continue
		}
		interval, _ := cib.ParseDuration(cmp.Or(op.Get("interval"), "0")) // validation reports invalid ones
		if x, enabled := r.operation(op.Get("name"), interval, op); enabled {
			out = append(out, x)
		}
	}
	return out
}

// Operation returns an operation of a primitive, whether or not it is configured.
func (r *Resource) Operation(name string, interval time.Duration) Operation {
	for _, op := range r.Operations() {
		if op.Name == name && op.Interval == interval {
			return op
		}
	}
	op, _ := r.operation(name, interval, nil)
	return op
}

func (r *Resource) operation(name string, interval time.Duration, op *cib.Elem) (x Operation, enabled bool) {
	f := r.config.facts(nil)
	describeAgent(f, r.Elem())
	f.IsOp, f.Op, f.IntervalMS = true, name, interval.Milliseconds()
	values := map[string]string{}
	for _, a := range op.Attrs() {
		values[a.Name] = a.Value
	}
	f.MergeValues(values, op, "meta_attributes", "")
	f.MergeValues(values, r.config.conf.Child("op_defaults"), "meta_attributes", "")
	x = Operation{Name: name, Interval: interval, Timeout: defaultTimeout, Role: option.ParseRole(values["role"]), OnFail: strings.ToLower(values["on-fail"])}
	if d, err := cib.ParseDuration(values["timeout"]); err == nil && d > 0 {
		x.Timeout = d
	}
	on, err := cib.ParseBool(values["enabled"])
	return x, on || err != nil
}
