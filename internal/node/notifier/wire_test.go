package notifier

import (
	"testing"

	"mainstay/internal/check/bustest"
	"mainstay/internal/pure/incident"
)

// The state file has the same records.
func TestWireFormat(t *testing.T) {
	bustest.CheckWire[incident.Update](t, topicName,
		"incidents\n"+`{"incidents":[{"id":"1","kind":"resource","subject":"web","severity":"critical","summary":"s",`+
			`"details":["d"],"remedy":"r","event":true,"at":"2027-01-01T00:00:00Z","began":"2027-01-01T00:00:00Z",`+
			`"ended":"2027-01-01T00:01:00Z","resolution":"e","overview":"o","quiet_ns":1,"delivered":{"A":2}}]}`,
		"incidents\n"+`{"presence":{"ring":{"Rep":1,"Seq":2},"alarms":[{"kind":"alarm","severity":"","summary":"s",`+
			`"delay_ns":1,"observer":"n1"}],"errors":{"mail":"refused"}}}`)
}
