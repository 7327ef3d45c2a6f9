package linux

import (
	"strings"
	"testing"
)

// A unit that is ordered before the daemon holds the daemon's restart back while it starts.
func TestStartingUnitIsNotOrderedBeforeTheDaemon(t *testing.T) {
	u := &units{own: daemonUnit}
	for _, started := range []bool{false, true} {
		if text := u.dropIn("db.service", started); strings.Contains(text, "Before=") != started || !strings.Contains(text, "Restart=no") {
			t.Errorf("started %t:\n%s", started, text)
		}
	}
}
