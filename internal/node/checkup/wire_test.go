package checkup

import (
	"testing"

	"mainstay/internal/check/bustest"
)

// The messages are those of release 0.1.0, and must not change.
func TestWireFormat(t *testing.T) {
	bustest.CheckWire[message](t, topicName,
		"doctor\n"+`{"Claim":"bmc"}`,
		"doctor\n"+`{"Release":"bmc"}`,
		"doctor\n"+`{"Refresh":"1.2"}`,
		"doctor\n"+`{"Refreshed":"1.2","Settling":true}`)
}
