package linkcheck

import (
	"testing"

	"mainstay/internal/check/bustest"
)

// The messages are those of release 0.1.0, and must not change.
func TestWireFormat(t *testing.T) {
	bustest.CheckWire[message](t, topicName,
		"linkcheck\n"+`{"ID":"A","Kind":"prepare","Text":"totem {}","Members":[1,2],"Changed":true}`,
		"linkcheck\n"+`{"ID":"A","Kind":"probed","Problems":["none"]}`)
}
