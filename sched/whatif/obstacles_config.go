package whatif

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/drbd"
	"mainstay/internal/pure/ownership"
	"mainstay/internal/pure/primary"
	"mainstay/sched"
	"mainstay/sched/report"
	"mainstay/status"
)

// locations are constraints that forbid nodes to a resource.
func (q *question) locations(of relation) []Obstacle {
	id := of.id
	var out []Obstacle
	for _, c := range q.in.CIB.Path("configuration", "constraints").Kids() {
		if c.Name() != "rsc_location" {
			continue
		}
		nodes, rule, score := q.forbidden(c, of)
		if nodes == nil {
			continue
		}
		what := id
		if leads(c.Get("role")) || leads(rule.Get("role")) {
			what = "the promoted role of " + id
		}
		verdict := "a location constraint bans " + what
		if score > -cib.Infinity {
			verdict = fmt.Sprintf("a location constraint excludes %s with the negative score %d", what, score)
		}
		o := Obstacle{Text: fmt.Sprintf("%s on %s [%s]", verdict, list(nodes), c.ID()),
			First: "if the constraint is no longer needed", Command: "mainstay crm configure delete " + c.ID(), Harm: Override, Source: c.ID(),
			remove: func(root *cib.Elem) *cib.Elem { return dropped(root, c.ID()) }}
		if c.Child("resource_set") != nil {
			o.First += alsoAffects(c, family(q.base.Status.Resources, id)...)
		}
		switch {
		case strings.HasPrefix(c.ID(), "cli-ban-"):
			o.Text = fmt.Sprintf("a constraint left by \"resource ban\" or \"resource move\" keeps %s off %s [%s]", strings.TrimSuffix(what, id)+cmp.Or(c.Get("rsc"), id), list(nodes), c.ID())
			q.clearing(&o, c, nodes[0])
			if what != id { // procedures leave such a ban on a replica that has missed writes
				o.First = fmt.Sprintf(`when that replica has caught up, run %q`, o.Command)
				o.Command, o.Harm, o.fallbacks = "", Outside, nil
			}
		case strings.HasPrefix(c.ID(), drbd.BanPrefix): // deleting it would promote old data
			o.Text = fmt.Sprintf("DRBD bans %s on %s, which missed writes while replication was interrupted [%s]", what, list(nodes), c.ID())
			o.First, o.Command, o.Harm = "bring the node with the newest data back online and let DRBD reconnect; the DRBD handler removes the ban after resynchronization", "", Outside
		case strings.HasPrefix(c.ID(), ownership.RestoreHoldPrefix): // so would deleting this one
			o.Text = fmt.Sprintf("it is unknown which replica of %s is current since the restore [%s]", c.Get("rsc"), c.ID())
			o.First = fmt.Sprintf(`find the newest data, and run "mainstay resource release %s --newest NODE"`, c.Get("rsc"))
			o.Command, o.Harm = "", Outside
		case primary.IsBan(c):
			o.describeFormerPrimary(id, nodes[0])
		case strings.HasPrefix(c.ID(), ownership.RestoreBanPrefix):
			o.Text = fmt.Sprintf("a restore bans %s on %s, whose data may be outdated [%s]", what, list(nodes), c.ID())
			o.First = fmt.Sprintf(`when it has caught up, run "mainstay resource clear %s %s"`, c.Get("rsc"), nodes[0])
			o.Command, o.Harm = "", Outside
		case rule != nil:
			o.Text = fmt.Sprintf("%s on nodes where %s [%s]", verdict, Condition(rule), c.ID())
			if len(attributesOf(rule)) == 0 {
				o.Text = fmt.Sprintf("%s while %s [%s]", verdict, Condition(rule), c.ID())
				o.First = "wait until the rule no longer applies or, if the constraint is no longer needed"
			}
			if values := q.values(rule, nodes); values != "" {
				o.Text += ": " + values
				o.Source = "" // the attribute changed, not the constraint
				o.First, o.Command, o.Harm = "fix the condition that sets "+list(attributesOf(rule))+q.setter(attributesOf(rule)), "", Outside
				if ping, idle := q.idleSetter(rule, nodes); idle != nil {
					o.Text += "; " + ping + ", which sets it, is not running on " + list(idle)
					o.First = "make " + ping + " run on every node, as a clone; see mainstay explain " + ping + " " + idle[0]
					if r := q.config().Resource(ping); r.Disabled() {
						o.Text += ", because it is disabled"
						o.First = "enable " + ping + "; see mainstay explain " + ping
					}
				}
			}
		}
		out = append(out, o)
	}
	return out
}

