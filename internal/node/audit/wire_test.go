package audit

import (
	"testing"

	"mainstay/internal/api/access"
	"mainstay/internal/check/bustest"
)

// The messages are those of release 0.1.0, and must not change.
func TestWireFormat(t *testing.T) {
	bustest.CheckWire[entry](t, entryTopic,
		"deeds\n"+`{"deed":{"at":"2027-01-02T03:04:05Z","user":"ann","from":"","node":"n1",`+
			`"client":"crm","did":"","changed":"","result":"ok","version":"0.1.0"}}`,
		"deeds\n"+`{"missed":[{"at":"2027-01-02T03:04:05Z","user":"ann","from":"","node":"n1",`+
			`"client":"crm","did":"","changed":"","result":"ok","version":"0.1.0"}]}`,
		"deeds\n"+`{"ended":"s"}`,
		"deeds\n"+`{"open":true,"over":["s"]}`)
	bustest.CheckWire[[]access.Record](t, registryTopic,
		"registry\n"+`[{"id":"a","expires":"2027-01-02T03:04:05Z"}]`)
}
