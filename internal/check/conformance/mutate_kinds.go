package conformance

import (
	"fmt"
	"strconv"
	"strings"

	"mainstay/cib"
)

// Changes of remote nodes, of locks, of groups in clones and of capacity.

// remoteNode changes how a remote or guest node is, or its connection.
func (m *mutator) remoteNode() string {
	conn := m.one(m.connections())
	if conn == nil {
		return ""
	}
	state := m.root.Child("status").ChildID("node_state", conn.ID())
	if state == nil || m.IntN(3) == 0 {
		return m.meta(conn, [][]string{{"target-role", "Stopped"}, {"is-managed", "false"}, {"allow-migrate", "false"}})
	}
	if m.IntN(4) == 0 {
		m.put(state, state.With("node_in_maintenance", "1"))
		return "node " + conn.ID() + ": was told to be in maintenance"
	}
	name := m.word("standby", "maintenance", "shutdown")
	m.put(state, withTransient(state, name, map[bool]string{false: "true", true: "1700000000"}[name == "shutdown"]))
	return "node " + conn.ID() + ": " + name
}

// connections lists the resources that are connections to remote nodes.
func (m *mutator) connections() []*cib.Elem {
	var out []*cib.Elem
	for _, e := range m.all(configuration("resources"), "primitive") {
		if e.Get("type") == "remote" && e.Get("provider") == "pacemaker" {
			out = append(out, e)
		}
	}
	return out
}

// lock locks a resource to a node, as if that had been shut down cleanly.
func (m *mutator) lock() string {
	conf, rec := m.root.Path("configuration", "crm_config"), m.one(m.all([]string{"status"}, "lrm_resource"))
	if conf == nil || rec == nil {
		return ""
	}
	now, err := strconv.Atoi(m.root.Get("execution-date"))
	if err != nil {
		now = 1700000000
		m.root = m.root.With("execution-date", strconv.Itoa(now))
	}
	m.put(rec, rec.With("shutdown-lock", strconv.Itoa(now-m.IntN(600))))
	m.put(conf, withSet(withSet(conf, "cluster_property_set", "shutdown-lock", "true"), "cluster_property_set", "shutdown-lock-limit", m.word("0", "5min")))
	return rec.ID() + " is locked"
}

// cloneGroup makes a clone of a group, or of a primitive, that stands at the top.
func (m *mutator) cloneGroup() string {
	res := m.root.Path("configuration", "resources")
	e := m.one(res.Kids())
	if e == nil || e.Name() != "group" && e.Name() != "primitive" || strings.Contains(e.String(), `"remote`) || e.Get("class") == "stonith" {
		return ""
	}
	set := cib.New("meta_attributes", cib.Attr{Name: "id", Value: "mutant-meta-" + e.ID()})
	for _, name := range []string{"interleave", "promotable", "ordered"} {
		if m.IntN(3) == 0 {
			set = withPair(set, name, "true")
		}
	}
	m.put(e, cib.New("clone", cib.Attr{Name: "id", Value: "mutant-clone-" + e.ID()}).Append(set, e))
	return fmt.Sprintf("a clone of %s (%d options)", e.ID(), len(set.Kids()))
}

// capacity gives the nodes room, and some resources a need of it.
func (m *mutator) capacity() string {
	conf := m.root.Path("configuration", "crm_config")
	if conf == nil {
		return ""
	}
	strategy := m.word("utilization", "minimal", "balanced")
	m.put(conf, withSet(conf, "cluster_property_set", "placement-strategy", strategy))
	for _, e := range m.all(configuration("nodes"), "node") {
		m.put(e, withSet(e, "utilization", "room", strconv.Itoa(2+m.IntN(6))))
	}
	for _, e := range m.all(configuration("resources"), "primitive") {
		if m.IntN(2) == 0 && e.Get("template") == "" {
			m.put(e, withSet(e, "utilization", "room", strconv.Itoa(1+m.IntN(3))))
		}
	}
	return "placement-strategy=" + strategy
}

// otherID gives a record the id of a collection, as if a primitive had had it before.
func (m *mutator) otherID() string {
	rec, to := m.one(m.all([]string{"status"}, "lrm_resource")), m.one(m.all(configuration("resources"), "group", "clone"))
	if rec == nil || to == nil {
		return ""
	}
	m.put(rec, rec.With("id", to.ID()))
	return "the record of " + rec.ID() + " is of " + to.ID()
}
