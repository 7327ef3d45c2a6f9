package place

import (
	"maps"
	"slices"
	"sort"

	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/report"
	"mainstay/sched/stable"
)

// compareCapacity is negative if a has more free capacity than b.
func compareCapacity(a, b *model.Node) int {
	d := 0
	for k, v := range a.Util {
		if w := b.Util[k]; v > w {
			d--
		} else if v < w {
			d++
		}
	}
	for k, w := range b.Util {
		if _, ok := a.Util[k]; !ok {
			if w > 0 {
				d++
			} else if w < 0 {
				d--
			}
		}
	}
	return d
}

// ShowCapacities records what the nodes can take.
func (p *Placer) ShowCapacities(when string) {
	if !p.Asked.Utilization {
		return
	}
	for _, n := range p.Nodes {
		load := copied(n.Util)
		for _, r := range n.Assigned {
			for k, v := range r.Util {
				if _, has := n.Util[k]; has {
					continue
				}
				if _, used := load[k]; !used { // as Pacemaker counts: the first use of what a node lacks leaves 0
					v = 0
				}
				load[k] -= v
			}
		}
		p.Scores = append(p.Scores, report.Score{When: when, Node: n.Name, Load: load})
	}
}

// showUse records what a resource takes.
func (p *Placer) showUse(r *model.Resource, n *model.Node) {
	if !p.Asked.Utilization {
		return
	}
	p.Scores = append(p.Scores, report.Score{Method: "pcmk__assign_resource", Resource: r.ID, Node: n.Name, Load: copied(r.Util)})
}

// copied is a load that stays as it is while resources are placed, never nil.
func copied(load map[string]int) map[string]int {
	out := make(map[string]int, len(load))
	maps.Copy(out, load)
	return out
}

// sortByNeed puts what is hardest to place first.
func (p *Placer) sortByNeed(order []*model.Resource) {
	tables := map[*model.Resource][]model.Candidate{}
	for _, r := range order {
		tables[r] = slices.Clone(speaker(r, nil).Allowed.Rows())
		p.merge(tables[r], r, r, nil, mergeFlags{forward: true})
	}
	nodes := p.sortNodesByLoad()
	stable.Sort(order, func(a, b *model.Resource) int { return p.cmpNeed(a, b, tables, nodes) })
}

func (p *Placer) sortNodesByLoad() []*model.Node {
	out := slices.Clone(p.Nodes)
	sort.SliceStable(out, func(i, j int) bool {
		if out[i].Available() != out[j].Available() {
			return out[i].Available()
		}
		if p.Options.Placement == "balanced" {
			if c := compareCapacity(out[i], out[j]); c != 0 {
				return c < 0
			}
		}
		return out[i].Name < out[j].Name
	})
	return out
}

// cmpNeed compares two resources: priority, then their scores where they are
// active, then node by node.
func (p *Placer) cmpNeed(a, b *model.Resource, tables map[*model.Resource][]model.Candidate, nodes []*model.Node) int {
	if a.Priority != b.Priority {
		return b.Priority - a.Priority
	}
	sa, sb := -cib.Infinity, -cib.Infinity
	if n := p.present(a); n != nil {
		sa = scoreIn(tables[a], n)
	}
	if n := p.present(b); n != nil {
		sb = scoreIn(tables[b], n)
	}
	if sa != sb {
		return sb - sa
	}
	for _, n := range nodes {
		x, y := scoreIn(tables[a], n), scoreIn(tables[b], n)
		if x != y {
			return y - x
		}
	}
	return 0
}

// present is the one node that counts as a resource's own: for a bundle that of a container.
func (p *Placer) present(r *model.Resource) *model.Node {
	if r.Kind == model.Bundle {
		for _, c := range r.Bundle.Containers() {
			if n := c.Current(); n != nil {
				return n
			}
		}
		return nil
	}
	if r.IsCollection() && p.Options.Fencing {
		return r.FirstRunning()
	}
	return r.Current()
}

func scoreIn(t []model.Candidate, n *model.Node) int {
	if n.Idx >= len(t) || !t[n.Idx].OK {
		return -cib.Infinity
	}
	return t[n.Idx].Score
}
