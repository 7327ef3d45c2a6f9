package confsync

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"
)

// revision is one version of the configuration file.
type revision struct {
	Number  int // counts reloads; 0 is a file of unknown origin
	Digest  string
	Applied time.Time `json:",omitzero"`
	Quorate bool      `json:",omitempty"` // the partition that applied it had quorum
}

// lineage lists the revisions that led to a node's file, oldest first. It is never empty.
type lineage []revision

// maxRevisions is how many reloads a node can miss and still catch up.
const maxRevisions = 64

func digestOf(text []byte) string { return fmt.Sprintf("%x", sha256.Sum256(text))[:32] }

// SettingsDigest identifies the content of a file apart from comments and layout.
func SettingsDigest(text []byte) string {
	var settings []string
	for line := range strings.Lines(string(text)) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			key, value, _ := strings.Cut(line, ":")
			settings = append(settings, strings.Join(strings.Fields(key), "")+":"+strings.TrimSpace(value))
		}
	}
	return digestOf([]byte(strings.Join(settings, "\n")))
}

func (l lineage) head() revision { return l[len(l)-1] }

// extend returns a lineage with one more revision.
func (l lineage) extend(digest string, applied time.Time, quorate bool) lineage {
	kept := l[max(len(l)+1-maxRevisions, 0):]
	return append(slices.Clone(kept), revision{l.head().Number + 1, digest, applied, quorate})
}

// supersedes reports whether a quorate partition replaced the given revision, directly or not, by
// the head of l. Revisions are compared by number too, because a reload may restore an earlier text.
func (l lineage) supersedes(old revision) bool {
	return l.head().Quorate && l.head().Number > old.Number && slices.ContainsFunc(l[:len(l)-1], func(r revision) bool {
		return r.Digest == old.Digest && (r.Number == old.Number || old.Number == 0)
	})
}
