package emit

import (
	"slices"

	"mainstay/cib"
	"mainstay/sched/model"
)

// Memory keeps the attributes of the last graph's actions: a plan that follows an aborted one has
// most of them again. After a plan with nothing to do it is empty. The zero value is ready.
type Memory struct {
	conf      *cib.Elem
	nodes     []string // the id and the name of each
	place     []int    // by node: how many members come before it
	members   int
	last, now map[actionName]*written
}

type actionName struct {
	elem *cib.Elem
	rsc  string
	op   model.OpName
}

// written are the attributes of the actions of one name. Graphs share the lists, so nobody changes them.
type written struct {
	common []cib.Attr
	copies [][]cib.Attr // of a probe's copies, by the place of the node among the members
}

// begin prepares for a graph. still says that no rule can have changed what resources are. A partial
// graph forgets nothing.
func (m *Memory) begin(w *model.World, still, partial bool) {
	var nodes []string // the status may name further ones
	m.place, m.members = m.place[:0], 0
	for _, n := range w.Nodes {
		if m.place = append(m.place, m.members); !n.IsRemote() {
			m.members++
		}
		nodes = append(nodes, n.ID, n.Name)
	}
	if !still || m.conf != w.Conf || !slices.Equal(m.nodes, nodes) {
		m.now = nil
	}
	if !partial || m.now == nil {
		m.last, m.now = m.now, make(map[actionName]*written, len(m.now))
	}
	m.conf, m.nodes = w.Conf, nodes
}

// end forgets what the graph had no use for.
func (m *Memory) end() { m.last = nil }

// of is what was written for the name of a resource's action.
func (m *Memory) of(a *model.Action) *written {
	name := actionName{a.Rsc.Elem, a.Rsc.ID, a.Named.OpName}
	w := m.now[name]
	if w == nil {
		if w = m.last[name]; w == nil {
			w = &written{}
		}
		m.now[name] = w
	}
	return w
}
