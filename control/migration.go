package control

import (
	"slices"
	"strings"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/replica"
)

// Migrating says that a live migration was ordered. Every member's control hears of it.
type Migrating struct{ Rsc, From, To string }

func (Migrating) input() {}

// untold tells whether nothing in the CIB says any more that the resource may be at the
// target: the source's history went when it was fenced or started anew.
func (m Migrating) untold(root *cib.Elem) bool {
	return historyOf(root, m.From, m.Rsc).ChildID("lrm_rsc_op", m.Rsc+"_migrate_to_0") == nil
}

// arrived forgets the migrations of whose end the target has a record.
func (c *Control) arrived(u *replica.Update) {
	c.migrating = slices.DeleteFunc(c.migrating, func(m Migrating) bool {
		return u != nil && slices.ContainsFunc(u.Records, func(rec replica.Record) bool {
			if rec.Node != m.To || rec.Rsc != m.Rsc {
				return false
			}
			r, err := readRecord(rec)
			return err == nil && r.status != agent.Pending && (r.op != "monitor" || m.untold(c.root))
		})
	})
}

// skewed tells whether the scheduler would take the target's history for later than a migration
// that has ended. It compares the records of different coordinators by the clocks of their nodes.
func (c *Control) skewed(m Migrating, target *cib.Elem) bool {
	sent := historyOf(c.root, m.From, m.Rsc).ChildID("lrm_rsc_op", m.Rsc+"_migrate_to_0")
	later := func(op *cib.Elem) bool { return atoi(op.Get("last-rc-change")) > atoi(sent.Get("last-rc-change")) }
	own := func(op *cib.Elem) bool { return strings.HasSuffix(op.Get("transition-key"), ":"+c.cfg.UUID) }
	return !pending(sent) && slices.ContainsFunc(target.Kids(), later) && !slices.ContainsFunc(target.Kids(), own)
}

// astray leaves out of a plan's input that resources were not at the targets of migrations
// which the CIB has lost or cannot date, so that they are probed there.
func (c *Control) astray() []replica.Erasure {
	var out []replica.Erasure
	for _, m := range c.migrating {
		if h := historyOf(c.root, m.To, m.Rsc); h != nil && !replica.Holds(h) && (m.untold(c.root) || c.skewed(m, h)) {
			out = append(out, replica.Erasure{Node: m.To, Rsc: m.Rsc})
		}
	}
	return out
}

// historyOf is the <lrm_resource> of a resource on a node, nil if there is none.
func historyOf(root *cib.Elem, node, rsc string) *cib.Elem {
	return cib.NodeState(root, node).Path("lrm", "lrm_resources").ChildID("lrm_resource", rsc)
}
