package outages

import (
	"testing"

	"mainstay/internal/check/bustest"
)

// The messages are those of release 0.1.0, and must not change.
func TestWireFormat(t *testing.T) {
	bustest.CheckWire[message](t, topicName,
		"availability 2\n"+`{"gaps":[{"from":1,"to":2}]}`,
		"availability 2\n"+`{"last":true}`)
}
