package replica

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/internal/pure/ownership"
)

// recordLog tells the writes of agents and of the cluster apart from changes of intent. It
// accompanies the lineage on disk and in every Head. It is immutable, and empty until a record is
// written; all edits in the lineage count as intent until then.
type recordLog struct {
	// intent is a lineage without the writes of records, which therefore cannot displace its marks.
	intent lineage
	stamps []stamp // in the order of writing
}

// stamp describes the last write or deletion of a record.
type stamp struct {
	key string
	// time is in seconds, and exceeds that of the record's previous stamp. Clocks therefore matter
	// only if two partitions have written the same record.
	time    int64
	version cib.Version // without num_updates
	// isOverwritten says that a change without quorum has replaced the acknowledged value.
	isOverwritten bool
}

const (
	maxStamps = 512
	// These begin words of the stored lineage, where older releases skip them.
	intentWord = "intent:"
	stampWord  = "stamp:"

	overwrittenSuffix = "?"
)

func (l recordLog) isEmpty() bool { return len(l.stamps) == 0 }

// String returns the form on disk and in a Head.
func (l recordLog) String() string {
	if l.isEmpty() {
		return ""
	}
	text := []byte(intentWord + strings.ReplaceAll(l.intent.String(), " ", ","))
	for _, s := range l.stamps {
		text = fmt.Appendf(text, " "+stampWord+"%d:%d.%d:%s", s.time, s.version.AdminEpoch, s.version.Epoch, s.key)
		if s.isOverwritten {
			text = append(text, overwrittenSuffix...)
		}
	}
	return string(text)
}

func parseRecordLog(text string) (l recordLog) {
	for word := range strings.FieldsSeq(text) {
		if marks, ok := strings.CutPrefix(word, intentWord); ok {
			l.intent = parseLineage(strings.ReplaceAll(marks, ",", " "))
		}
		var s stamp
		_, err := fmt.Sscanf(word, stampWord+"%d:%d.%d:%s", &s.time, &s.version.AdminEpoch, &s.version.Epoch, &s.key)
		if err == nil {
			s.key, s.isOverwritten = strings.CutSuffix(s.key, overwrittenSuffix)
			l.stamps = append(l.stamps, s)
		}
	}
	return l
}

// timeOf returns when a record was last written, or 0.
func (l recordLog) timeOf(key string) int64 {
	if i := slices.IndexFunc(l.stamps, func(s stamp) bool { return s.key == key }); i >= 0 {
		return l.stamps[i].time
	}
	return 0
}

// withStamp adds a write. before is the lineage up to that write.
func (l recordLog) withStamp(s stamp, before lineage) recordLog {
	if l.isEmpty() {
		l.intent = before
	}
	others := slices.DeleteFunc(slices.Clone(l.stamps), func(old stamp) bool { return old.key == s.key })
	l.stamps = append(others[max(0, len(others)+1-maxStamps):], s)
	return l
}

// withOverwritten returns the log in which exactly the selected stamps are overwritten.
func (l recordLog) withOverwritten(selected func(stamp) bool) recordLog {
	l.stamps = slices.Clone(l.stamps)
	for i, s := range l.stamps {
		l.stamps[i].isOverwritten = selected(s)
	}
	return l
}

// stampKey identifies a record. A procedure shares one key with its bans and its standby, which
// nothing would remove if a merge separated them.
func stampKey(d ownership.Difference) string {
	if d.Kind == ownership.ClusterRecord && (strings.HasPrefix(d.Name, ownership.ProcedureID) || d.Name == "standby") {
		return "procedure"
	}
	sum := sha256.Sum256([]byte(strings.Join([]string{d.Section, d.Holder, d.Set, d.Name}, "\x00")))
	return hex.EncodeToString(sum[:6])
}

func belongsToOperator(d ownership.Difference) bool { return d.Kind < ownership.Derived }

// logChange notes the change from old to the present configuration, before the lineage does.
func (r *Replica) logChange(old *cib.Elem, u *Update) {
	if !r.caps.MergedRecords {
		return
	}
	before, after := withoutUnchanged(old, r.root)
	version, written := cib.VersionOf(r.root), map[ownership.Key]bool{}
	version.NumUpdates = 0
	for _, d := range ownership.Compare(before, after) {
		if u.AgentRecord != nil || !belongsToOperator(d) {
			key := stampKey(d)
			s := stamp{key, max(u.Wall, r.records.timeOf(key)+1), version, r.yields() && r.hasUnsharedWrite(key)}
			r.records = r.records.withStamp(s, r.lineage)
			written[d.Key] = true
		}
	}
	rest := func(root *cib.Elem) *cib.Elem {
		root = ownership.Without(root, func(i ownership.Item) bool { return written[i.Key] })
		return ownership.WithoutEmptySets(root.Child("configuration"))
	}
	isIntent := u.AgentRecord == nil && (len(written) == 0 || !rest(before).Equal(rest(after)))
	if isIntent && !r.records.isEmpty() {
		r.records.intent = r.records.intent.add(r.root, true)
	}
}

// hasUnsharedWrite reports whether a later quorum may lack an acknowledged write of a record.
func (r *Replica) hasUnsharedWrite(key string) bool {
	return r.base != nil && slices.ContainsFunc(r.records.stamps, func(s stamp) bool {
		return s.key == key && s.version.Compare(cib.VersionOf(r.base)) > 0 &&
			(s.isOverwritten || s.version.Compare(r.ancestry.Committed) <= 0)
	})
}

// logProvisional notes which stamps no longer describe their records after a provisional change from old.
func (r *Replica) logProvisional(old *cib.Elem) {
	for _, d := range ownership.Compare(withoutUnchanged(old, r.root)) {
		if key := stampKey(d); d.ChangesMeaning() {
			r.records = r.records.withOverwritten(func(s stamp) bool { return s.isOverwritten || s.key == key })
		}
	}
}

// withoutUnchanged removes most of what two CIBs share, so that the event loop need not classify a
// large configuration after a small change. The properties stay, because they name the owners.
func withoutUnchanged(a, b *cib.Elem) (_, _ *cib.Elem) {
	for _, name := range []string{"nodes", "resources", "constraints"} {
		x, y := a.Path("configuration", name), b.Path("configuration", name)
		if x == nil || y == nil {
			continue
		}
		p, q := x.Kids(), y.Kids()
		for len(p) > 0 && len(q) > 0 && p[0].Equal(q[0]) {
			p, q = p[1:], q[1:]
		}
		for len(p) > 0 && len(q) > 0 && p[len(p)-1].Equal(q[len(q)-1]) {
			p, q = p[:len(p)-1], q[:len(q)-1]
		}
		a = a.Put(a.Child("configuration").Put(x.WithKids(p)))
		b = b.Put(b.Child("configuration").Put(y.WithKids(q)))
	}
	return a, b
}
