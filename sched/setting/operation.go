package setting

import (
	"maps"
	"strconv"
	"strings"

	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/value"
)

// Operation works out what is configured for an operation of a resource on a node.
func (p *Reader) Operation(r *model.Resource, n *model.Node, task string, interval int64) *model.Operation {
	from := r.Elem
	switch {
	case r.IsCollection() && r.Ops == nil && p.memo.plainOps:
		from = p.memo.defaults // there is nothing of its own
	case !r.Plain || r.BundleAddr:
		return p.readOperation(r, n, task, interval)
	}
	k, name := p.memo.of(from), model.OpName{Task: task, Interval: interval}
	if k.opsIn != p.memo.defaults {
		k.ops, k.opsIn, k.digests = nil, p.memo.defaults, nil
	}
	return k.ops.of(name, func() *model.Operation {
		u := p.readOperation(r, n, task, interval)
		if last := p.memo.last[name]; maps.Equal(last, u.Values) { // as of most resources
			u.Values = last
		}
		p.memo.last[name] = u.Values
		return u
	})
}

// OperationOf is what is configured for an action's operation.
func (p *Reader) OperationOf(a *model.Action) *model.Operation {
	if !a.Rsc.Plain || a.Rsc.BundleAddr || a.Task != a.Named.Task {
		return p.Operation(a.Rsc, a.Node, a.Task, a.Interval)
	}
	if a.Named.Use == nil {
		a.Named.Use = p.Operation(a.Rsc, a.Node, a.Task, a.Interval)
	}
	return a.Named.Use
}

func (p *Reader) readOperation(r *model.Resource, n *model.Node, task string, interval int64) *model.Operation {
	u := &model.Operation{Elem: p.FindOp(r, task, interval, true)}
	u.Values = p.opConfig(r, n, task, interval, u.Elem)
	return u
}

// plainOps tells whether what is configured for a resource's operations is the
// same at any time and on any node, and stands in its element.
func (p *Reader) plainOps(r *model.Resource) bool {
	if !p.memo.plainOps || r.Ops != r.Elem.Child("operations") {
		return false
	}
	k := p.memo.of(r.Elem)
	if k.plain == nil {
		plain := true
		for op := range r.Ops.Named("op") {
			plain = plain && op.Get("id-ref") == "" && op.Get("interval-origin") == "" &&
				plainSets(op, "meta_attributes") && plainSets(op, "instance_attributes")
		}
		k.plain = &plain
	}
	return *k.plain
}

// OpDefaults are the cluster's defaults for operations.
func (p *Reader) OpDefaults() *cib.Elem { return p.memo.defaults }

// FindOp returns the configured operation with a name and interval (ms), if it is enabled.
func (p *Reader) FindOp(r *model.Resource, task string, interval int64, disabledToo bool) *cib.Elem {
	for _, want := range []string{task, opAlias(task)} {
		if want == "" {
			continue
		}
		for op := range r.Ops.Named("op") {
			if op = p.Deref(op); op == nil || op.Get("name") != want || value.Millis(op.Get("interval")) != interval {
				continue
			}
			if !disabledToo && !value.Flag(op.Get("enabled"), true) {
				continue
			}
			return op
		}
	}
	return nil
}

// opAlias names the operation whose settings serve when a task has none of its own.
func opAlias(task string) string {
	switch task {
	case "migrate_to", "migrate_from":
		return "migrate"
	case "notified":
		return "notify"
	}
	return ""
}

