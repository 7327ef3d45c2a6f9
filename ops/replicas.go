package ops

import (
	"slices"
	"strings"
)

// ReplicaState says whether an instance of a clone has the data of the others.
type ReplicaState string

// The states of a replica.
const (
	ReplicaCurrent     ReplicaState = "current"     // it is the primary, or follows it with at most a small lag
	ReplicaBehind      ReplicaState = "behind"      // it replicates, but has not caught up
	ReplicaBroken      ReplicaState = "broken"      // it does not replicate
	ReplicaUnknown     ReplicaState = "unknown"     // the check failed or timed out
	ReplicaUnsupported ReplicaState = "unsupported" // no check exists for the agent
)

// Replica is the result of checking one instance of a replicated resource.
type Replica struct {
	Resource string       `json:"resource" doc:"ID of the top-level clone"`
	Node     string       `json:"node"`
	State    ReplicaState `json:"state" enum:"current,behind,broken,unknown,unsupported" doc:"unknown if the check failed, unsupported if the agent has no check"`
	Detail   string       `json:"detail,omitempty" doc:"reason why the replica is not current"`
	Settling bool         `json:"settling,omitempty" doc:"the replica is blocked or not current, but too briefly or too soon after a change of roles to count as a fault"`

	Delayed     bool         `json:"delayed,omitempty" doc:"the server is configured to apply changes late"`
	Synchronous *Synchronous `json:"synchronous,omitempty" doc:"what its commits wait for while it is the primary; absent if nothing, or if that is not known"`

	Indispensable string `json:"indispensable,omitempty" doc:"what would lose its quorum if this instance stopped"`
	Blocked       string `json:"blocked,omitempty" doc:"reason why clients wait although the server runs"`
}

// IsBehindOnPurpose reports whether the replica works, and lags as it is configured to.
func (r Replica) IsBehindOnPurpose() bool { return r.Delayed && r.State == ReplicaBehind }

// Synchronous is a primary's need for standbys.
type Synchronous struct {
	Needed   int      `json:"needed" doc:"number of standbys that must confirm each commit"`
	Eligible []string `json:"eligible,omitempty" doc:"names of the standbys that count; empty if all do"`
	External int      `json:"external,omitempty" doc:"number of connected standbys outside the cluster that count"`
}

// MissingStandbys returns how many more standbys a resource would need in order to complete commits,
// if it were promoted on one node and active on the given ones.
func MissingStandbys(replicas []Replica, resource, primary string, active []string) int {
	var need Synchronous
	external, unusable := 0, []string{primary}
	for _, r := range replicas {
		if r.Resource != resource {
			continue
		}
		if r.State == ReplicaBroken && !r.Settling {
			unusable = append(unusable, r.Node)
		}
		if r.Synchronous != nil {
			external = max(external, r.Synchronous.External) // only the present primary sees them
			if r.Node == primary {
				need = *r.Synchronous
			}
		}
	}
	missing := need.Needed - external
	for _, node := range active {
		isNode := func(name string) bool { return strings.EqualFold(name, node) }
		if !slices.Contains(unusable, node) && (len(need.Eligible) == 0 || slices.ContainsFunc(need.Eligible, isNode)) {
			missing--
		}
	}
	return max(missing, 0)
}
