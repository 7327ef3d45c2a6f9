package conformance

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
)

// made is an element with attributes, given as names and values in turn. Empty values are left out.
func made(name string, pairs ...string) *cib.Elem {
	e := cib.New(name)
	for i := 0; i < len(pairs); i += 2 {
		if pairs[i+1] != "" {
			e = e.With(pairs[i], pairs[i+1])
		}
	}
	return e
}

// cluster draws a small cluster in which nothing runs yet.
func (m *mutator) cluster() {
	resources := made("resources").Append(made("primitive", "id", "fence", "class", "stonith", "type", "fence_xvm"))
	for i := range 2 + m.IntN(4) {
		resources = resources.Append(m.resource(string(rune('a' + i))))
	}
	nodes, status := made("nodes"), made("status")
	for i := range 2 + m.IntN(3) {
		id := strconv.Itoa(i + 1)
		nodes = nodes.Append(withSet(made("node", "id", id, "uname", "n"+id), "instance_attributes", "rack", strconv.Itoa(i/2)))
		status = status.Append(made("node_state", "id", id, "uname", "n"+id, "in_ccm", "true", "crmd", "online", "join", "member", "expected", "member"))
	}
	m.root = made("cib", "have-quorum", "1", "dc-uuid", "1", "execution-date", "1700000000").
		Append(made("configuration").Append(made("crm_config"), nodes, resources, made("constraints")), status)
	for range m.IntN(4) {
		m.dependency()
	}
	for range 2 * len(m.stateful()) {
		m.promotionScore()
	}
	for range m.IntN(4) {
		m.happen(m.changes())
	}
}

// resource draws one that stands at the top.
func (m *mutator) resource(id string) *cib.Elem {
	switch kind := m.word("one", "one", "one", "group", "group", "clone", "clone", "promotable", "promotable", "migrating", "node", "bundle"); kind {
	case "group":
		return m.group(id, "Dummy")
	case "clone", "promotable":
		return m.clone(id, kind == "promotable")
	case "migrating":
		return withSet(service(id, "Dummy"), "meta_attributes", "allow-migrate", "true")
	case "node":
		if m.IntN(2) == 0 {
			return withSet(service(id, "remote"), "instance_attributes", "reconnect_interval", m.word("0", "60"))
		}
		return withSet(service(id, "Dummy"), "meta_attributes", "remote-node", id+"-guest")
	case "bundle":
		promoted, inner := "", service(id+"0", "Dummy")
		if m.IntN(2) == 0 {
			promoted, inner = "1", withSet(service(id+"0", "Stateful"), "meta_attributes", "container-attribute-target", "host")
		}
		return made("bundle", "id", id).Append(made("podman", "image", "i", "replicas", m.word("1", "2", "3"), "promoted-max", promoted),
			made("network", "ip-range-start", fmt.Sprintf("192.0.2.%d", 10*(id[0]-'a'+1))), inner)
	}
	return service(id, "Dummy")
}

func service(id, agent string) *cib.Elem {
	ops := made("operations").Append(made("op", "id", id+"-monitor", "name", "monitor", "interval", "10s"))
	for _, task := range []string{"start", "stop"} {
		ops = ops.Append(made("op", "id", id+"-"+task, "name", task, "interval", "0"))
	}
	if agent == "Stateful" {
		ops = ops.Append(made("op", "id", id+"-promoted", "name", "monitor", "interval", "9s", "role", "Promoted"))
	}
	return made("primitive", "id", id, "class", "ocf", "provider", "pacemaker", "type", agent).Append(ops)
}

func (m *mutator) group(id, agent string) *cib.Elem {
	g := made("group", "id", id)
	for i := range 2 + m.IntN(2) {
		g = g.Append(service(id+strconv.Itoa(i+1), agent))
	}
	return g
}

func (m *mutator) clone(id string, promotable bool) *cib.Elem {
	c, agent := made("clone", "id", id), "Dummy"
	if promotable {
		c, agent = withSet(c, "meta_attributes", "promotable", "true"), "Stateful"
	}
	for _, name := range []string{"interleave", "interleave", "notify"} {
		if m.IntN(3) == 0 {
			c = withSet(c, "meta_attributes", name, "true")
		}
	}
	if m.IntN(5) == 0 {
		return c.Append(m.group(id+"0", agent))
	}
	return c.Append(service(id+"0", agent))
}

