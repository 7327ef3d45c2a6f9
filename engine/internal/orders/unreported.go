package orders

import (
	"maps"
	"slices"
	"strings"

	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/message"
	"mainstay/lrm"
	"mainstay/replica"
)

// Unreported tracks the starts that were sent to members, and of which no record has come back.
//
// If such a member loses its journal, no history shows that the resource may be active. A probe is no
// substitute: it overlooks a start that is half done, or whose parameters have changed since.
type Unreported struct {
	nodes map[string]string // by transition key
}

func (u *Unreported) add(o message.Order) {
	if a := &o.Action; a.Task != "start" || a.Node != o.Node || lrm.EndsWithDaemon(agentOf(a)) {
		return
	}
	if u.nodes == nil {
		u.nodes = map[string]string{}
	}
	u.nodes[o.Key] = o.Node
}

// Updated drops the starts that an update accounts for.
func (u *Unreported) Updated(update *replica.Update) {
	if len(u.nodes) == 0 {
		return
	}
	for _, r := range update.Records {
		_, rest, _ := strings.Cut(r.Op, ` transition-key="`) // parsing each record would cost far more
		key, _, _ := strings.Cut(rest, `"`)
		delete(u.nodes, key)
	}
	for _, key := range update.Completes {
		delete(u.nodes, key)
	}
}

// Synced drops the starts of all members, which have just reported their whole history.
func (u *Unreported) Synced(f cluster.Facts) {
	maps.DeleteFunc(u.nodes, func(_, node string) bool { return f.IsMember(node) })
}

// Nodes lists the nodes that have such a start.
func (u *Unreported) Nodes() []string { return slices.Compact(slices.Sorted(maps.Values(u.nodes))) }
