package view

import (
	"math"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/promtext"
	"mainstay/status"
)

// Metrics is the cluster's state in Prometheus' text format. Names and labels
// are those of ClusterLabs' ha_cluster_exporter, so that its dashboards and
// alerts keep working.
func Metrics(f *Frame) string {
	m := &metrics{promtext.Writer{Unique: true}}
	c := f.Cluster
	m.family("ha_cluster_pacemaker_nodes", "Status of each node; 1 if the status applies.")
	for _, n := range sortedNodes(c) {
		for _, st := range nodeConditions(n) {
			m.sample("ha_cluster_pacemaker_nodes", 1, "node", n.Name, "status", st, "type", string(n.Kind))
		}
	}
	m.family("ha_cluster_pacemaker_node_attributes", "Node attributes; always 1.")
	for _, n := range sortedNodes(c) {
		for _, a := range sortedAttributes(n.Attributes) {
			m.sample("ha_cluster_pacemaker_node_attributes", 1, "name", a.Name, "node", n.Name, "value", a.Value)
		}
	}
	m.family("ha_cluster_pacemaker_resources", "Status of each resource instance; the value is 1 if the instance has the status in the label.")
	m.resources(c.Resources, "", "")
	m.family("ha_cluster_pacemaker_stonith_enabled", "Whether fencing is enabled.")
	m.sample("ha_cluster_pacemaker_stonith_enabled", bit(c.FencingEnabled))
	m.family("ha_cluster_pacemaker_fail_count", "Fail count of a resource on a node; +Inf for INFINITY.")
	for _, fc := range c.FailCounts {
		m.sample("ha_cluster_pacemaker_fail_count", infinite(fc.Count), "node", fc.Node, "resource", fc.Resource)
	}
	m.family("ha_cluster_pacemaker_migration_threshold", "Number of failures after which a resource is moved off a node.")
	for _, fc := range c.FailCounts {
		if fc.Threshold > 0 {
			m.sample("ha_cluster_pacemaker_migration_threshold", infinite(fc.Threshold), "node", fc.Node, "resource", fc.Resource)
		}
	}
	m.family("ha_cluster_pacemaker_location_constraints", "Location constraints; the value is the score.")
	for _, b := range c.Bans {
		m.sample("ha_cluster_pacemaker_location_constraints", infinite(b.Score), "constraint", b.ID, "node", b.Node, "resource", b.Resource,
			"role", either(b.PromotedOnly, "Promoted", ""))
	}
	m.preferences(f.CIB, c.Bans)
	m.family("ha_cluster_corosync_quorate", "Whether this node's partition has quorum.")
	m.sample("ha_cluster_corosync_quorate", bit(c.Quorate))
	if q := f.Quorum; q != nil {
		m.family("ha_cluster_corosync_quorum_votes", "Quorum votes in this node's partition.")
		m.sample("ha_cluster_corosync_quorum_votes", float64(q.Votes), "type", "total_votes")
		m.sample("ha_cluster_corosync_quorum_votes", float64(q.Expected), "type", "expected_votes")
		m.sample("ha_cluster_corosync_quorum_votes", float64(max(q.Highest, q.Expected)), "type", "highest_expected")
		m.sample("ha_cluster_corosync_quorum_votes", float64(q.Needed), "type", "quorum")
	}
	m.links(f.Links)
	return m.String()
}

// preferences writes the location constraints that name a node and are no bans, such as the
// one that a move leaves behind.
func (m *metrics) preferences(root *cib.Elem, bans []status.Ban) {
	for l := range root.Path("configuration", "constraints").Named("rsc_location") {
		score, err := cib.ParseScore(l.Get("score"))
		if err == nil && l.Get("node") != "" && !slices.ContainsFunc(bans, func(b status.Ban) bool { return b.ID == l.ID() }) {
			m.sample("ha_cluster_pacemaker_location_constraints", infinite(score), "constraint", l.ID(), "node", l.Get("node"), "resource", l.Get("rsc"),
				"role", strings.ToLower(l.Get("role")))
		}
	}
}

// metrics writes samples, each set of labels once: instances of a clone that
// are stopped cannot be told apart.
type metrics struct{ promtext.Writer }

// family begins a gauge.
func (m *metrics) family(name, help string) { m.WriteFamily(name, "gauge", help) }

// sample writes one value; a score of INFINITY becomes Inf.
func (m *metrics) sample(name string, value float64, labels ...string) {
	if math.Abs(value) >= cib.Infinity {
		value = math.Copysign(math.Inf(1), value)
	}
	m.WriteSample(name, value, labels...)
}

func bit(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

func infinite(n int) float64 { return float64(n) }

// nodeConditions are the conditions that hold for a node.
func nodeConditions(n *status.Node) []string {
	var out []string
	for _, c := range []struct {
		name  string
		holds bool
	}{
		{"dc", n.IsDC}, {"expected_up", n.ExpectedUp}, {"maintenance", n.Maintenance}, {"online", n.Online}, {"pending", n.Pending},
		{"shutdown", n.Shutdown}, {"standby", n.Standby}, {"standby_onfail", n.StandbyOnFail}, {"unclean", n.Unclean},
	} {
		if c.holds {
			out = append(out, c.name)
		}
	}
	return out
}

// resources writes the instances below a list.
func (m *metrics) resources(list []*status.Resource, clone, group string) {
	for _, r := range list {
		switch r.Kind {
		case status.Clone, status.Bundle:
			m.resources(r.Children, r.ID, group)
		case status.Group:
			m.resources(r.Children, clone, r.ID)
		case status.Replica:
			m.resources(r.Children, clone, group)
		default:
			m.instance(r, clone, group)
		}
	}
}

// instance writes the conditions of one instance on each of its nodes.
func (m *metrics) instance(r *status.Resource, clone, group string) {
	nodes := []string{""}
	if len(r.Places) > 0 {
		nodes = nil
		for _, p := range r.Places {
			nodes = append(nodes, p.Node)
		}
	}
	var conditions []string
	for _, c := range []struct {
		name  string
		holds bool
	}{
		{"active", len(r.Places) > 0}, {"blocked", r.Blocked}, {"failed", r.Failed}, {"failure_ignored", r.FailIgnored}, {"orphaned", r.Orphan},
	} {
		if c.holds {
			conditions = append(conditions, c.name)
		}
	}
	if len(conditions) == 0 {
		conditions = []string{"stopped"}
	}
	slices.Sort(nodes)
	for _, n := range nodes {
		for _, st := range conditions {
			m.sample("ha_cluster_pacemaker_resources", 1, "agent", r.Agent, "clone", clone, "group", group, "managed", yes(r.Managed),
				"node", n, "resource", r.ID, "role", strings.ToLower(string(r.Role)), "status", st)
		}
	}
}

// links writes the state of the links.
func (m *metrics) links(list []Link) {
	if len(list) == 0 {
		return
	}
	m.family("mainstay_link_up", "Whether the link to a peer is up.")
	for _, l := range list {
		m.sample("mainstay_link_up", bit(l.Up), "link", itoa(l.Link), "node", l.Node)
	}
	m.family("mainstay_link_rtt_seconds", "Round-trip time of a link.")
	for _, l := range list {
		m.sample("mainstay_link_rtt_seconds", l.RTT.Seconds(), "link", itoa(l.Link), "node", l.Node)
	}
	m.family("mainstay_link_loss_ratio", "Fraction of packets lost on a link.")
	for _, l := range list {
		m.sample("mainstay_link_loss_ratio", l.Loss, "link", itoa(l.Link), "node", l.Node)
	}
}
