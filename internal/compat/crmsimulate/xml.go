package crmsimulate

import (
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/internal/face"
	"mainstay/sched"
	"mainstay/status"
	"mainstay/view"
)

// xmlOutput collects a <pacemaker-result> as Pacemaker's output schema has it.
type xmlOutput struct {
	o       *options
	out     io.Writer
	kids    []*cib.Elem
	actions []*cib.Elem     // of the execution
	running bool            // it has begun
	printed strings.Builder // files that went to standard output
	errors  []string
}

func newXMLOutput(o *options, w io.Writer) *xmlOutput { return &xmlOutput{o: o, out: w} }

func (x *xmlOutput) remark(string) {}
func (x *xmlOutput) note(string)   {}

func (x *xmlOutput) problem(text string) { x.errors = append(x.errors, text) }

func (x *xmlOutput) options() view.Options {
	return view.Options{Sections: map[view.Section]bool{view.Attributes: x.o.attrs, view.Failcounts: x.o.failCounts, view.Failures: x.o.failCounts}, AsMon: x.o.former}
}

func (x *xmlOutput) states() bool { return true }

func (x *xmlOutput) before(f *view.Frame) {
	x.kids = append(x.kids, view.XMLState("cluster_status", f, x.options()))
}

func (x *xmlOutput) after(f *view.Frame) {
	x.kids = append(x.kids, elem("transition").WithKids(x.actions), view.XMLState("revised_cluster_status", f, x.options()))
}

func (x *xmlOutput) injecting() {
	m := elem("modifications")
	for _, a := range [][2]string{{"quorum", x.o.quorum}, {"watchdog", x.o.watchdog}} {
		if a[1] != "" {
			m = m.With(a[0], a[1])
		}
	}
	x.kids = append(x.kids, m)
}

func (x *xmlOutput) injected(_ string, e *cib.Elem) {
	switch last := len(x.kids) - 1; {
	case e == nil:
	case x.running:
		x.actions = append(x.actions, e)
	default:
		x.kids[last] = x.kids[last].Append(e)
	}
}

func (x *xmlOutput) plan(res *sched.Result) {
	if x.o.measures() {
		x.kids = append(x.kids, x.measured(res))
	}
	var nodes, rscs []*cib.Elem
	for _, c := range changes(res) {
		switch {
		case c.Leave:
		case c.Resource == "":
			nodes = append(nodes, xmlNodeChange(c))
		default:
			rscs = append(rscs, xmlChange(c))
		}
	}
	x.kids = append(x.kids, elem("actions").WithKids(append(nodes, rscs...)))
}

// measured are the scores and capacities.
func (x *xmlOutput) measured(res *sched.Result) *cib.Elem {
	var kids []*cib.Elem
	for _, s := range x.o.listed(res.Scores) {
		if s.Load != nil || x.o.scores {
			kids = append(kids, xmlScore(x.o.score(s)))
		}
	}
	title := "utilizations"
	switch {
	case x.o.scores && x.o.utilization:
		title = "allocations_utilizations"
	case x.o.scores:
		title = "allocations"
	}
	return elem(title).WithKids(kids)
}

// xmlScore is one of them.
func xmlScore(s sched.Score) *cib.Elem {
	switch {
	case s.When != "":
		return xmlLoad(elem("capacity", "node", s.Node, "comment", s.When), s.Load)
	case s.Load != nil:
		return xmlLoad(elem("utilization", "resource", s.Resource, "node", s.Node, "function", s.Method), s.Load)
	case s.Promotion:
		e := elem("promotion_score", "id", s.Resource, "score", cib.FormatScore(s.Amount))
		if s.Node != "" {
			e = e.With("node", s.Node)
		}
		return e
	}
	return elem("node_weight", "function", s.Method, "node", s.Node, "score", cib.FormatScore(s.Amount), "id", s.Resource)
}

// xmlLoad writes a load into an element.
func xmlLoad(e *cib.Elem, load map[string]int) *cib.Elem {
	for _, name := range slices.Sorted(maps.Keys(load)) {
		e = e.Append(elem(name).WithText(strconv.Itoa(load[name])))
	}
	return e
}

