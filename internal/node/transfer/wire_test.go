package transfer

import (
	"testing"

	"mainstay/internal/check/bustest"
)

// The messages are those of release 0.1.0, and must not change.
func TestWireFormat(t *testing.T) {
	bustest.CheckWire[message[int]](t, "report",
		"report 2\n"+`{"id":"A","request":7}`,
		"report 2\n"+`{"id":"A"}`,
		"report 2\n"+`{"id":"A","next":true}`,
		"report 2\n"+`{"id":"A","data":"eA==","last":true}`,
		"report 2\n"+`{"id":"A","error":"no space"}`)
}