// opConfig works out the properties of an operation: defaults of the cluster,
// the operation's own meta-attributes, then its own attributes.
func (p *Reader) opConfig(r *model.Resource, n *model.Node, task string, interval int64, op *cib.Elem) map[string]string {
	f := &cib.Facts{Now: p.Now, IsRsc: true, Class: r.Class, Provider: r.Provider, Type: r.Agent, IsOp: true, Op: task, IntervalMS: interval}
	m := map[string]string{}
	var own map[string]string
	if op != nil {
		own = p.Values(op, "meta_attributes", f, "")
		for _, a := range op.Attrs() {
			if a.Name != "id" {
				m[a.Name] = a.Value
			}
		}
		for k, v := range own {
			if _, ok := m[k]; !ok {
				m[k] = v
			}
		}
	}
	if v := strings.ToLower(m["on-fail"]); task == "stop" && (v == "standby" || v == "demote" || v == "stop") {
		delete(m, "on-fail") // a failed stop cannot end so
	}
	if task == "monitor" && interval == 0 && m["timeout"] == "" {
		if v := p.probeTimeout(r); v != "" {
			m["timeout"] = v
		}
	}
	p.Merge(m, p.Conf.Child("op_defaults"), "meta_attributes", f, "")
	if interval > 0 {
		m["interval"] = strconv.FormatInt(interval, 10)
	} else {
		delete(m, "interval")
	}
	opOnFail(r, m, task, interval)
	p.opTimeout(r, n, m, task)
	p.opStartDelay(m, interval)
	return m
}

// opOnFail settles on-fail for roles: only a failure of the promoted role can lead to a demotion, and
// a demote without on-fail takes that of the promoted role's monitor.
func opOnFail(r *model.Resource, m map[string]string, task string, interval int64) {
	for op := range r.Ops.Named("op") {
		if task == "demote" && m["on-fail"] == "" && op.Get("on-fail") != "" && value.Flag(op.Get("enabled"), true) &&
			watchesPromoted(op.Get("name"), value.Millis(op.Get("interval")), op.Get("role")) {
			m["on-fail"] = op.Get("on-fail")
		}
	}
	if strings.EqualFold(m["on-fail"], "demote") && task != "promote" && !watchesPromoted(task, interval, m["role"]) {
		delete(m, "on-fail")
	}
}

func watchesPromoted(task string, interval int64, role string) bool {
	return task == "monitor" && interval > 0 && model.ParseRole(role) == model.RolePromoted
}

// probeTimeout is the timeout of the recurring monitor with the shortest interval.
func (p *Reader) probeTimeout(r *model.Resource) string {
	var best int64 = -1
	timeout := ""
	for op := range r.Ops.Named("op") {
		if op = p.Deref(op); op == nil || op.Get("name") != "monitor" {
			continue
		}
		if iv := value.Millis(op.Get("interval")); iv > 0 && (best < 0 || iv < best) {
			f := &cib.Facts{Now: p.Now}
			t := op.Get("timeout")
			if t == "" {
				t = p.Values(op, "meta_attributes", f, "")["timeout"]
			}
			best, timeout = iv, t
		}
	}
	return timeout
}

// opTimeout settles the timeout in milliseconds; 20 s if nothing is configured.
func (p *Reader) opTimeout(r *model.Resource, n *model.Node, m map[string]string, task string) {
	v := m["timeout"]
	if r.FenceDevice && (task == "monitor" || task == "start") {
		if t := p.ParamsOn(r, n)["pcmk_monitor_timeout"]; t != "" {
			v = t
		}
	}
	ms := value.Millis(v)
	if ms <= 0 {
		ms = 20000
	}
	m["timeout"] = strconv.FormatInt(ms, 10)
}

// opStartDelay settles start-delay, which interval-origin may give.
func (p *Reader) opStartDelay(m map[string]string, interval int64) {
	if v, ok := m["start-delay"]; ok {
		m["start-delay"] = strconv.FormatInt(value.Millis(v), 10)
		return
	}
	origin, ok := m["interval-origin"]
	if !ok || interval <= 0 {
		return
	}
	t, err := cib.ParseTime(origin, p.Now.Location())
	if err != nil {
		p.Reject("", "interval-origin is ignored: "+err.Error(), "correct or remove it")
		return
	}
	step := interval
	d := (p.Now.UnixMilli()/1000*1000 - t.UnixMilli()) % step
	if d < 0 {
		d += step
	}
	delay := (step - d) % step
	m["start-delay"] = strconv.FormatInt(delay, 10)
}
