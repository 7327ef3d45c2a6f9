package ops

import "mainstay/member"

// EnsureFenced asks whether a node has been fenced since DLM saw it fail. It starts the fencing if
// nobody else does, but does not wait for it: the client repeats the request.
type EnsureFenced struct {
	NodeID   member.NodeID `json:"node_id"`
	FailedAt int64         `json:"failed_at" doc:"time of the failure in Unix seconds, on the clock of the node that is asked"`
	Client   string        `json:"client,omitempty"`
}

// FencedSince is the response to EnsureFenced.
type FencedSince struct {
	Node   string `json:"node"`
	Fenced bool   `json:"fenced" doc:"the node can no longer use the locks that it held when it failed"`
	Reason string `json:"reason"`
}
