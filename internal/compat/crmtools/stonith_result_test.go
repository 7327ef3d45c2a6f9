package crmtools

import (
	"testing"

	"mainstay/internal/face"
	"mainstay/ops"
)

func TestExitCodeOfUnsuccessfulFencing(t *testing.T) {
	for text, want := range map[string]face.Code{
		"fencing of n2 failed: no fence device is configured for n2": face.NoSuch,
		"fencing of n2 failed: the agent exited with status 1":       face.Error,
		"fencing was cancelled: quorum was lost":                     face.Error,
		"the event loop has stopped":                                 face.Software,
	} {
		if got := face.CodeOf(classifyFencingError(ops.Problemf(ops.Internal, "%s", text))); got != want {
			t.Errorf("%s: exit code %d, want %d", text, got, want)
		}
	}
}