// dependency has a resource run with one that is configured before it, after it, or both.
func (m *mutator) dependency() string {
	top, old := m.root.Path("configuration", "resources").Kids(), m.root.Path("configuration", "constraints")
	if len(top) < 3 {
		return ""
	}
	at := 2 + m.IntN(len(top)-2)
	first, then := top[1+m.IntN(at-1)], top[at]
	id := then.ID() + "-" + first.ID()
	if strings.Contains(old.String(), `"`+id) {
		return ""
	}
	role := func(e *cib.Elem) (name, task string) {
		if strings.Contains(e.String(), "Stateful") && m.IntN(4) > 0 {
			return "Promoted", "promote"
		}
		return "", "start"
	}
	firstRole, firstTask := role(first)
	thenRole, thenTask := role(then)
	now, how := old, m.word("with", "after", "with and after", "with and after")
	if how != "after" {
		now = now.Append(made("rsc_colocation", "id", id+"-with", "rsc", then.ID(), "with-rsc", first.ID(), "rsc-role", thenRole, "with-rsc-role", firstRole,
			"node-attribute", m.word("", "", "", "", "", "rack"), "score", m.word("INFINITY", "INFINITY", "INFINITY", "INFINITY", "-INFINITY", "200", "-200")))
	}
	if how != "with" {
		now = now.Append(made("rsc_order", "id", id+"-after", "first", first.ID(), "then", then.ID(), "first-action", firstTask, "then-action", thenTask,
			"symmetrical", m.word("", "", "", "false")))
	}
	m.put(old, now)
	return then.ID() + " " + how + " " + first.ID()
}

// stateful lists the services that can be promoted.
func (m *mutator) stateful() (list []*cib.Elem) {
	for _, e := range m.all(configuration("resources"), "primitive") {
		if e.Get("type") == "Stateful" {
			list = append(list, e)
		}
	}
	return list
}

func (m *mutator) promotionScore() string {
	e, state := m.one(m.stateful()), m.one(m.all([]string{"status"}, "node_state"))
	if e == nil {
		return ""
	}
	m.put(state, withTransient(state, "master-"+e.ID(), m.word("5", "10", "10", "1000")))
	return "a promotion score of " + e.ID()
}

func (m *mutator) parameter() string {
	e := m.one(m.all(configuration("resources"), "primitive"))
	if e == nil {
		return ""
	}
	m.put(e, withSet(e, "instance_attributes", "fake", strconv.Itoa(m.IntN(100))))
	return "a parameter of " + e.ID()
}

// failure has the last operation of a resource on a node fail, recorded and counted as a node does.
func (m *mutator) failure() string {
	state := m.one(m.all([]string{"status"}, "node_state"))
	history := m.one(state.Path("lrm", "lrm_resources").Kids())
	var last *cib.Elem
	newest := 0
	for _, op := range history.Kids() {
		if call, _ := strconv.Atoi(op.Get("call-id")); call >= newest {
			last, newest = op, call
		}
	}
	if last == nil || strings.HasSuffix(last.Get("operation_key"), "_monitor_0") && m.IntN(4) > 0 {
		return ""
	}
	rc, count := m.word("1", "1", "7", "7", "5", "6"), "1"
	if last.Get("interval") == "0" {
		rc, count = "1", "INFINITY"
	}
	failed := last.With("rc-code", rc).With("transition-magic", "0:"+rc+";"+last.Get("transition-key"))
	now := history.Put(failed).Put(failed.With("id", history.ID()+"_last_failure_0"))
	key := history.ID() + "#" + last.Get("operation") + "_" + last.Get("interval")
	m.put(state, withTransient(withTransient(state, "fail-count-"+key, count), "last-failure-"+key, "1700000000"))
	m.put(history, now)
	return key + " fails on " + state.Get("uname")
}

// second has a resource's history appear on another node, as if it had been started there by hand.
func (m *mutator) second() string {
	history, state := m.one(m.all([]string{"status"}, "lrm_resource")), m.one(m.all([]string{"status"}, "node_state"))
	there := state.Path("lrm", "lrm_resources")
	if there.ChildID("lrm_resource", history.ID()) == nil || strings.Contains(history.String(), "migrate") {
		return ""
	}
	var ops []*cib.Elem
	for _, op := range history.Kids() {
		ops = append(ops, op.With("on_node", state.Get("uname")))
	}
	m.put(there, there.Put(history.WithKids(ops)))
	return history.ID() + " on " + state.Get("uname")
}

func (m *mutator) newMember() string {
	g := m.one(m.all(configuration("resources"), "group"))
	if g.Child("primitive") == nil || g.ChildID("primitive", g.ID()+"9") != nil {
		return ""
	}
	m.put(g, g.WithKids(slices.Insert(slices.Clone(g.Kids()), m.IntN(len(g.Kids())+1), service(g.ID()+"9", g.Child("primitive").Get("type")))))
	return "a member of " + g.ID()
}

