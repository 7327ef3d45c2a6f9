package nodecmd

import (
	"testing"

	"mainstay/ops"
)

func TestDescribeSuccess(t *testing.T) {
	for want, e := range map[string]ops.Fencing{
		"reboot by pdu":     {Device: "pdu", Output: "done"},
		"confirmed by root": {Output: "confirmed by root"},
		"reboot succeeded":  {},
	} {
		if got := describeSuccess("reboot", e); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
