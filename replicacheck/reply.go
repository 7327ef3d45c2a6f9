package replicacheck

import (
	"cmp"
	"slices"

	"mainstay/internal/pure/workload"
	"mainstay/ops"
)

// Queries returns read-only requests for the probe's server. The reply to the first that the
// server accepts goes to Interpret. Each yields lines with a name and a value.
func (p Probe) Queries() []string {
	return slices.Clone(p.findWorkload().Queries)
}

func (p Probe) findWorkload() workload.Workload {
	return workload.Get(workload.Kind(cmp.Or(p.Kind, p.Primary)))
}

// Interpret returns the worse of what a server's reply and the CIB show.
func (p Probe) Interpret(reply string) ops.Replica {
	s := p.findWorkload().Interpret(reply, workload.Peers{Serving: p.Serving, Nodes: p.Nodes})
	if s.State == workload.Unknown {
		s.Detail = "the server's reply has no replication status"
	}
	r := p.combine(ops.ReplicaState(s.State), s.Detail)
	r.Delayed = s.Delayed && p.Primary == ""
	r.Indispensable, r.Blocked = s.Indispensable, s.Blocked
	if s.Needed > 0 && !p.ManagesSync {
		r.Synchronous = &ops.Synchronous{Needed: s.Needed, Eligible: s.Eligible, External: s.External}
	}
	return r
}

// Failed returns the result when the server could not be queried.
func (p Probe) Failed(err error) ops.Replica {
	return p.combine(ops.ReplicaUnknown, "cannot query the server: "+err.Error())
}

func (p Probe) combine(state ops.ReplicaState, detail string) ops.Replica {
	if p.Primary != "" { // it is what the others are measured against
		return p.Result(p.State, p.Detail)
	}
	if p.State != ops.ReplicaCurrent && (state == ops.ReplicaCurrent || state == ops.ReplicaUnknown && p.State != ops.ReplicaUnknown) {
		return p.Result(p.State, p.Detail)
	}
	return p.Result(state, detail)
}
