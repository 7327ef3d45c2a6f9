package incident

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"mainstay/member"
)

// An incident is kept after its delivery, so that a node that returns with an older record of it
// does not send it again.
const (
	retention    = 7 * 24 * time.Hour
	maxIncidents = 1000
)

// stage is how far an incident has come, or how much of it a receiver knows.
type stage int

const (
	unreported stage = iota
	begun
	ended
)

// Incident is the replicated record of a problem.
type Incident struct {
	ID string `json:"id"`
	Problem
	Began      time.Time `json:"began"`
	Ended      time.Time `json:"ended,omitzero"` // of an event: when it was recorded
	Resolution string    `json:"resolution,omitempty"`
	Overview   string    `json:"overview,omitempty"` // the console's sentence at the last change
	// Quiet is how long the problem must be absent for the incident to end.
	Quiet time.Duration `json:"quiet_ns,omitempty"`
	// Delivered has an entry for the ID of each receiver that existed during the problem, and
	// one named "ID/NODE" for each node that has sent it the beginning. A partitioned node may do
	// that after another has sent the end. Its entry then shows that the end must be repeated.
	Delivered map[string]stage `json:"delivered"`

	unshared bool
}

func (x *Incident) stage() stage {
	if x.Ended.IsZero() {
		return begun
	}
	return ended
}

func (x *Incident) isQueuedFor(r Receiver) bool {
	for entry, delivered := range x.Delivered { //order: any one suffices
		if delivered < x.stage() && isEntryOf(r, entry) {
			return true
		}
	}
	return false
}

func isEntryOf(r Receiver, entry string) bool {
	id, _, _ := strings.Cut(entry, "/")
	return id == r.ID
}

// markDelivered records that a receiver has accepted the incident as it is.
func (x *Incident) markDelivered(r Receiver, sender member.NodeID) {
	if x.stage() == begun {
		x.advance(r.ID+"/"+sender.String(), begun)
	}
	for entry := range x.Delivered { //order: each entry is independent
		if isEntryOf(r, entry) {
			x.advance(entry, x.stage())
		}
	}
}

func (x *Incident) clone() Incident {
	out := *x
	out.Delivered, out.unshared = map[string]stage{}, false
	maps.Copy(out.Delivered, x.Delivered)
	return out
}

// advance reports whether it has changed the record.
func (x *Incident) advance(receiver string, to stage) bool {
	if have, concerned := x.Delivered[receiver]; concerned && have >= to {
		return false
	}
	x.Delivered[receiver] = to
	return true
}

// ledger holds a member's incidents, oldest first.
type ledger struct {
	list    []*Incident
	unsaved bool
}

// merge adds what a record has beyond the stored one, and returns that.
func (l *ledger) merge(other Incident) *Incident {
	i, found := slices.BinarySearchFunc(l.list, &other, func(a, b *Incident) int {
		return cmp.Or(a.Began.Compare(b.Began), cmp.Compare(a.ID, b.ID))
	})
	if !found {
		l.list, l.unsaved = slices.Insert(l.list, i, new(other.clone())), true
	}
	x := l.list[i]
	if other.stage() == ended && other.Ended.After(x.Ended) {
		x.Ended, x.Resolution, x.Overview = other.Ended, other.Resolution, other.Overview
		l.unsaved = true
	}
	for receiver, delivered := range other.Delivered { //order: each entry is independent
		l.unsaved = x.advance(receiver, delivered) || l.unsaved
	}
	return x
}

// markChanged notes a change that this member has made.
func (l *ledger) markChanged(x *Incident) { x.unshared, l.unsaved = true, true }

func (l *ledger) takeUnshared(all bool) (list []Incident) {
	for _, x := range l.list {
		if all || x.unshared {
			x.unshared = false
			list = append(list, x.clone())
		}
	}
	return list
}

// prune drops old incidents that have ended. Undelivered ones go last, and only for lack of room.
func (l *ledger) prune(now time.Time, isQueued func(*Incident) bool) {
	excess := len(l.list) - maxIncidents
	for _, queued := range []bool{false, true} {
		l.list = slices.DeleteFunc(l.list, func(x *Incident) bool {
			age := now.Sub(x.Ended).Abs()
			if x.stage() != ended || age < flapWindow || isQueued(x) != queued {
				return false
			}
			if excess <= 0 && (queued || age < retention) {
				return false
			}
			excess--
			l.unsaved = true
			return true
		})
	}
}

func (l *ledger) groupByKey() map[Key]history {
	groups := map[Key]history{}
	for _, x := range l.list {
		groups[x.Key] = append(groups[x.Key], x)
	}
	return groups
}