// xmlNodeChange is <node_action>.
func xmlNodeChange(c status.Change) *cib.Elem {
	task := c.Verb
	if c.Verb == "Fence" {
		task = "Fence (" + c.Action + ")"
	}
	node := c.Node
	if c.Detail != "" { // of a guest, by which it runs
		node += " (resource: " + c.Detail + ")"
	}
	return elem("node_action", "task", task, "node", node, "reason", c.Reason)
}

// xmlChange is <rsc_action>.
func xmlChange(c status.Change) *cib.Elem {
	e := elem("rsc_action", "action", strings.ToLower(c.Verb), "resource", c.Resource)
	add := func(name, value string) {
		if value != "" {
			e = e.With(name, value)
		}
	}
	role, next := string(c.FromRole), string(c.ToRole)
	if c.FromRole != status.Promoted && c.FromRole != status.Unpromoted && c.ToRole != status.Promoted {
		role, next = "", "" // goes without saying
	}
	switch same := role == next; {
	case c.From == "" && role != "":
		add("role", role)
		add("next-role", next)
		add("dest", c.To)
	case c.From == "":
		add("node", c.To)
	case c.To == "":
		add("role", role)
		add("node", c.From)
	case c.To == c.From:
		add("role", role)
		if !same {
			add("next-role", next)
		}
		add("source", c.From)
	case same:
		add("source", c.From)
		add("dest", c.To)
		add("role", role)
	default:
		add("role", role)
		add("source", c.From)
		add("next-role", next)
		add("dest", c.To)
	}
	add("reason", c.Reason)
	if c.Blocked {
		add("blocked", "true")
	}
	return e
}

func (x *xmlOutput) executing() { x.running = true }

func (x *xmlOutput) action(a *graph.Action, rsc string) {
	var e *cib.Elem
	switch {
	case a.Kind == graph.Pseudo:
		e = elem("pseudo_action", "task", a.Key)
		if a.Node != "" {
			e = e.With("node", a.Node)
		}
	case a.Kind == graph.Cluster && a.Task == "stonith":
		op := a.Attr("CRM_meta_fencing_action")
		if op == "" {
			op = a.Attr("CRM_meta_stonith_action")
		}
		e = elem("fencing_action", "target", a.Node, "op", op)
	case a.Kind == graph.Cluster:
		e = elem("cluster_action", "task", a.Task, "node", a.Node)
		if rsc != "" {
			e = e.With("id", rsc)
		}
	default:
		e = elem("rsc_action", "resource", rsc, "op", a.Task, "node", a.Node)
		if ms, _ := strconv.Atoi(a.Attr("CRM_meta_interval")); ms > 0 && a.Task != "notify" {
			e = e.With("interval", strconv.Itoa(ms))
		}
	}
	x.actions = append(x.actions, e)
}

func (x *xmlOutput) raw(text string) { x.printed.WriteString(text) }

func (x *xmlOutput) finish(code face.Code) error {
	_, err := io.WriteString(x.out, x.text(code))
	return err
}

// text is the reply, or the files that were asked for in its place.
func (x *xmlOutput) text(code face.Code) string {
	if x.printed.Len() > 0 {
		return x.printed.String()
	}
	message := "OK"
	if code != face.OK {
		message = "Error occurred"
	}
	request := "crm_simulate"
	for _, word := range x.o.raw {
		if strings.Contains(word, " ") {
			word = "'" + strings.ReplaceAll(word, "'", `\'`) + "'"
		}
		request += " " + word
	}
	return view.XMLReply(view.Reply{Request: request, Code: int(code), Message: message, Errors: x.errors}, x.kids...)
}

// elem makes an element from names and values.
func elem(name string, kv ...string) *cib.Elem {
	attrs := make([]cib.Attr, 0, len(kv)/2)
	for i := 0; i+1 < len(kv); i += 2 {
		attrs = append(attrs, cib.Attr{Name: kv[i], Value: kv[i+1]})
	}
	return cib.New(name, attrs...)
}
