package forecast

import (
	"slices"

	"mainstay/ops"
	"mainstay/status"
)

// CommitsBlock is the reason for the outage of a database that runs, but lacks synchronous standbys.
const CommitsBlock = "its commits block until a synchronous standby is available"

// ListSynchronous returns the clones whose commits may wait for standbys.
func ListSynchronous(replicas []ops.Replica) (ids []string) {
	for _, r := range replicas {
		if r.Synchronous != nil && !slices.Contains(ids, r.Resource) {
			ids = append(ids, r.Resource)
		}
	}
	return ids
}

// BlockedCommits lists the clones whose primary lacks synchronous standbys in the end, and did not
// before the changes.
func (o *Outcome) BlockedCommits(replicas []ops.Replica) []string {
	return slices.DeleteFunc(ListSynchronous(replicas), func(id string) bool {
		return LacksStandbys(o.before, id, replicas) || !LacksStandbys(o.Status, id, replicas)
	})
}

// LacksStandbys reports whether a clone has a primary whose commits block.
func LacksStandbys(c *status.Cluster, clone string, replicas []ops.Replica) bool {
	primary, active := Locate(c, clone)
	return primary != "" && ops.MissingStandbys(replicas, clone, primary, active) > 0
}

// Locate returns the node on which a top-level clone is promoted, or "", and all on which it is in service.
func Locate(c *status.Cluster, clone string) (primary string, active []string) {
	visitServing(c, func(top, _ *status.Resource, at status.Place) {
		if top.ID == clone && at.Role == status.Promoted {
			primary = at.Node
		}
		if top.ID == clone && !slices.Contains(active, at.Node) {
			active = append(active, at.Node)
		}
	})
	return primary, active
}
