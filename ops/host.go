package ops

// HostProblem is a part of a node's operating system that does not work with Mainstay.
type HostProblem struct {
	Kind   HostProblemKind `json:"kind" doc:"name of the check of doctor"`
	Detail string          `json:"detail"`
	Remedy string          `json:"remedy"`
}

// HostProblemKind says which part that is.
type HostProblemKind string

// The kinds of host problems.
const (
	HostUnits    HostProblemKind = "unit-not-loaded"
	HostTools    HostProblemKind = "foreign-tools"
	HostPCS      HostProblemKind = "pcs-failing"
	HostPriority HostProblemKind = "no-realtime"
)
