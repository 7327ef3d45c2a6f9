package intent

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
)

// Rollback returns the current CIB with the configuration of an older one.
//
// The node list and the properties that the cluster maintains stay as they are. So do unfinished
// operations and the records in which agents track the newest copy of their data, because reverting
// those could promote a stale replica. Kept names the records that differ in the older CIB. With
// exact, they are reverted too.
func Rollback(current, old *cib.Elem, exact bool) (after *cib.Elem, kept []string, err error) {
	if schema := current.Get("validate-with"); strings.HasPrefix(schema, "pacemaker-") && old.Get("validate-with") != "" && old.Get("validate-with") != schema {
		if old, err = cib.UpgradeTo(old, schema); err != nil {
			return nil, nil, fmt.Errorf("cannot convert the older configuration to schema %s: %w", schema, err)
		}
	}
	target, now := old.Child("configuration"), current.Child("configuration")
	if target == nil || now == nil {
		return nil, nil, fmt.Errorf("the CIB has no configuration section")
	}
	if nodes := now.Child("nodes"); nodes != nil {
		target = target.Put(rollBackNodes(nodes, target.Child("nodes")))
	}
	for _, section := range target.Kids() {
		if section.Name() == cib.CommentName {
			continue
		}
		c := carrier{section: section.Name(), old: old, exact: exact}
		target = target.Put(c.carry(section, now.Child(section.Name())))
		kept = append(kept, c.kept...)
	}
	slices.Sort(kept)
	return current.Put(target), slices.Compact(kept), nil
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

// carrier carries the current records of one section over into its older version.
type carrier struct {
	section string
	old     *cib.Elem
	exact   bool
	kept    []string
}

func (c *carrier) carry(old, now *cib.Elem) *cib.Elem {
	if old.Equal(now) || len(old.Kids())+len(now.Kids()) == 0 {
		return old
	}
	type key struct{ name, id string }
	added := map[key]*cib.Elem{}
	for _, k := range now.Kids() {
		added[key{k.Name(), k.ID()}] = k
	}
	var kids []*cib.Elem
	for _, k := range old.Kids() {
		have := added[key{k.Name(), k.ID()}]
		delete(added, key{k.Name(), k.ID()})
		if c.stays(k) || c.stays(have) {
			kids = c.keep(kids, k, have)
		} else {
			kids = append(kids, c.carry(k, have))
		}
	}
	for _, k := range now.Kids() {
		switch {
		case added[key{k.Name(), k.ID()}] == nil:
		case c.stays(k):
			kids = c.keep(kids, nil, k)
		case k.Name() == "instance_attributes" || k.Name() == "cluster_property_set":
			if set := c.carry(k.WithKids(nil), k); len(set.Kids()) > 0 {
				kids = append(kids, set)
			}
		}
	}
	return old.WithKids(kids)
}

func (c *carrier) stays(e *cib.Elem) bool {
	return isClusterProperty(c.section, e) || !c.exact && (isAgentRecord(c.section, e) || isErrandPart(e))
}

// keep appends the current form of a record, if it has one.
func (c *carrier) keep(kids []*cib.Elem, old, now *cib.Elem) []*cib.Elem {
	if rsc := now.Get("rsc"); rsc != "" && Resource(c.old, rsc) == nil && !isPairID(rsc) {
		return kids // the rollback deletes the constraint's resource
	}
	e := now
	if e == nil {
		e = old
	}
	if !old.Equal(now) && isAgentRecord(c.section, e) {
		c.kept = append(c.kept, recordName(e))
	}
	if now == nil {
		return kids
	}
	return append(kids, now)
}

func isClusterProperty(section string, e *cib.Elem) bool {
	return section == "crm_config" && e.Name() == "nvpair" && slices.Contains([]string{string(option.DCVersion), string(option.ClusterInfrastructure),
		string(option.ClusterName), string(option.HaveWatchdog), "last-lrm-refresh"}, e.Get("name"))
}

func isErrandPart(e *cib.Elem) bool {
	return (e.Name() == "meta_attributes" || e.Name() == "cluster_property_set") && OfErrand(e) || e.Name() == "rsc_location" && OfErrand(e.Child("rule"))
}

// isAgentRecord recognizes what the common agents for replicated data write into the
// configuration. The CIB does not say who wrote an element, so this goes by name.
func isAgentRecord(section string, e *cib.Elem) bool {
	switch {
	case e.Name() == "nvpair" && section == "nodes":
		return matchesAny(e.Get("name"), "master-*", "*-data-status", "hana_*", "lpa_*",
			"galera-*-passed", "galera-*-diverged", "galera-*-discard", "mysql-history-*", "fence-loop", "fence-loop-*")
	case e.Name() == "nvpair" && section == "crm_config":
		return matchesAny(e.Get("name"), "colo-*", "failover-*", "*_REPL_INFO", "hana_*")
	case e.Name() == "rsc_location" && strings.HasPrefix(e.ID(), "drbd-fence-by-handler-"):
		return true
	}
	return (e.Name() == "clone" || e.Name() == "rsc_location") && isPairID(e.ID())
}

// isPairID reports whether an ID belongs to the objects that are generated for a fault-tolerant
// OpenStack instance.
func isPairID(id string) bool {
	return matchesAny(id, "ft-????????-????-????-????-????????????-pair", "ft-????????-????-????-????-????????????-hosts")
}

func matchesAny(name string, patterns ...string) bool {
	return slices.ContainsFunc(patterns, func(p string) bool {
		ok, _ := path.Match(p, name) // the patterns are valid
		return ok
	})
}

func recordName(e *cib.Elem) string {
	if e.Name() == "nvpair" {
		return e.Get("name")
	}
	return e.ID()
}

// AgentRecords returns the names of the records that Rollback would keep for agents.
func AgentRecords(root *cib.Elem) []string {
	var out []string
	for _, section := range root.Child("configuration").Kids() {
		section.Walk(func(e *cib.Elem) bool {
			if isAgentRecord(section.Name(), e) {
				out = append(out, recordName(e))
			}
			return true
		})
	}
	slices.Sort(out)
	return slices.Compact(out)
}
