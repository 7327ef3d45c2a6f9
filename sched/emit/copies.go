package emit

import (
	"slices"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/sched/model"
)

// withCopies puts the copies of each probe before it, the newest first. from are the actions
// that the list was written of.
func (p *Writer) withCopies(list []*graph.Action, from []*model.Action) []*graph.Action {
	total := len(list)
	for _, a := range from {
		total += len(a.Copies)
	}
	out := make([]*graph.Action, 0, total)
	for i, a := range from {
		if len(a.Copies) > 0 {
			out = p.appendCopies(out, list[i], a)
		}
		out = append(out, list[i])
	}
	return out
}

func (p *Writer) appendCopies(out []*graph.Action, probe *graph.Action, a *model.Action) []*graph.Action {
	name, id := attrIndex(probe, onNode), attrIndex(probe, onNodeID)
	w := &written{}
	if sharesAttrs(a) {
		w = p.memory.of(a)
	}
	if w.copies == nil {
		w.copies = make([][]cib.Attr, p.memory.members)
	}
	for _, c := range slices.Backward(a.Copies) {
		g, n := p.slabs.graph.One(), p.Nodes[c.NodeIdx]
		*g = *probe
		g.ID, g.Node, g.NodeID, g.Reason = int(c.ID), n.Name, n.ID, probeReason(n)
		if g.Attrs = w.copies[p.memory.place[n.Idx]]; g.Attrs == nil {
			g.Attrs = append(p.slabs.attrs.List(len(probe.Attrs)), probe.Attrs...)
			g.Attrs[name].Value, g.Attrs[id].Value = n.Name, n.ID
			w.copies[p.memory.place[n.Idx]] = g.Attrs
		}
		out = append(out, g)
	}
	return out
}

func attrIndex(a *graph.Action, name string) int {
	return slices.IndexFunc(a.Attrs, func(x cib.Attr) bool { return x.Name == name })
}

// appendCopiedInputs adds the copies of a probe that an action waits for by one ordering.
func appendCopiedInputs(ids []int, a *model.Action, e *model.Edge) []int {
	anywhere := e.Kind != model.OrdIfRequiredSameNode || a.Node == nil
	for _, c := range e.To.Copies {
		if anywhere || int(c.NodeIdx) == a.Node.Idx {
			ids = append(ids, int(c.ID))
		}
	}
	return ids
}
