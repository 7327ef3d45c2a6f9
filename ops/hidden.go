package ops

// Hidden lists what a caller's ACLs show without its state. The CIB that this caller can read
// gives a wrong status, and wrong predictions.
type Hidden struct {
	Nodes     []string `json:"nodes" doc:"nodes whose state is hidden"`
	Resources []string `json:"resources" doc:"primitives whose state is hidden"`
}