// sets orders or colocates the resources in sets.
func (m *mutator) sets() string {
	e := made("rsc_order", "id", "sets", "kind", m.word("", "", "Optional", "Serialize"))
	if m.IntN(2) == 0 {
		e = made("rsc_colocation", "id", "sets", "score", m.word("INFINITY", "INFINITY", "-INFINITY", "50"))
	}
	for members := range slices.Chunk(m.root.Path("configuration", "resources").Kids()[1:], 2+m.IntN(2)) {
		set := made("resource_set", "id", "set-"+members[0].ID(), "sequential", m.word("", "true", "false"), "require-all", m.word("", "", "false"))
		for _, r := range members {
			set = set.Append(made("resource_ref", "id", r.ID()))
		}
		e = e.Append(set)
	}
	if len(e.Kids()) == 0 {
		return ""
	}
	return m.constrain(e)
}

// subject draws a resource for a constraint, and perhaps a role.
func (m *mutator) subject() (id, role string) {
	e := m.one(m.root.Path("configuration", "resources").Kids())
	if strings.Contains(e.String(), "Stateful") {
		role = m.word("", "Promoted")
	}
	return e.ID(), role
}

func (m *mutator) location() string {
	id, role := m.subject()
	return m.constrain(made("rsc_location", "id", id+"-at", "rsc", id, "role", role, "node", m.one(m.all([]string{"status"}, "node_state")).Get("uname"),
		"score", m.word("INFINITY", "-INFINITY", "50", "-50"), "resource-discovery", m.word("", "", "", "", "never", "exclusive")))
}

func (m *mutator) ticket() string {
	id, role := m.subject()
	m.root = m.root.Put(m.root.Child("status").Put(made("tickets").Append(made("ticket_state", "id", "site", "granted", m.word("true", "false"), "standby", m.word("", "", "true")))))
	return m.constrain(made("rsc_ticket", "id", "ticket", "ticket", "site", "rsc", id, "rsc-role", role, "loss-policy", m.word("", "stop", "demote", "fence", "freeze")))
}

// constrain adds a constraint, in the place of one with its id.
func (m *mutator) constrain(e *cib.Elem) string {
	old := m.root.Path("configuration", "constraints")
	m.put(old, old.Drop(func(k *cib.Elem) bool { return k.ID() == e.ID() }).Append(e))
	return e.ID()
}

// policy sets what many clusters set.
func (m *mutator) policy() string {
	conf := m.root.Child("configuration")
	if fence := conf.Child("resources").ChildID("primitive", "fence"); fence != nil && m.IntN(6) == 0 {
		return m.meta(fence, [][]string{{"provides", "unfencing"}})
	}
	name, value, _ := strings.Cut(m.word("resource-stickiness=100", "resource-stickiness=INFINITY", "migration-threshold=1", "failure-timeout=1h", "allow-migrate=true"), "=")
	m.put(conf, conf.Put(withSet(cmp.Or(conf.Child("rsc_defaults"), made("rsc_defaults")), "meta_attributes", name, value)))
	return name
}

func (m *mutator) quorum() string {
	conf := m.root.Path("configuration", "crm_config")
	m.put(conf, withSet(conf, "cluster_property_set", "no-quorum-policy", m.word("stop", "freeze", "demote", "ignore")))
	m.root = m.root.With("have-quorum", m.word("0", "0", "1"))
	return "quorum"
}

func (m *mutator) hoursLater() string {
	m.root = m.root.With("execution-date", "1700010000")
	return "hours later"
}

// changes are what an operator does to a configuration.
func (m *mutator) changes() []func() string {
	return []func() string{m.option, m.resourceMeta, m.resourceMeta, m.cloneMeta, m.operation, m.operation, m.parameter, m.dependency, m.sets,
		m.location, m.location, m.ticket, m.constraint, m.newConstraint, m.newMember, m.capacity, m.policy, m.policy, m.policy}
}

// events are what happens to a running cluster.
func (m *mutator) events() []func() string {
	return append(m.changes(), m.nodeState, m.nodeState, m.nodeState, m.nodeState, m.nodeAttribute, m.nodeAttribute, m.failure, m.failure, m.failure, m.failure,
		m.failure, m.failure, m.promotionScore, m.dropConstraint, m.dropMember, m.dropRecords, m.remoteNode, m.second, m.hoursLater, m.quorum)
}

// happen does one of some things that is possible.
func (m *mutator) happen(things []func() string) {
	for told := ""; told == "" && len(m.root.Path("configuration", "resources").Kids()) > 0; {
		told = things[m.IntN(len(things))]()
	}
}
