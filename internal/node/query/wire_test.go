package query

import (
	"testing"

	"mainstay/internal/check/bustest"
)

// The messages are those of release 0.1.0, and must not change.
func TestWireFormat(t *testing.T) {
	bustest.CheckWire[message](t, topicName,
		"query\n"+`{"id":"A","to":[1,2],"list":true}`,
		"query\n"+`{"id":"A","busy":true,"activations":{"node":"","starts":["db"]}}`,
		"query\n"+`{"id":"A","to":[2],"locks":true}`,
		"query\n"+`{"id":"A","no_locks":true}`)
}
