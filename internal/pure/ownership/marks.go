package ownership

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"mainstay/cib"
)

// A mark is a property which says who owns an item. As part of the configuration, it is
// replicated and saved atomically with the record, also by older members. It outlives the record,
// so that a file cannot bring back what the agent has deleted.
const (
	marksID    = "mainstay-owners"
	markPrefix = "mainstay-owner-"
	// maxUnusedMarks bounds the growth if an agent keeps inventing names.
	maxUnusedMarks = 500

	// The values of a mark.
	agent, administrator = "agent", "administrator"
)

// IsMark reports whether an item only says who owns another. It counts as an agent's record.
func (k Key) IsMark() bool { return k.Set == propertySet && strings.HasPrefix(k.Name, markPrefix) }

// markName is a digest, because agents search the text of the CIB for the names of their records.
// The mark of a node attribute covers all nodes.
func markName(k Key) string {
	if k.Section == "nodes" && k.Set == attributeSet {
		k.Holder = ""
	}
	sum := sha256.Sum256([]byte(strings.Join([]string{k.Section, k.Holder, k.Set, k.Name}, "\x00")))
	return markPrefix + hex.EncodeToString(sum[:8])
}

// isMarkable excludes the cluster's options, which stay the administrator's whoever sets them. Of the
// operating state, only a ban can be a record: pgsql bans a node whose data has diverged.
func isMarkable(k Key) bool {
	if k.Set != "" && isOperatingState(k) || IsDerivedProperty(k.Name) {
		return false
	}
	_, isProperty := cib.ClusterOption(k.Name)
	_, isMeta := cib.MetaOption(k.Name)
	return !(k.Set == propertySet && isProperty) && !(k.Set == metaSet && isMeta) && k.Section != "op_defaults"
}

// Mark returns the edits that make the selected intent an agent's record.
func Mark(root *cib.Elem, selected func(Item) bool) (edits []cib.Edit) {
	for _, i := range List(root) {
		if !i.IsRecord() && isMarkable(i.Key) && selected(i) {
			edits = append(edits, setMark(i.Key, agent))
		}
	}
	return edits
}

// Unmark returns the edits that make the items with a name intent again, even if they are absent.
func Unmark(root *cib.Elem, name string) (edits []cib.Edit) {
	keys := []Key{{"constraints", "", "", name}, {"crm_config", "", propertySet, name},
		{"rsc_defaults", "", metaSet, name}}
	root.Child("configuration").Walk(func(e *cib.Elem) bool {
		for _, set := range []string{attributeSet, metaSet, utilizationSet} {
			if e.Name() == "node" {
				keys = append(keys, Key{"nodes", e.Get("uname"), set, name})
			} else if isResource(e) {
				keys = append(keys, Key{"resources", e.ID(), set, name})
			}
		}
		return true
	})
	marks := newClassifier(root).marks
	for _, i := range List(root) {
		if i.Kind == AgentRecord { // also by its name
			marks[markName(i.Key)] = AgentRecord
		}
	}
	for _, k := range keys {
		if mark := markName(k); marks[mark] == AgentRecord {
			delete(marks, mark)
			edits = append(edits, setMark(k, administrator))
		}
	}
	return edits
}

// learn returns the edits that mark what an agent's change has written. An administrator's
// constraint that it modifies, and the settings of what it creates or deletes, remain intent.
func learn(before, after *cib.Elem) (edits []cib.Edit) {
	for _, d := range Compare(before, after) {
		modifiesConstraint := d.Set == "" && len(d.Before) > 0 && len(d.After) > 0
		if d.Kind >= AgentRecord || !isMarkable(d.Key) || !d.ChangesMeaning() || modifiesConstraint {
			continue
		}
		if d.hasHolderIn(after) && (d.Section == "nodes" || d.hasHolderIn(before)) {
			edits = append(edits, setMark(d.Key, agent))
		}
	}
	if len(edits) == 0 {
		return nil
	}
	return append(expireMarks(after), edits...)
}

// unlearnBans returns the edits that give a new ban to the operator who has made it, although an
// agent once made one with the same ID.
func unlearnBans(before, after *cib.Elem) (edits []cib.Edit) {
	old, now := before.Path("configuration", "constraints"), after.Path("configuration", "constraints")
	if old == now || findPropertySet(before, marksID) == nil {
		return nil
	}
	for _, d := range Compare(before, after) {
		if d.Kind == AgentRecord && isOperatingState(d.Key) && len(d.Before) == 0 {
			edits = append(edits, setMark(d.Key, administrator))
		}
	}
	return edits
}

// expireMarks removes the oldest marks of absent records.
func expireMarks(root *cib.Elem) (edits []cib.Edit) {
	items, used := List(root), map[string]bool{}
	for _, i := range items {
		used[markName(i.Key)] = true
	}
	for _, i := range items {
		if i.IsMark() && !used[i.Name] {
			edits = append(edits, deleteMark(i.Name))
		}
	}
	return edits[:max(0, len(edits)-maxUnusedMarks)]
}

// setMark is idempotent, because agents on several nodes write at the same time.
func setMark(k Key, owner string) cib.Edit {
	name := markName(k)
	pair := cib.New("nvpair").With("id", name).With("name", name).With("value", owner)
	set := cib.New(propertySet).With("id", marksID).Append(pair)
	return cib.Edit{Op: cib.OpModify, Scope: "crm_config", Elem: cib.New("crm_config").Append(set)}
}

func deleteMark(name string) cib.Edit {
	return cib.Edit{Op: cib.OpDelete, XPath: "/cib/configuration/crm_config/*/nvpair[@name='" + name + "']"}
}
