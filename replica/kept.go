package replica

import (
	"encoding/base64"
	"fmt"
	"strconv"
	"strings"
	"time"

	"mainstay/cib"
)

// Kept are tickets as they were found on disk. A site that forgot whom it promised a
// ticket to could help two others to have it, so the promises outlive the power loss of
// all its nodes, as the configuration does.
type Kept struct {
	Ring    uint64      // sequence of the last ring with quorum whose members had them
	Version cib.Version // of the CIB that they were in
	Tickets string      // as XML
}

// keptWord begins the word with the tickets among those of the lineage, where software
// that does not know it reads past it.
const keptWord = "tickets:"

// keeps are the tickets that go to disk. As long as this replica was in no view with
// quorum, that is what it found there.
func (r *Replica) keeps() Kept {
	k := Kept{Ring: r.vouched, Version: cib.VersionOf(r.root), Tickets: tickets(r.root)}
	if r.phase == synced && hasQuorum(r.root) {
		k.Ring = r.view.Ring.Seq
	}
	if k.Ring == 0 {
		return r.kept
	}
	return k
}

// withKept puts tickets among the words of a lineage.
func withKept(lineage string, k Kept) string {
	if k.Ring == 0 || k.Tickets == "" {
		return lineage
	}
	word := fmt.Sprintf("%s%d:%s:%s", keptWord, k.Ring, k.Version, base64.RawStdEncoding.EncodeToString([]byte(k.Tickets)))
	return strings.TrimSpace(lineage + " " + word)
}

// keptIn finds them there. A file that cannot be read is as good as none: its digest was
// right, so other software wrote it.
func keptIn(lineage string) Kept {
	for _, w := range strings.Fields(lineage) {
		text, ok := strings.CutPrefix(w, keptWord)
		parts := strings.Split(text, ":")
		if !ok || len(parts) != 3 {
			continue
		}
		ring, err := strconv.ParseUint(parts[0], 10, 64)
		version, err2 := cib.ParseVersion(parts[1])
		xml, err3 := base64.RawStdEncoding.DecodeString(parts[2])
		if err != nil || err2 != nil || err3 != nil {
			continue
		}
		if _, err := cib.Parse(xml); err == nil {
			return Kept{ring, version, string(xml)}
		}
	}
	return Kept{}
}

// regain judges what was found on disk, some time after this replica was made.
func (k Kept) regain(judge func(*cib.Elem, time.Duration) *cib.Elem, after time.Duration) *Kept {
	if k.Tickets == "" || judge == nil {
		return &k
	}
	e, err := cib.Parse([]byte(k.Tickets))
	if err != nil {
		panic("replica: cannot parse the saved tickets: " + err.Error())
	}
	k.Tickets = string(judge(e, after).AppendXML(nil, false))
	return &k
}

// sameTickets tells whether two CIBs have equal tickets.
func sameTickets(a, b *cib.Elem) bool {
	x, y := a.Path("status", "tickets"), b.Path("status", "tickets")
	return x == y || x != nil && y != nil && x.Equal(y)
}
