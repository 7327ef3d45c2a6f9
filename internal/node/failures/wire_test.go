package failures

import (
	"testing"

	"mainstay/internal/check/bustest"
)

func TestWireFormat(t *testing.T) {
	bustest.CheckWire[message](t, topicName,
		"failures\n"+`{"record":{"at":"2027-01-02T03:04:05Z","node":"n1","resource":"db","operation":"stop",`+
			`"interval_ms":0,"result":"error","journal":["why"],"pending":true}}`,
		"failures\n"+`{"have":["a"],"want":["b"],"from":2}`)
}
