package replica

import (
	"mainstay/cib"
	"mainstay/member"
)

// Agents record facts in permanent attributes, also in the stop that follows the loss of quorum.
// Refusing the write would fail the stop, so it is applied provisionally. A provisional change
// stays unless the configuration loses a merge, and must not be the reason why it wins one:
//
//   - The epochs that it adds are subtracted from the version in the Head.
//   - It leaves no mark in the lineage, so an outdated configuration is still recognized as the
//     ancestor of a newer one.

// provisionalWord begins the number of provisional changes among the words of the lineage.
const provisionalWord = "provisional:"

// AgentRecord marks an Update as an agent's change of an attribute, which needs no quorum.
type AgentRecord struct {
	// About is the node that the attribute belongs to, unless that is the agent's own.
	About string `json:",omitempty"`
	// QuorumInDoubt says that the origin was waiting for the quorum device's vote.
	QuorumInDoubt bool `json:",omitempty"`
}

// AllowsWithoutQuorum reports whether a record may be applied provisionally; nil may not.
//
// One about another node may not, even if that is a member, because the agent relies on it and a
// merge can discard it. The pgsql agent ends synchronous replication once it has marked a standby
// as outdated, while the partition with quorum would promote that standby.
func (r *Replica) AllowsWithoutQuorum(a *AgentRecord) bool {
	return a != nil && r.caps.AgentWrites && !a.IsAboutPeer()
}

// IsAboutPeer reports whether the record is about another node than the agent's; nil is not.
func (a *AgentRecord) IsAboutPeer() bool { return a != nil && a.About != "" }

func (r *Replica) isProvisional(u *Update) bool {
	return !u.Force && r.AllowsWithoutQuorum(u.AgentRecord) && (r.yields() || u.AgentRecord.QuorumInDoubt)
}

// rankedVersion is the version that the CIB would have without the provisional changes.
func (r *Replica) rankedVersion() cib.Version {
	v := cib.VersionOf(r.root)
	v.Epoch -= int(r.provisional)
	return v
}

// mostProvisional returns the member that has the holder's configuration with the most provisional
// changes, if no partition has had quorum since they parted. The last node of a cluster that shuts
// down has no quorum, and what its agents wrote is needed at the next start.
func (r *Replica) mostProvisional() member.NodeID {
	best := r.holder
	for _, m := range r.view.Members {
		a, b := r.heads[m], r.heads[best]
		sameRank := a.Mandate == b.Mandate && a.Pledges == b.Pledges && a.Version.SameConfiguration(b.Version)
		if r.caps.AgentWrites && sameRank && a.Provisional > b.Provisional &&
			!parseLineage(a.Lineage).lacks(parseLineage(b.Lineage)) {
			best = m
		}
	}
	return best
}

// noteDiscarded logs that a merge has replaced provisional changes. It raises no alarm, because
// they describe resources that the other partition has recovered since.
func (r *Replica) noteDiscarded(out []Effect, old *cib.Elem) []Effect {
	if r.provisional == 0 || old.Child("configuration").Equal(r.root.Child("configuration")) {
		return out
	}
	return append(out, Note{"warning", "the attributes that agents wrote without quorum were replaced by " +
		"the configuration from " + r.nameOf(r.author)})
}

// Rejoining reports whether this daemon was restarted and has not learned the cluster's status yet.
// There is nothing to learn from peers that are known to be down.
func (r *Replica) Rejoining() bool { return r.isolated() && (r.phase != synced || r.anyLost()) }
