package engine

import (
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/replica"
)

// listing puts remote nodes that were connected into the configuration, so that they are known,
// and fenced, after all members were off. Hundreds may come at once, and each change of the
// configuration is read and written whole. So they wait for the connections that are still being
// made, as does the plan that starts services on them.
type listing struct {
	nodes      []string
	connecting map[string]bool
	until      time.Duration // when nodes wait no longer, 0: they do not
	update     uint64        // that lists others, 0: none
}

// listingWaits is less than the time after which a plan overtakes connections that hang.
const listingWaits = 500 * time.Millisecond

func (l *listing) add(node string, now time.Duration) {
	if delete(l.connecting, node); len(l.nodes) == 0 {
		l.until = now + listingWaits
	}
	l.nodes = append(l.nodes, node)
}

// listRemotes lists those that have waited, and tells whether there were any.
func (e *Engine) listRemotes() bool {
	l := &e.listing
	if len(l.connecting) == 0 || e.now.Mono >= l.until {
		l.until = 0
	}
	if len(l.nodes) == 0 || l.update != 0 || l.until != 0 {
		return false
	}
	var nodes []*cib.Elem
	slices.Sort(l.nodes)
	for _, name := range slices.Compact(l.nodes) {
		if e.replica.Root().Path("configuration", "nodes").ChildID("node", name) == nil {
			nodes = append(nodes, cib.New("node", cib.Attr{Name: "id", Value: name}, cib.Attr{Name: "type", Value: "remote"}, cib.Attr{Name: "uname", Value: name}))
		}
	}
	if l.nodes = nil; nodes == nil {
		return false
	}
	l.update = e.replica.NextSeq()
	e.submit(replica.Update{Seq: l.update, Edits: replica.WireEdits([]cib.Edit{{Op: cib.OpModify, Scope: "nodes", Elem: cib.New("nodes").WithKids(nodes)}})})
	return true
}
