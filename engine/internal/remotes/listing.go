package remotes

import (
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/replica"
)

// listing adds connected nodes to the configuration. Hundreds may connect at once, and each change
// rewrites the whole configuration, so they wait for the connections that are still starting. The
// transition that starts their resources waits for those too.
type listing struct {
	nodes    []string
	deadline time.Duration // when they stop waiting; 0: they do not wait
	update   uint64        // the number of the update in progress; 0: none
}

// listingDelay is less than the time for which the DC lets a hanging connection delay the next transition.
const listingDelay = 500 * time.Millisecond

func (l *listing) add(node string, now time.Duration) {
	if len(l.nodes) == 0 {
		l.deadline = now + listingDelay
	}
	l.nodes = append(l.nodes, node)
}

// ListNodes returns the update that lists the nodes which have waited enough, if there are any.
// nextSeq reserves its number.
func (m *Machine) ListNodes(f cluster.Facts, nextSeq func() uint64) effect.List {
	l := &m.listing
	if l.deadline != 0 && (f.Now >= l.deadline || !m.anyStarting()) {
		l.deadline = 0
	}
	if len(l.nodes) == 0 || l.update != 0 || l.deadline != 0 {
		return nil
	}
	var missing []*cib.Elem
	slices.Sort(l.nodes)
	for _, name := range slices.Compact(l.nodes) {
		if f.CIB.Path("configuration", "nodes").ChildID("node", name) == nil {
			missing = append(missing, cib.New("node", cib.Attr{Name: "id", Value: name}, cib.Attr{Name: "type", Value: "remote"}, cib.Attr{Name: "uname", Value: name}))
		}
	}
	if l.nodes = nil; missing == nil {
		return nil
	}
	l.update = nextSeq()
	edits := replica.WireEdits([]cib.Edit{{Op: cib.OpModify, Scope: "nodes", Elem: cib.New("nodes").WithKids(missing)}})
	return effect.List{effect.Submit{Update: replica.Update{Seq: l.update, Edits: edits}}}
}

func (m *Machine) anyStarting() bool {
	for _, c := range m.connections {
		if c.starting {
			return true
		}
	}
	return false
}

// Answered takes the number of any update of this node that has been applied or refused.
func (m *Machine) Answered(seq uint64) {
	if seq == m.listing.update {
		m.listing.update = 0
	}
}
