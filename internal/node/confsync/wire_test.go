package confsync

import (
	"testing"

	"mainstay/internal/check/bustest"
)

// The messages are those of release 0.1.0, and must not change.
func TestWireFormat(t *testing.T) {
	bustest.CheckWire[message](t, topicName,
		"confsync\n"+`{"Digest":"b","Lineage":[{"Number":0,"Digest":"a"},`+
			`{"Number":1,"Digest":"b","Applied":"2027-01-02T03:04:05Z","Quorate":true}],"For":2,"Text":"totem {}"}`)
}
