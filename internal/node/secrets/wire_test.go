package secrets

import (
	"testing"

	"mainstay/internal/check/bustest"
)

// The messages are those of release 0.1.0, and must not change.
func TestWireFormat(t *testing.T) {
	bustest.CheckWire[parcel](t, topicName,
		"secrets\n"+`{"ID":"1.2.3","Secrets":[{"Resource":"db","Parameter":"p","Value":"eA==",`+
			`"Changed":"2027-01-02T03:04:05Z"},{"Resource":"db","Parameter":"q","Gone":true,`+
			`"Changed":"2027-01-02T03:04:05Z"}]}`,
		"secrets\n"+`{"ID":"","Newer":true,"Offer":true}`,
		"secrets\n"+`{"ID":"1.2.3","Receipt":{"Node":2,"Err":"no space"}}`)
}
