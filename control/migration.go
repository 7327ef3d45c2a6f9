package control

import (
	"slices"
	"strings"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/graph"
	"mainstay/replica"
)

// Migrating says that a live migration was ordered. Every member's control hears of it.
type Migrating struct{ Rsc, From, To string }

func (Migrating) input() {}

// untold tells whether nothing in the CIB says any more that the resource may be at the
// target: the source's history went when it was fenced or started anew.
func (m Migrating) untold(root *cib.Elem) bool { return m.sent(root) == nil }

// sent is the source's record of the migration, nil if there is none.
func (m Migrating) sent(root *cib.Elem) *cib.Elem {
	return historyOf(root, m.From, m.Rsc).ChildID("lrm_rsc_op", m.Rsc+"_migrate_to_0")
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
	sent := m.sent(c.root)
	later := func(op *cib.Elem) bool { return atoi(op.Get("last-rc-change")) > atoi(sent.Get("last-rc-change")) }
	return !pending(sent) && slices.ContainsFunc(target.Kids(), later) && !slices.ContainsFunc(target.Kids(), c.ordered)
}

// ordered tells whether a record is of an operation that this daemon ordered.
func (c *Control) ordered(op *cib.Elem) bool {
	return strings.HasSuffix(op.Get("transition-key"), ":"+c.cfg.UUID)
}

// sentAt tells when, by the source's clock, an inherited migration sent an action's resource to the
// action's node; 0 if none did. If that clock is ahead, all that the target does would seem
// earlier, and the scheduler would finish the migration again and again.
func (c *Control) sentAt(a *graph.Action) int64 {
	var at int64
	for _, m := range c.inherited {
		if m.To == a.Node && m.Rsc == a.Rsc.ID {
			if sent := m.sent(c.root); !c.ordered(sent) {
				at = max(at, int64(atoi(sent.Get("last-rc-change"))))
			}
		}
	}
	return at
}

// earlyProbe looked at the target of a migration while that was under way. It was planned
// later than the migration, so the scheduler would believe it. See also doubtRemotes.
type earlyProbe struct{ node, rsc, key string }

// overtaken notes the early probes of the migrations that an update ends, and forgets
// those whose records have been replaced.
func (c *Control) overtaken(u *replica.Update) {
	c.early = slices.DeleteFunc(c.early, func(p earlyProbe) bool { return c.lastKey(p.node, p.rsc) != p.key })
	if u == nil || c.state == NotCoordinator { // who becomes the coordinator looks at all of them
		return
	}
	for _, rec := range u.Records {
		if strings.Contains(rec.Op, `operation="migrate_to"`) { // most records are spared the search
			c.doubtTarget(historyOf(c.root, rec.Node, rec.Rsc))
		}
	}
}

// overtakenUnseen does so when a view begins: any migration may have ended out of sight.
func (c *Control) overtakenUnseen() {
	c.early, c.inherited = nil, nil
	for node := range c.root.Child("status").Named("node_state") {
		for _, source := range node.Path("lrm", "lrm_resources").Kids() {
			c.doubtTarget(source)
		}
	}
}

// doubtTarget notes what the target has done in a later transition than the migration in a
// source's history, if that has ended and the target has not taken the resource over. It also
// notes a migration that is inherited.
func (c *Control) doubtTarget(source *cib.Elem) {
	i := slices.IndexFunc(source.Kids(), func(op *cib.Elem) bool { return op.Get("operation") == "migrate_to" && !pending(op) })
	if i < 0 {
		return
	}
	sent, rsc := source.Kids()[i], source.ID()
	to, ordered := sent.Get("migrate_target"), sent.Get("transition-key")
	if m := (Migrating{rsc, sent.Get("migrate_source"), to}); !c.ordered(sent) && !slices.Contains(c.inherited, m) {
		c.inherited = append(c.inherited, m)
	}
	taken := historyOf(c.root, to, rsc).ChildID("lrm_rsc_op", rsc+"_migrate_from_0").Get("transition-key")
	if key := c.lastKey(to, rsc); plansBetween(ordered, key) > 0 && plansBetween(ordered, taken) < 0 {
		c.early = append(c.early, earlyProbe{to, rsc, key})
	}
}

// plansBetween counts the transitions from one key to another. It is negative if the second is
// earlier, missing, or another coordinator's.
func plansBetween(from, to string) int {
	a, errA := ParseKey(from)
	b, errB := ParseKey(to)
	if errA != nil || errB != nil || a.UUID != b.UUID {
		return -1
	}
	return b.Transition - a.Transition
}

// lastKey is the transition key of a resource's last probe, start or stop on a node.
func (c *Control) lastKey(node, rsc string) string {
	return historyOf(c.root, node, rsc).ChildID("lrm_rsc_op", rsc+"_last_0").Get("transition-key")
}

// astray leaves out of a plan's input that resources were not at the targets of migrations
// which the CIB has lost, cannot date or dates wrongly, so that they are probed there.
func (c *Control) astray() []replica.Erasure {
	var out []replica.Erasure
	for _, p := range c.early {
		if !replica.Holds(historyOf(c.root, p.node, p.rsc)) {
			out = append(out, replica.Erasure{Node: p.node, Rsc: p.rsc})
		}
	}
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
