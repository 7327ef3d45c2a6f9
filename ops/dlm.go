package ops

import "mainstay/member"

// DLMFacts is the state of the distributed lock manager on a node that runs it or has lockspaces.
type DLMFacts struct {
	Lockspaces []string           `json:"lockspaces,omitempty"`
	Blocked    []BlockedLockspace `json:"blocked,omitempty"`
	Unverified string             `json:"unverified,omitempty" doc:"reason why the state is not fully known"`

	HelperProblem   string   `json:"helper_problem,omitempty" doc:"reason why the fence helper of dlm_controld cannot work"`
	FencingDisabled bool     `json:"fencing_disabled,omitempty" doc:"dlm_controld recovers locks without fencing"`
	NeedsSCTP       bool     `json:"needs_sctp,omitempty" doc:"DLM uses TCP, although a node has several addresses"`
	EnabledUnits    []string `json:"enabled_units,omitempty" doc:"units of DLM and lvmlockd that systemd starts at boot"`
	OnRing          bool     `json:"on_ring,omitempty" doc:"DLM depends on the daemon, not on an installed Corosync"`
}

// BlockedLockspace is a lockspace that grants no locks.
type BlockedLockspace struct {
	Name  string          `json:"name"`
	Cause BlockCause      `json:"cause" enum:"fencing,quorum,ringid,messages,merge,recovery,abandoned,other"`
	Nodes []member.NodeID `json:"nodes,omitempty" doc:"nodes that it waits for, if known"`
}

// BlockCause is what a lockspace waits for.
type BlockCause string

// The causes.
const (
	BlockedByFencing  BlockCause = "fencing"
	BlockedByQuorum   BlockCause = "quorum"
	BlockedByRingID   BlockCause = "ringid"
	BlockedByMessages BlockCause = "messages"
	BlockedByMerge    BlockCause = "merge"
	BlockedByRecovery BlockCause = "recovery"
	BlockedAbandoned  BlockCause = "abandoned"
	BlockedOtherwise  BlockCause = "other"
)
