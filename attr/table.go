package attr

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// Table holds what the CIB does not record about attributes. Every member has a copy. Of two
// rows with the same key the later one wins, so copies converge in whatever order they are merged.
type Table struct {
	Definitions []Definition `json:",omitempty"` // sorted by name
	Records     []Record     `json:",omitempty"` // sorted by name, then node
	Resets      []Reset      `json:",omitempty"` // sorted by node
}

// Stamp is a Lamport timestamp. The membership's sequence number comes first, because a
// counter does not survive a reboot.
type Stamp struct {
	Ring, Count uint64
	Origin      string // the member that took the request
}

// Definition holds the properties that an attribute has on all nodes.
type Definition struct {
	Name    string
	Private bool          `json:",omitempty"`
	Delay   time.Duration `json:",omitempty"`
	Stamp   Stamp
}

// Record is a private, dampened or deleted value of one node.
type Record struct {
	Node    string
	Change  Change
	Private bool `json:",omitempty"`
	Written bool `json:",omitempty"` // from now on the CIB is authoritative
	Stamp   Stamp
}

// Reset invalidates a node's earlier records, including those that a partitioned member still has.
type Reset struct {
	Node        string
	KeepPrivate bool `json:",omitempty"`
	Stamp       Stamp
}

func (s Stamp) compare(o Stamp) int {
	return cmp.Or(cmp.Compare(s.Ring, o.Ring), cmp.Compare(s.Count, o.Count), strings.Compare(s.Origin, o.Origin))
}

// pending reports whether the record is waiting to be written to the CIB.
func (r Record) pending() bool { return !r.Private && !r.Written }

func (t *Table) findDefinition(name string) (int, bool) {
	return slices.BinarySearchFunc(t.Definitions, name, func(d Definition, name string) int { return strings.Compare(d.Name, name) })
}

func (t *Table) findRecord(node, name string) (int, bool) {
	return slices.BinarySearchFunc(t.Records, name, func(r Record, name string) int {
		return cmp.Or(strings.Compare(r.Change.Name, name), strings.Compare(r.Node, node))
	})
}

func (t *Table) findReset(node string) (int, bool) {
	return slices.BinarySearchFunc(t.Resets, node, func(r Reset, node string) int { return strings.Compare(r.Node, node) })
}

func (t *Table) definition(name string) (Definition, bool) {
	if i, ok := t.findDefinition(name); ok {
		return t.Definitions[i], true
	}
	return Definition{Name: name}, false
}

func (t *Table) record(node, name string) (Record, bool) {
	if i, ok := t.findRecord(node, name); ok {
		return t.Records[i], true
	}
	return Record{}, false
}

// mergeDefinition reports whether d changed the dampening of a known attribute.
func (t *Table) mergeDefinition(d Definition) (changed bool) {
	switch i, ok := t.findDefinition(d.Name); {
	case !ok:
		t.Definitions = slices.Insert(t.Definitions, i, d)
	case d.Stamp.compare(t.Definitions[i].Stamp) > 0:
		changed = d.Delay != t.Definitions[i].Delay
		t.Definitions[i] = d
	}
	return changed
}

// mergeRecord reports whether r was new to the table.
func (t *Table) mergeRecord(r Record) bool {
	switch i, ok := t.findRecord(r.Node, r.Change.Name); {
	case t.invalidated(r):
		return false
	case !ok:
		t.Records = slices.Insert(t.Records, i, r)
	case r.Stamp.compare(t.Records[i].Stamp) > 0, r.Stamp == t.Records[i].Stamp && r.Written:
		t.Records[i] = r
	default:
		return false
	}
	return true
}

func (t *Table) mergeReset(r Reset) {
	switch i, ok := t.findReset(r.Node); {
	case !ok:
		t.Resets = slices.Insert(t.Resets, i, r)
	case r.Stamp.compare(t.Resets[i].Stamp) > 0:
		t.Resets[i] = r
	default:
		return
	}
	t.Records = slices.DeleteFunc(t.Records, func(x Record) bool { return x.Node == r.Node && t.invalidated(x) })
}

func (t *Table) invalidated(r Record) bool {
	i, ok := t.findReset(r.Node)
	return ok && r.Stamp.compare(t.Resets[i].Stamp) < 0 && !(r.Private && t.Resets[i].KeepPrivate)
}

func (t *Table) clone() Table {
	return Table{slices.Clone(t.Definitions), slices.Clone(t.Records), slices.Clone(t.Resets)}
}

// Equal reports whether two tables have the same rows.
func (t *Table) Equal(o Table) bool {
	return slices.Equal(t.Definitions, o.Definitions) && slices.Equal(t.Records, o.Records) && slices.Equal(t.Resets, o.Resets)
}
