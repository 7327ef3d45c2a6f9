package replica

import (
	"errors"
	"fmt"
)

// Storage says how many disks must have a change before it counts as successful. In every case
// the response waits for all members whose disks work, and the others keep trying.
type Storage int

// The requirements, from the strictest.
const (
	HalfOfDisks Storage = iota // of the configured nodes, so that every later majority has the change
	OneDisk                    // it survives a power failure, but a majority can form without it
	NoDisk                     // the members' memory is enough
)

// CheckStorage returns an error if too few members can write to their disks.
func (r *Replica) CheckStorage(need Storage) error {
	if need == NoDisk || need == OneDisk && len(r.sick) < len(r.view.Members) {
		return nil
	}
	return r.Writable()
}

// acknowledge responds to a client whose change is on all disks that work.
func (r *Replica) acknowledge(w wait) Answered {
	if err := r.CheckStorage(w.storage); err != nil && w.index > 0 && w.kept {
		err = fmt.Errorf("the change is in effect, but would be lost if all nodes lost power: %w", err)
		return Answered{Seq: w.seq, Err: err}
	}
	return Answered{Seq: w.seq, Version: w.version}
}

// dropDeferred discards the updates of a view that ends before it has synced. Their clients get a
// response, or they would wait until they time out. Another member may have synced and applied them.
func (r *Replica) dropDeferred() (out []Effect) {
	for _, u := range r.deferred {
		switch {
		case u.Origin != r.cfg.Self || u.Seq == 0:
		case u.AgentRecord != nil && u.Base != nil: // the base keeps it from being applied twice
			out = append(out, Multicast{Body: *u, Safe: true})
		default:
			r.proofs.add(r.takeExpectedProofs(u), 1)
			out = append(out, Answered{Seq: u.Seq, Dropped: true, Err: errors.New(
				"the membership changed during the request; check whether it took effect and try again")})
		}
	}
	r.deferred = nil
	return out
}
