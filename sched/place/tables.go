package place

import "mainstay/sched/model"

// takeTable copies a table.
func (p *Placer) takeTable(of []model.Candidate) []model.Candidate {
	if n := len(p.tables); n > 0 {
		t := p.tables[n-1]
		p.tables = p.tables[:n-1]
		return append(t[:0], of...)
	}
	return append(make([]model.Candidate, 0, len(p.Nodes)), of...)
}

// giveTable gives back a table that only its taker knew.
func (p *Placer) giveTable(t []model.Candidate) { p.tables = append(p.tables, t) }

// anyNode tells whether a table has a node that can run something.
func (p *Placer) anyNode(t []model.Candidate) bool { return firstOpen(t, p.Nodes) >= 0 }

// firstOpen is the first row with such a node, or -1.
func firstOpen(t []model.Candidate, nodes []*model.Node) int {
	for i, c := range t {
		if isOpen(c, nodes[i]) {
			return i
		}
	}
	return -1
}

func isOpen(c model.Candidate, n *model.Node) bool { return c.OK && c.Score >= 0 && n.Available() }
