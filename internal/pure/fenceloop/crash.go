package fenceloop

import "mainstay/cib"

// CrashAttribute is the transient attribute in which the DC publishes a node's CrashState.
const CrashAttribute = "#crash-loop"

// CrashState says that a node's daemon keeps crashing. It is empty otherwise.
type CrashState string

// The states of a crash loop.
const (
	// CrashesAlone has the node fenced.
	CrashesAlone CrashState = "alone"
	// CrashesWithOthers does not, because the cause is probably not on that node.
	CrashesWithOthers CrashState = "with-others"
)

// ReadCrashState reads a <node_state>.
func ReadCrashState(state *cib.Elem) CrashState {
	value, _ := cib.Transient(state, "", CrashAttribute)
	return CrashState(value)
}

// IsGivenUp reports whether a node must be fenced even if its daemon returns.
func IsGivenUp(root *cib.Elem, node string) bool {
	return ReadCrashState(cib.NodeState(root, node)) == CrashesAlone
}
