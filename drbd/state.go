package drbd

import (
	"cmp"
	"fmt"
	"math/bits"
	"strconv"
	"strings"
)

// Words of DRBD.
const (
	primary     = "Primary"
	upToDate    = "UpToDate"
	connected   = "Connected"
	standAlone  = "StandAlone"
	syncTarget  = "SyncTarget"
	unknown     = "Unknown"
	unknownDisk = "DUnknown"
)

// State is what a node tells the cluster of a resource. Of several volumes or peers it has
// the first that is not well. The cluster plans anew whenever an attribute changes, so
// amounts that keep changing are coarse.
type State struct {
	Role, Disk, Connection string
	Suspended              bool
	Syncing                bool  // this node's disk is being brought up to date
	Behind                 int64 // KiB that differ between the nodes, as far as this one knows; see coarse
	Done                   int64 // percent that is in sync, in steps of ten, while Syncing

	// While the nodes are apart: the generation of each volume's data, and the last
	// one that the peer is known to have had, if the data have changed since.
	Generation, Parent string
}

// summary sums a resource up; generations is what "drbdadm get-gi" prints.
func (r Resource) summary(generations string) State {
	s := State{Role: r.Role, Disk: upToDate, Connection: connected, Suspended: r.Suspended}
	if len(r.Peers) == 0 {
		s.Connection = standAlone
	}
	if len(r.Devices) == 0 {
		s.Disk = unknownDisk
	}
	for _, d := range r.Devices {
		if s.Disk == upToDate {
			s.Disk = d.Disk
		}
	}
	for _, p := range r.Peers {
		if s.Connection == connected {
			s.Connection = p.Connection
		}
		for _, d := range p.Devices {
			s.Behind += d.OutOfSync
			if d.Replication == syncTarget && !s.Syncing {
				s.Syncing, s.Done = true, int64(r.InSync(d))/10*10
			}
		}
	}
	switch {
	case s.Connection == connected && !s.Syncing:
		s.Behind = 0 // the node that receives tells the progress
	case s.Syncing || s.Role == primary:
		s.Behind = coarse(s.Behind)
	}
	s.Generation, s.Parent = lineage(generations)
	return s
}

// coarse rounds down to a power of two.
func coarse(n int64) int64 {
	if n <= 0 {
		return 0
	}
	return 1 << (bits.Len64(uint64(n)) - 1)
}

// lineage reads generation identifiers: a line for each volume, which begins with the
// current UUID and that of the bitmap. Their lowest bit only tells the role.
func lineage(text string) (generation, parent string) {
	var current, bitmap []string
	for _, line := range strings.Fields(text) {
		f := strings.Split(line, ":")
		if len(f) < 2 {
			return "", ""
		}
		c, err1 := strconv.ParseUint(f[0], 16, 64)
		b, err2 := strconv.ParseUint(f[1], 16, 64)
		if err1 != nil || err2 != nil {
			return "", ""
		}
		current, bitmap = append(current, fmt.Sprintf("%X", c&^1)), append(bitmap, fmt.Sprintf("%X", b&^1))
	}
	return strings.Join(current, ","), strings.Join(bitmap, ",")
}

// diverged tells whether the data of a volume went on from the same generation on both nodes.
func diverged(a, b State) bool {
	split := func(list string) []string { return strings.Split(list, ",") }
	nowA, nowB, fromA, fromB := split(a.Generation), split(b.Generation), split(a.Parent), split(b.Parent)
	for i := range min(len(nowA), len(nowB), len(fromA), len(fromB)) {
		if fromA[i] == fromB[i] && strings.Trim(fromA[i], "0") != "" && nowA[i] != nowB[i] {
			return true
		}
	}
	return false
}

// String is the value of the attribute.
func (s State) String() string {
	text := fmt.Sprintf("role:%s disk:%s connection:%s", s.Role, s.Disk, s.Connection)
	if s.Suspended {
		text += " suspended:yes"
	}
	if s.Syncing {
		text += fmt.Sprintf(" done:%d", s.Done)
	}
	if s.Behind > 0 {
		text += fmt.Sprintf(" out-of-sync:%d", s.Behind)
	}
	if cmp.Or(s.Generation, s.Parent) != "" {
		text += " generation:" + s.Generation + " parent:" + s.Parent
	}
	return text
}

func parseState(text string) State {
	f := fieldsOf(strings.Fields(text))
	return State{Role: f["role"], Disk: f["disk"], Connection: f["connection"], Suspended: f["suspended"] == "yes",
		Syncing: f["done"] != "", Done: f.number("done"), Behind: f.number("out-of-sync"), Generation: f["generation"], Parent: f["parent"]}
}
