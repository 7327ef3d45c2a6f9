package backup

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/intent"
	"mainstay/internal/pure/ownership"
	"mainstay/internal/pure/workload"
	"mainstay/ops"
)

// Replicated is a top-level resource whose agent may keep in the CIB which replicas are current.
//
// A backup cannot answer that. Its records may name a replica that has fallen behind since. Without
// them, pgsql, mysql, redis and DRBD accept any replica, PAF accepts any former primary, and a
// diverged Galera member joins unnoticed. The resource is therefore held until an operator decides.
type Replicated struct {
	ID      string
	Records []ownership.Item // those that are known to be about this resource

	promotable bool
	primitives []*resolve.Resource
}

// ListReplicated returns the resources that need a decision after a restore.
func ListReplicated(root *cib.Elem) (out []Replicated) {
	config, records := resolve.AsWritten(root), ListAgentRecords(root)
	for _, top := range config.Resources() {
		if top.Parent != nil {
			continue
		}
		r := Replicated{ID: top.ID, promotable: isPromotable(top)}
		top.Elem().Walk(func(e *cib.Elem) bool {
			if e.Name() == "primitive" {
				r.primitives = append(r.primitives, config.Resource(e.ID()))
			}
			return true
		})
		r.Records = slices.DeleteFunc(slices.Clone(records), func(i ownership.Item) bool { return !r.owns(i) })
		isGuarded := r.IsHeld(root) || len(ownership.ListRestoreGuards(root, ownership.RestoreBanPrefix, r.ID)) > 0
		if r.promotable && len(r.Records) > 0 || slices.ContainsFunc(r.primitives, r.mayKeepRecords) || isGuarded {
			out = append(out, r)
		}
	}
	return out
}

// ListAgentRecords returns what agents have written into a configuration.
func ListAgentRecords(root *cib.Elem) []ownership.Item {
	return slices.DeleteFunc(ownership.List(root), func(i ownership.Item) bool {
		return i.Kind != ownership.AgentRecord || i.IsMark()
	})
}

