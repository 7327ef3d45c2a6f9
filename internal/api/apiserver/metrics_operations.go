package apiserver

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/cib"
)

// operationMetrics tells how long operations took that the status section has on record,
// and how long they may take. Of those of one name, on whatever node, it is the one that
// came closest to its timeout.
func operationMetrics(root *cib.Elem) string {
	t := newTimeouts(root)
	type pair struct{ took, limit time.Duration }
	worst := map[[2]string]pair{}
	root.Child("status").Walk(func(e *cib.Elem) bool {
		if e.Name() != "lrm_resource" {
			return true
		}
		rsc, _, _ := strings.Cut(e.ID(), ":")
		for op := range e.Named("lrm_rsc_op") {
			ms, err := strconv.Atoi(op.Get("exec-time"))
			now := pair{time.Duration(ms) * time.Millisecond, t.of(rsc, op.Get("operation"), op.Get("interval"))}
			if err != nil || now.limit == 0 || op.Get("op-status") == "-1" {
				continue
			}
			key := [2]string{rsc, op.Get("operation")}
			if was, known := worst[key]; !known || now.took.Seconds()*was.limit.Seconds() > was.took.Seconds()*now.limit.Seconds() {
				worst[key] = now
			}
		}
		return true
	})
	keys := slices.SortedFunc(maps.Keys(worst), func(a, b [2]string) int { return cmp.Or(cmp.Compare(a[0], b[0]), cmp.Compare(a[1], b[1])) })
	var b samples
	b.family("operation_seconds", "gauge", "Duration of the recorded run of an operation that came closest to its timeout.")
	for _, k := range keys {
		b.sample("operation_seconds", worst[k].took.Seconds(), "resource", k[0], "operation", k[1])
	}
	b.family("operation_timeout_seconds", "gauge", "Timeout of the operation whose duration the operation_seconds metric reports.")
	for _, k := range keys {
		b.sample("operation_timeout_seconds", worst[k].limit.Seconds(), "resource", k[0], "operation", k[1])
	}
	return b.String()
}

// timeouts are those that a configuration sets for operations.
type timeouts struct {
	usual      time.Duration
	primitives map[string]*cib.Elem
	templates  map[string]*cib.Elem
}

func newTimeouts(root *cib.Elem) timeouts {
	t := timeouts{usual: 20 * time.Second, primitives: map[string]*cib.Elem{}, templates: map[string]*cib.Elem{}}
	if d := within(root.Path("configuration", "op_defaults")); d > 0 {
		t.usual = d
	}
	root.Path("configuration", "resources").Walk(func(e *cib.Elem) bool {
		switch e.Name() {
		case "primitive":
			t.primitives[e.ID()] = e
		case "template":
			t.templates[e.ID()] = e
		}
		return true
	})
	return t
}

// of is how long an operation may take, 0 if its resource is not configured any more.
func (t timeouts) of(rsc, task, interval string) time.Duration {
	p := t.primitives[rsc]
	if p == nil {
		return 0
	}
	every, err := cib.ParseDuration(cmp.Or(interval, "0") + "ms")
	if err != nil {
		return t.usual
	}
	for _, from := range []*cib.Elem{p, t.templates[p.Get("template")]} {
		for op := range from.Child("operations").Named("op") {
			if d, err := cib.ParseDuration(cmp.Or(op.Get("interval"), "0")); op.Get("name") != task || err != nil || d != every {
				continue
			}
			if d, err := cib.ParseDuration(op.Get("timeout")); err == nil && d > 0 {
				return d
			}
			if d := within(op); d > 0 {
				return d
			}
		}
	}
	return t.usual
}

// within finds a timeout among the attributes below an element.
func within(e *cib.Elem) time.Duration {
	for _, set := range []string{"instance_attributes", "meta_attributes"} {
		for s := range e.Named(set) {
			for nv := range s.Named("nvpair") {
				if d, err := cib.ParseDuration(nv.Get("value")); nv.Get("name") == "timeout" && err == nil && d > 0 && s.Child("rule") == nil {
					return d
				}
			}
		}
	}
	return 0
}
