package availability

import (
	"maps"
	"slices"
	"time"
)

var epoch = time.Date(2026, 12, 1, 10, 0, 0, 0, time.UTC)

// model is a cluster of three nodes whose state a test sets, observed by some recorders.
type model struct {
	now       time.Time
	config    int
	nodes     map[string]Node
	db, web   Resource
	recorders map[string]*Recorder // of the nodes that have quorum
}

func newModel() *model {
	m := &model{now: epoch, nodes: map[string]Node{"n1": {Online: true}, "n2": {Online: true}, "n3": {Online: true}},
		db: Resource{ID: "db", Nodes: []string{"n1"}}, web: Resource{ID: "web", Nodes: []string{"n2"}},
		recorders: map[string]*Recorder{"n3": Restore(Saved{}, Checkpoint{})}}
	m.observe()
	return m
}

func (m *model) observe() {
	for _, r := range m.recorders {
		r.Record(Observation{At: m.now, Config: string(rune('a' + m.config)), ChangedBy: "ann", Nodes: maps.Clone(m.nodes), Resources: []Resource{m.db, m.web}})
	}
}

// wait publishes the present state and lets time pass.
func (m *model) wait(d time.Duration) {
	m.observe()
	for d > 0 {
		step := min(d, SampleInterval)
		if m.now, d = m.now.Add(step), d-step; d > 0 {
			m.observe()
		}
	}
}

// start takes d to start a resource.
func (m *model) start(r *Resource, node string, d time.Duration) {
	r.Nodes, r.Unprobed, r.Busy, r.Failed = nil, nil, true, false
	m.wait(d)
	r.Nodes, r.Busy = []string{node}, false
}

// lose cuts a node's power. It is suspected after 400 ms and lost after 3 s.
func (m *model) lose(node string, hostUp bool) {
	since := m.now
	m.wait(400 * time.Millisecond)
	m.nodes[node] = Node{Online: true, Silent: since, HostUp: hostUp}
	m.wait(2600 * time.Millisecond)
	m.nodes[node] = Node{Unclean: true, Silent: since, HostUp: hostUp}
}

func (m *model) fence(node string) {
	n := m.nodes[node]
	n.Unclean = false
	m.nodes[node] = n
	for _, r := range []*Resource{&m.db, &m.web} {
		r.Nodes = slices.DeleteFunc(slices.Clone(r.Nodes), func(name string) bool { return name == node })
	}
}

// fail reports a failed monitor with an interval of 10 s.
func (m *model) fail(r *Resource) {
	r.Failure = Failure{ID: m.now.String(), Node: r.Nodes[0], Text: "monitor: not running", Window: 10 * time.Second}
	r.Nodes, r.Failed = nil, true
}
