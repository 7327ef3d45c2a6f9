package intent

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/internal/pure/ownership"
)

// Rollback returns the current CIB with the configuration of an older one.
//
// The node list and the properties that the cluster maintains stay as they are. So do unfinished
// operations and the records in which agents track the newest copy of their data, because reverting
// those could promote a stale replica. Kept names the records that differ in the older CIB. With
// exact, the agents' records are reverted too.
func Rollback(current, old *cib.Elem, exact bool) (after *cib.Elem, kept []string, err error) {
	proposed, err := ProposeRollback(current, old)
	if err != nil {
		return nil, nil, err
	}
	scope := ownership.ScopeState
	if exact {
		scope = ownership.ScopeExact
	}
	after, report := ownership.Import(current, proposed, scope)
	for _, d := range report.Kept {
		if d.Kind == ownership.AgentRecord {
			kept = append(kept, d.Name)
		}
	}
	slices.Sort(kept)
	return after, slices.Compact(kept), nil
}

// ProposeRollback is the first half of Rollback. Its result has the current node list, but all of the
// older records, so it must not be submitted as it is.
func ProposeRollback(current, old *cib.Elem) (_ *cib.Elem, err error) {
	if schema := current.Get("validate-with"); strings.HasPrefix(schema, "pacemaker-") && old.Get("validate-with") != "" && old.Get("validate-with") != schema {
		if old, err = cib.UpgradeTo(old, schema); err != nil {
			return nil, fmt.Errorf("cannot convert the older configuration to schema %s: %w", schema, err)
		}
	}
	target, now := old.Child("configuration"), current.Child("configuration")
	if target == nil || now == nil {
		return nil, fmt.Errorf("the CIB has no configuration section")
	}
	if nodes := now.Child("nodes"); nodes != nil {
		target = target.Put(rollBackNodes(nodes, target.Child("nodes")))
	}
	proposed := current.Put(target)
	derived := slices.DeleteFunc(ownership.Compare(current, proposed), func(d ownership.Difference) bool {
		return d.Kind != ownership.Derived
	})
	proposed, _ = ownership.Revert(proposed, derived) // unlike a file, a rollback never renames the cluster
	return proposed, nil
}

// rollBackNodes gives the current nodes their older attributes. A cluster node that was removed
// stays removed; a remote node's entry returns with its resource.
func rollBackNodes(now, old *cib.Elem) *cib.Elem {
	out := now
	for n := range old.Named("node") {
		have := now.ChildID("node", n.ID())
		switch {
		case have != nil && have.Get("uname") == n.Get("uname"):
			out = out.Put(have.WithKids(n.Kids()))
		case have == nil && !cib.IsMember(n):
			out = out.Append(n)
		}
	}
	return out
}

// AgentRecords returns the names of the records that Rollback would keep for agents.
func AgentRecords(root *cib.Elem) []string {
	var out []string
	for _, i := range ownership.List(root) {
		if i.Kind == ownership.AgentRecord && !i.IsMark() {
			out = append(out, i.Name)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}
