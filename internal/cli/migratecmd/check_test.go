package migratecmd

import (
	"errors"
	"strings"
	"testing"

	"mainstay/internal/adapter/replay"
)

// The stored CIB of a node whose Pacemaker is down or hangs may be out of date.
func TestFailedQueryIsReported(t *testing.T) {
	r, err := inspect(&replay.Source{QueryError: errors.New("cibadmin did not finish")}, false)
	if err != nil || !strings.Contains(strings.Join(r.Gaps, "\n"), "cibadmin did not finish") {
		t.Errorf("got %+v, %v", r, err)
	}
}
