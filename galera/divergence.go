package galera

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"mainstay/cib"
)

// DivergedAttribute is the permanent attribute in which a member reports data that the cluster
// went on without. Its value is the member's DataDir.Report.
func DivergedAttribute(resource string) string { return StateAttribute(resource) + "-diverged" }

// DiscardAttribute is the permanent attribute by which an operator lets a state transfer overwrite
// such data. It counts only while it equals the member's PassedAttribute.
func DiscardAttribute(resource string) string { return StateAttribute(resource) + "-discard" }

// RecordAttributes lists the attributes of a Record, in the order in which they are deleted.
func RecordAttributes(resource string) []string {
	return []string{DivergedAttribute(resource), PassedAttribute(resource), DiscardAttribute(resource)}
}

// Record is what the CIB holds about a member that missed a bootstrap.
//
// The cluster's present position says nothing about such a member: the cluster has reused the
// numbers after From, and Galera would append its later transactions to the member's own.
type Record struct {
	From    Position // from which the cluster went on; not usable if the member missed nothing
	Report  string   // empty until the member has returned with other transactions
	Discard bool     // an operator has given up those transactions
}

// ParseRecord reads a member's record from its permanent attributes.
func ParseRecord(resource string, attribute func(name string) string) Record {
	passed := attribute(PassedAttribute(resource))
	r := Record{From: ParsePosition(passed), Report: attribute(DivergedAttribute(resource))}
	r.Discard = r.From.Usable() && attribute(DiscardAttribute(resource)) == passed
	return r
}

// Diverges reports whether data at a position may have transactions that the cluster lacks.
func (r Record) Diverges(at Position) bool {
	return r.From.Usable() && at.Usable() && (at.History != r.From.History || at.Last > r.From.Last)
}

// Position returns the position that the member reported, and whether its data is complete.
func (r Record) Position() (at Position, complete bool) {
	if at, incomplete := parseIncomplete(r.Report); incomplete {
		return at, false
	}
	return ParsePosition(r.Report), true
}

// Held reports whether the member stays out of the cluster until an operator decides.
func (r Record) Held() bool {
	at, _ := r.Position()
	return r.Diverges(at) && !r.Discard
}

// Without returns a survey that does not wait for members whose data is known not to count.
func (s Survey) Without(records map[string]Record) Survey {
	excluded := func(node string) bool { return records[node].Held() || records[node].Discard }
	s.Missing = slices.DeleteFunc(slices.Clone(s.Missing), excluded)
	s.Unknown = slices.DeleteFunc(slices.Clone(s.Unknown), excluded)
	return s
}

// Divergence is a member with transactions that the cluster does not have.
type Divergence struct {
	Record
	Resource, Node string
}

// Transactions describes what only this member has.
func (d Divergence) Transactions() string {
	at, _ := d.Position()
	if at.History != d.From.History {
		return "the data of another Galera cluster (" + at.String() + ")"
	}
	return fmt.Sprintf("transactions %d to %d", d.From.Last+1, at.Last)
}

// Why says why the member is kept out.
func (d Divergence) Why() string {
	return fmt.Sprintf("%s has %s, which the cluster was started without; its data is untouched, and %s does not start there", d.Node, d.Transactions(), d.Resource)
}

// Remedy names the operator's choices.
func (d Divergence) Remedy() string {
	return fmt.Sprintf("overwrite that data with \"mainstay galera discard %[1]s %[2]s\", or make it the cluster's with \"mainstay galera adopt %[1]s %[2]s\"", d.Resource, d.Node)
}

// Group is the members of one resource of Mainstay's Galera agent.
type Group struct {
	Resource string
	Members  []string
	Records  map[string]Record
}

// FindGroup returns the group of a <primitive>, if that uses Mainstay's agent.
func FindGroup(root, primitive *cib.Elem) (Group, bool) {
	if primitive.Name() != "primitive" || !usesOwnAgent(root, primitive) {
		return Group{}, false
	}
	return Group{primitive.ID(), Standstill{}.members(root, primitive), ReadRecords(root.Path("configuration", "nodes"), primitive.ID())}, true
}

func usesOwnAgent(root, primitive *cib.Elem) bool {
	if template := root.Path("configuration", "resources").ChildID("template", primitive.Get("template")); template != nil {
		primitive = template
	}
	return slices.Contains([]string{"mainstay:galera", "mirantis:mysql", "fuel:mysql-wss"}, primitive.Get("provider")+":"+primitive.Get("type"))
}

// ReadRecords returns the records in the <nodes> section of a CIB.
func ReadRecords(nodes *cib.Elem, resource string) map[string]Record {
	records := map[string]Record{}
	for n := range nodes.Named("node") {
		values := map[string]string{}
		for set := range n.Named("instance_attributes") {
			for nv := range set.Named("nvpair") {
				if strings.HasPrefix(nv.Get("name"), StateAttribute(resource)) {
					values[nv.Get("name")] = nv.Get("value")
				}
			}
		}
		if len(values) > 0 {
			records[n.Get("uname")] = ParseRecord(resource, func(name string) string { return values[name] })
		}
	}
	return records
}

// Divergences lists the members that wait for an operator's decision.
func (g Group) Divergences() []Divergence {
	var out []Divergence
	for _, node := range slices.Sorted(maps.Keys(g.Records)) {
		if g.Records[node].Held() {
			out = append(out, Divergence{g.Records[node], g.Resource, node})
		}
	}
	return out
}

// Divergences lists those of all resources in a CIB.
func Divergences(root *cib.Elem) []Divergence {
	var out []Divergence
	root.Path("configuration", "resources").Walk(func(e *cib.Elem) bool {
		if g, ok := FindGroup(root, e); ok {
			out = append(out, g.Divergences()...)
		}
		return true
	})
	return out
}

// Change sets a permanent node attribute, or deletes it if Value is empty.
type Change struct{ Node, Name, Value string }

// PlanDiscard returns the changes that let the member join and lose its own transactions.
func (d Divergence) PlanDiscard() []Change {
	return []Change{{d.Node, DiscardAttribute(d.Resource), d.From.String()}}
}

// PlanAdoption returns the changes that make a member's data the cluster's. They exchange the
// roles: the others have diverged from that member, and may be overwritten. The changes must be
// made together while no server runs, because the member would join one.
func (g Group) PlanAdoption(d Divergence) ([]Change, error) {
	at, complete := d.Position()
	if !complete {
		return nil, fmt.Errorf("the data on %s may be an incomplete copy, because grastate.dat is missing or a state transfer failed", d.Node)
	}
	if !slices.Contains(g.Members, d.Node) {
		return nil, fmt.Errorf("%s is not in the parameter members of %s", d.Node, g.Resource)
	}
	common := d.From
	if at.History != common.History {
		common = at
	}
	var changes []Change
	for _, name := range RecordAttributes(g.Resource) {
		changes = append(changes, Change{d.Node, name, ""})
	}
	for _, node := range g.Members {
		if node == d.Node {
			continue
		}
		from := common
		if earlier := g.Records[node].From; from.Beyond(earlier) {
			from = earlier
		}
		changes = append(changes, Change{node, PassedAttribute(g.Resource), from.String()}, Change{node, DiscardAttribute(g.Resource), from.String()})
	}
	return changes, nil
}
