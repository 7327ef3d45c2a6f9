package ops

// Ping sends a message to a member's daemon and waits for its reply. A member that has stopped
// responding stays in the membership for a while, so only the reply shows that it is alive.
//
// The error is of kind NotFound if the node is not a member or leaves, and of kind Failed if a
// member is too old for the request.
type Ping struct {
	Node string `json:"-" query:"node" doc:"name of the member; by default, this node"`
}

// Pong is the response to Ping.
type Pong struct {
	Node string `json:"node"`
	Busy bool   `json:"busy,omitempty" doc:"the node is the DC, and is scheduling or running a transition; older releases do not report this"`
}

// ListActivations asks every member which resources it may still start or promote. The CIB does
// not record operations that are queued or held by start-delay.
//
// The error is of kind Failed if a member is too old for the request.
type ListActivations struct{}

// Activations is one member's part of the response to ListActivations.
type Activations struct {
	Node      string   `json:"node"`
	Unsettled bool     `json:"unsettled,omitempty" doc:"the member is synchronizing, or is the DC and waits for a node to join, so the lists may be incomplete"`
	Starts    []string `json:"starts,omitempty" doc:"resources with a start or live migration that is running, queued, delayed, or part of the DC's current transition"`
	Promotes  []string `json:"promotes,omitempty" doc:"the same for promotions"`
}
