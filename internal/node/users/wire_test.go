package users

import (
	"testing"

	"mainstay/internal/check/bustest"
)

// The messages are those of release 0.1.0, and must not change.
func TestWireFormat(t *testing.T) {
	bustest.CheckWire[message](t, topicName,
		"user\n"+`{"id":"A","user":"ann"}`,
		"user\n"+`{"id":"A","groups":["haclient"]}`)
}