// describeFormerPrimary offers no command, because the ban is not in the stored configuration.
func (o *Obstacle) describeFormerPrimary(id, node string) {
	o.Text = fmt.Sprintf("%s on %s may be an outdated former primary, and its successor is healthy", id, node)
	o.First = "wait until it replicates from the current primary, or rebuild it"
	o.Command, o.Harm, o.Source = "", Outside, ""
}

// forbidden lists the nodes that a constraint takes from a resource, the rule that does, and
// its score.
func (q *question) forbidden(c *cib.Elem, of relation) (nodes []string, rule *cib.Elem, score int) {
	for _, r := range q.base.Reasons {
		if r.Kind != report.CauseLocation && (r.Kind != report.CauseRoleLocation || !of.lead) || r.Amount >= 0 || base(r.Resource) != of.id ||
			q.node != "" && r.Node != q.node || slices.Contains(nodes, r.Node) {
			continue
		}
		if from := byID(c, r.Source); from != nil && (r.Amount <= -cib.Infinity || q.negative(r.Resource, r.Node)) {
			nodes, score = append(nodes, r.Node), min(score, r.Amount)
			if rule = resolve.Deref(c.Child("rule"), cib.Finder(q.in.CIB.Child("configuration"))); from.Name() == "rule" {
				rule = from
			}
		}
	}
	slices.Sort(nodes)
	return nodes, rule, score
}

// negative tells whether all that counts for a resource on a node adds up to less than nothing.
func (q *question) negative(id, node string) bool {
	return slices.ContainsFunc(q.base.Scores, func(s sched.Score) bool {
		return s.Resource == id && s.Node == node && s.Load == nil && s.Amount < 0
	})
}

// clearing completes an obstacle whose cause is a constraint left by a move or ban. The fix
// removes no other constraint.
func (q *question) clearing(o *Obstacle, c *cib.Elem, node string) {
	id := c.Get("rsc")
	o.First, o.Command, o.Harm, o.Object, o.Source = "", "mainstay resource clear "+id, Wish, id, c.ID()
	o.fallbacks = []string{"mainstay crm configure delete " + c.ID()}
	o.remove = func(root *cib.Elem) *cib.Elem { return dropped(root, c.ID()) }
	for other := range q.in.CIB.Path("configuration", "constraints").Named("rsc_location") {
		if other != c && other.Get("rsc") == id && strings.HasPrefix(other.ID(), "cli-") {
			o.Command = "mainstay resource clear " + id + " " + node
		}
	}
	if expiry := Expiry(c, q.in.Now); expiry != "" {
		o.Text += "; it " + expiry
	}
}

// byID finds an element of a constraint.
func byID(e *cib.Elem, id string) *cib.Elem {
	var found *cib.Elem
	e.Walk(func(x *cib.Elem) bool {
		if found == nil && id != "" && x.ID() == id {
			found = x
		}
		return found == nil
	})
	return found
}

func dropped(root *cib.Elem, id string) *cib.Elem {
	return rewrite(root, func(e *cib.Elem) *cib.Elem {
		if e.ID() == id && strings.HasPrefix(e.Name(), "rsc_") {
			return nil
		}
		return e
	})
}

// Condition tells a rule in words.
func Condition(rule *cib.Elem) string {
	var parts []string
	for _, e := range rule.Kids() {
		switch e.Name() {
		case "expression":
			parts = append(parts, comparison(e))
		case "date_expression":
			parts = append(parts, dates(e))
		case "rule":
			parts = append(parts, "("+Condition(e)+")")
		}
	}
	op := " and "
	if rule.Get("boolean-op") == "or" {
		op = " or "
	}
	return strings.Join(parts, op)
}

// comparison tells a condition on an attribute in words.
func comparison(e *cib.Elem) string {
	name := e.Get("attribute")
	if name == "#uname" {
		name = "the node name"
	}
	verbs := map[string]string{"eq": "is", "ne": "is not", "lt": "is below", "lte": "is at most", "gt": "is above", "gte": "is at least",
		"defined": "is set", "not_defined": "is not set"}
	return strings.TrimSpace(name + " " + verbs[e.Get("operation")] + " " + e.Get("value"))
}

// dates tells a condition on the time in words.
func dates(e *cib.Elem) string {
	start, end := e.Get("start"), e.Get("end")
	switch e.Get("operation") {
	case "gt":
		return "the date is after " + start
	case "lt":
		return "the date is before " + end
	case "date_spec":
		var parts []string
		for _, a := range e.Child("date_spec").Attrs() {
			if a.Name != "id" {
				parts = append(parts, a.Name+" "+a.Value)
			}
		}
		return "the date matches " + strings.Join(parts, ", ")
	}
	if end == "" {
		return "the date is after " + start
	}
	return "the date is between " + start + " and " + end
}

