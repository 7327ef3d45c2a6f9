package drbd

import "strings"

// Verdict tells whether the data are mirrored: the end of Sentence, for those who show the
// sides themselves.
func (m Mirror) Verdict() string { return m.verdict() }

// Amount tells how much differs between the nodes, as far as this one knows.
func (s Side) Amount() string { return amount(s.Behind) }

// Yields tells whether a node has been told to give up the data that it has now.
func (m Mirror) Yields(s Side) bool { return s.Discard != "" && m.yields(s) }

// Alone tells whether all that is known is one good disk, whose peer is no member.
func (m Mirror) Alone() bool {
	return len(m.Sides) == 1 && m.Sides[0].Connection == connected && m.Sides[0].Disk == upToDate && m.Sides[0].Stale == "" && !m.Sides[0].NoQuorum
}

// Discards returns the resource whose changes an attribute gives up, if it is one of Discard.
func Discards(attribute string) (resource string, ok bool) {
	return strings.CutPrefix(attribute, discardPrefix)
}
