package history

import (
	"testing"

	"mainstay/internal/check/bustest"
)

// The messages are those of release 0.1.0, and must not change.
func TestWireFormat(t *testing.T) {
	bustest.CheckWire[news](t, topicName,
		"history\n"+`{"Transitions":[{"key":"n1-1","number":1,"coordinator":"n1",`+
			`"started":"2027-01-02T03:04:05Z","ended":"2027-01-02T03:04:05Z",`+
			`"trigger":"t","outcome":"complete","summary":["Start db"],"actions":1}]}`,
		"history\n"+`{"Began":[{"Key":"n1-1","Coordinator":"n1","Number":1,`+
			`"Started":"2027-01-02T03:04:05Z","Version":"0.1.0"}],"Ask":true,"Have":["n1-1"]}`)
}