func attributesOf(rule *cib.Elem) []string {
	var out []string
	rule.Walk(func(e *cib.Elem) bool {
		if a := cmp.Or(e.Get("attribute"), e.Get("score-attribute")); (e.Name() == "expression" || e.Name() == "rule") && a != "" && !slices.Contains(out, a) {
			out = append(out, a)
		}
		return true
	})
	return out
}

// values are the attributes that a rule looks at, as the nodes have them; nothing if those
// are parts of the nodes' names.
func (q *question) values(rule *cib.Elem, nodes []string) string {
	var out []string
	for _, name := range attributesOf(rule) {
		if strings.HasPrefix(name, "#") {
			return ""
		}
		for _, node := range nodes {
			out = append(out, fmt.Sprintf("%s has %s", node, attribute(q.base.Status, node, name)))
		}
	}
	return strings.Join(out, ", ")
}

func attribute(c *status.Cluster, node, name string) string {
	for _, n := range c.Nodes {
		for _, a := range n.Attributes {
			if n.Name == node && a.Name == name {
				return name + "=" + a.Value
			}
		}
	}
	return "no " + name
}

// setter names the resource whose agent sets one of some attributes.
func (q *question) setter(names []string) string {
	pinged := q.pingAttributes()
	for _, name := range names {
		if id := pinged[name]; id != "" {
			return ": " + id + " sets it from the number of hosts that it can reach"
		}
	}
	return ""
}

// idleSetter returns the ping resource that sets an attribute of a rule, and those of some nodes
// on which it is not running.
func (q *question) idleSetter(rule *cib.Elem, nodes []string) (ping string, idle []string) {
	pinged := q.pingAttributes()
	for _, name := range attributesOf(rule) {
		if ping = pinged[name]; ping == "" {
			continue
		}
		for _, node := range nodes {
			if !slices.Contains(Place(q.base, ping), node) {
				idle = append(idle, node)
			}
		}
		break
	}
	return ping, idle
}

// pingAttributes maps the attributes that ping resources set to those resources.
func (q *question) pingAttributes() map[string]string {
	out := map[string]string{}
	for _, r := range q.config().Resources() {
		if kind := r.Elem().Get("type"); kind == "ping" || kind == "pingd" {
			out[cmp.Or(r.Params(nil)["name"], "pingd")] = r.ID
		}
	}
	return out
}

// closed are nodes that no constraint opens to a resource, where one has to.
func (q *question) closed(of relation) []Obstacle {
	id := of.id
	var nodes []string
	for _, r := range q.base.Reasons {
		if r.Kind == report.CauseClosed && base(r.Resource) == id && (q.node == "" || r.Node == q.node) && !slices.Contains(nodes, r.Node) {
			nodes = append(nodes, r.Node)
		}
	}
	if nodes == nil {
		return nil
	}
	where := nodes[0]
	return []Obstacle{{Text: fmt.Sprintf("no location constraint allows %s on %s, and this is an opt-in cluster (symmetric-cluster=false)", id, list(nodes)),
		Command: fmt.Sprintf("mainstay crm configure location %s-on-%s %s 0: %s", id, where, id, where), Harm: Wish,
		remove: func(root *cib.Elem) *cib.Elem { return biased(root, id, where, "0") }}}
}

// confined are constraints that keep a resource to their nodes by resource-discovery=exclusive.
func (q *question) confined(of relation) []Obstacle {
	parts := primitives(q.base.Status.Resources, of.id, false)
	i := slices.IndexFunc(q.base.Reasons, func(r report.Reason) bool {
		return r.Kind == report.CauseExclusive && slices.Contains(parts, base(r.Resource)) && (q.node == "" || r.Node == q.node)
	})
	if i < 0 {
		return nil
	}
	var ids []string
	for _, l := range q.config().Resource(of.id).Locations() {
		if c := l.Constraint; c.Get("resource-discovery") == "exclusive" && !slices.Contains(ids, c.ID()) {
			ids = append(ids, c.ID())
		}
	}
	if ids == nil {
		return nil
	}
	id, where := of.id, q.base.Reasons[i].Node
	return []Obstacle{{Text: fmt.Sprintf("%s can run only on the nodes listed in %s (resource-discovery=exclusive)", id, list(ids)), First: "if it can also run on " + where,
		Command: fmt.Sprintf("mainstay crm configure location %s-on-%s %s resource-discovery=exclusive 0: %s", id, where, id, where), Harm: Override,
		remove: func(root *cib.Elem) *cib.Elem {
			return biased(root, id, where, "0", cib.Attr{Name: "resource-discovery", Value: "exclusive"})
		}}}
}