// ListNodes includes remote and guest nodes, which need no entry in the nodes section.
func ListNodes(root *cib.Elem) []string {
	nodes := intent.Nodes(root)
	for _, r := range resolve.AsWritten(root).Resources() {
		if e := r.Elem(); e.Get("provider") == "pacemaker" && e.Get("type") == "remote" {
			nodes = append(nodes, r.ID)
		} else if guest := option.RemoteNode.Get(r.Meta()); guest != "" {
			nodes = append(nodes, guest)
		}
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// CheckNode fails unless ListNodes has a name.
func CheckNode(root *cib.Elem, name string) error {
	if nodes := ListNodes(root); !slices.Contains(nodes, name) {
		return ops.Problemf(ops.NotFound, "there is no node %q; the nodes are %s", name, strings.Join(nodes, ", "))
	}
	return nil
}

func isPromotable(r *resolve.Resource) bool {
	switch e := r.Elem(); e.Name() {
	case "clone":
		return option.Promotable.Get(r.Meta())
	case "bundle":
		return resolve.ReadBundle(e).Promoted > 0
	default:
		return e.Name() == "master"
	}
}

// mayKeepRecords does not depend on the backup, because the first record may have been written later.
func (r Replicated) mayKeepRecords(primitive *resolve.Resource) bool {
	_, a := workload.Find(primitive.Elem().Get("provider") + ":" + primitive.Elem().Get("type"))
	return a.Records == workload.RecordsAlways || a.Records == workload.RecordsIfPromotable && r.promotable
}

// owns reports whether an agent's record ranks the replicas of this resource.
func (r Replicated) owns(record ownership.Item) bool {
	if record.Section == "constraints" {
		role := record.Elem.Child("rule").Get("role")
		return record.Elem.Get("rsc") == r.ID && (role == "Promoted" || role == "Master")
	}
	return slices.ContainsFunc(r.primitives, func(p *resolve.Resource) bool {
		return record.Name == scoreName(p) || workload.IsRanking(record.Name, p.ID)
	})
}

func scoreName(primitive *resolve.Resource) string { return "master-" + primitive.ID }

// chooseID avoids the constraints of a resource that once had the same name.
func chooseID(root *cib.Elem, id string) string {
	for findLocation(root, id) != nil {
		id += "_"
	}
	return id
}

func findLocation(root *cib.Elem, id string) *cib.Elem {
	return root.Path("configuration", "constraints").ChildID("rsc_location", id)
}

// IsHeld reports whether the resource waits for a decision.
func (r Replicated) IsHeld(root *cib.Elem) bool { return len(r.listHolds(root)) > 0 }

func (r Replicated) listHolds(root *cib.Elem) []*cib.Elem {
	return ownership.ListRestoreGuards(root, ownership.RestoreHoldPrefix, r.ID)
}

// hold prevents starts as well as promotions: a replica that starts may discard its data to follow
// the recorded primary.
func (r Replicated) hold(root *cib.Elem) cib.Edit {
	id := chooseID(root, ownership.RestoreHoldPrefix+r.ID)
	anyNode := cib.New("expression").With("id", id+".node").With("attribute", "#uname").With("operation", "defined")
	rule := cib.New("rule").With("id", id+".rule").With("score", "-INFINITY").Append(anyNode)
	ban := cib.New("rsc_location").With("id", id).With("rsc", r.ID).Append(rule)
	return intent.Put(root, cib.Edit{Op: cib.OpReplace, Scope: "constraints", Elem: ban})
}

// Release returns the edits that end a hold. Without a newest node, the agent's records apply.
// Otherwise bans replace them, until the operator has seen the other replicas catch up.
func (r Replicated) Release(root *cib.Elem, newest string) (edits []cib.Edit, err error) {
	for _, c := range slices.Concat(r.listHolds(root), r.listContradictions(root, newest)) {
		edits = append(edits, deleteElement("constraints", c))
	}
	if newest == "" {
		return edits, nil
	}
	if err := CheckNode(root, newest); err != nil {
		return nil, err
	}
	for _, record := range r.Records {
		edits = append(edits, deleteElement(record.Section, record.Elem))
	}
	edits = append(edits, r.banOthers(root, newest)...)
	for _, p := range r.primitives {
		if !r.needsFirstScore(p) {
			continue
		}
		after, err := cib.Apply(root, edits)
		if err != nil {
			return nil, fmt.Errorf("cannot replace the records of %s: %w", r.ID, err)
		}
		node, err := intent.NeedNode(after, newest)
		if err != nil {
			return nil, err
		}
		edits = append(edits, intent.SetNode(node, intent.Params, scoreName(p), "1").Edits...)
	}
	return edits, nil
}

func deleteElement(section string, e *cib.Elem) cib.Edit {
	return cib.Edit{Op: cib.OpDelete, Scope: section, Elem: e.WithKids(nil)}
}

// banOthers leaves an operator's bans alone. Its own have other IDs, so that no move or ban replaces them.
func (r Replicated) banOthers(root *cib.Elem, newest string) (edits []cib.Edit) {
	existing := ownership.ListRestoreGuards(root, ownership.RestoreBanPrefix, r.ID)
	for _, node := range ListNodes(root) {
		if node == newest || slices.ContainsFunc(existing, func(c *cib.Elem) bool { return c.Get("node") == node }) {
			continue
		}
		ban := intent.Ban(r.ID, node, intent.Placing{Promoted: r.promotable})
		ban.Elem = ban.Elem.With("id", chooseID(root, ownership.RestoreBanPrefix+r.ID+"-on-"+node))
		edits = append(edits, intent.Put(root, ban))
	}
	return edits
}

// listContradictions returns the bans of the newest node, and the moves to other nodes. They may name
// any part of the resource: pgsql bans its primitive.
func (r Replicated) listContradictions(root *cib.Elem, newest string) []*cib.Elem {
	all := append(intent.Temporary(root), ownership.ListRestoreGuards(root, ownership.RestoreBanPrefix, r.ID)...)
	return slices.DeleteFunc(all, func(c *cib.Elem) bool {
		p, isMove := intent.Resource(root, c.Get("rsc")), strings.HasPrefix(c.ID(), "cli-prefer-")
		agrees := isMove == (intent.LocationNode(c) == newest)
		return newest == "" || agrees || p == nil || intent.Outermost(p).Elem.ID() != r.ID
	})
}

// DescribeRemoved has a line for each ban or move that a decision removes from a CIB.
func (r Replicated) DescribeRemoved(root *cib.Elem, d Decision) (lines string) {
	for _, c := range r.listContradictions(root, d.Newest) {
		lines += fmt.Sprintf("removed %s, because %s has the newest data\n", c.ID(), d.Newest)
	}
	return lines
}

// needsFirstScore reports whether the agent's scores are permanent, and so may not return at a start.
// Other agents must get none, because it would apply whenever they withdraw their transient one.
func (r Replicated) needsFirstScore(primitive *resolve.Resource) bool {
	isScore := func(i ownership.Item) bool { return i.Name == scoreName(primitive) }
	_, a := workload.FindType(primitive.Elem().Get("type"))
	return a.PermanentScores || slices.ContainsFunc(r.Records, isScore)
}

// Describe says what follows from a decision, and what the operator must do next.
func (r Replicated) Describe(d Decision) string {
	var text string
	switch {
	case d.Unchanged:
		text = "RESOURCE starts with its agent's records from the backup"
	case d.Newest == "":
		text = "RESOURCE stays stopped, because the backup cannot tell which replica is current; " +
			`find the newest data, and run "mainstay resource release RESOURCE --newest NODE"`
	case r.promotable:
		text = "RESOURCE can be promoted only on " + d.Newest +
			`; when the other replicas have caught up, allow failover with "mainstay resource clear RESOURCE"`
	default:
		text = "RESOURCE starts only on " + d.Newest + `, after a wait that "mainstay galera bootstrap RESOURCE" ends; ` +
			`when it runs, admit the other nodes with "mainstay resource clear RESOURCE"`
	}
	return strings.ReplaceAll(text, "RESOURCE", r.ID)
}
