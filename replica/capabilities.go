package replica

import (
	"fmt"

	"mainstay/member"
	"mainstay/protocol"
)

// Features is the highest message version that this software speaks.
const Features = protocol.Latest

// negotiate computes the capabilities from the heads that have arrived.
func (r *Replica) negotiate() {
	least := r.cfg.Features
	for _, m := range r.view.Members {
		if h := r.heads[m]; h != nil {
			least = min(least, h.Features)
		}
	}
	r.own, r.caps = protocol.For(r.cfg.Features, r.cfg.Provider), protocol.For(least, r.cfg.Provider)
}

// checkVersion warns of a member that predates all releases.
func checkVersion(id member.NodeID, h *Head) []Effect {
	if h.Features >= protocol.Oldest {
		return nil
	}
	return []Effect{Note{Level: "error", Text: fmt.Sprintf("node %s uses message version %d, but the oldest supported version is %d; upgrade that node",
		id, h.Features, protocol.Oldest)}}
}

// Capabilities is what all members of the present view can do. It is final once the view is synced.
func (r *Replica) Capabilities() protocol.Capabilities { return r.caps }

// Features is the version that the present view speaks.
func (r *Replica) Features() int { return r.caps.Version }

// RecordsOrders reports whether all members record what is ordered on remote nodes.
//
// Deprecated: Use [Replica.Capabilities].
func (r *Replica) RecordsOrders() bool { return r.caps.RecordedOrders }

// AwaitsDevices reports whether all members keep a fencing request whose target rejoins.
//
// Deprecated: Use [Replica.Capabilities].
func (r *Replica) AwaitsDevices() bool { return r.Synced() && r.caps.AwaitDevice }

// ResolvesOptions reports whether all members read options and constraints as the scheduler does.
//
// Deprecated: Use [Replica.Capabilities].
func (r *Replica) ResolvesOptions() bool { return r.caps.ResolvedOptions }

// ReplicatesAttributes reports whether all members replicate private and dampened attributes.
//
// Deprecated: Use [Replica.Capabilities].
func (r *Replica) ReplicatesAttributes() bool { return r.caps.ReplicatedAttributes }

// ForgetsOne reports whether all members can forget the failures of one operation.
//
// Deprecated: Use [Replica.Capabilities].
func (r *Replica) ForgetsOne() bool { return r.caps.OperationCleanup }

// RecordsLocks reports whether all members keep shutdown locks.
//
// Deprecated: Use [Replica.Capabilities].
func (r *Replica) RecordsLocks() bool { return r.caps.ShutdownLocks }
