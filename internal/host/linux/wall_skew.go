//go:build skew

package linux

import (
	"os"
	"time"
)

// Wall implements host.Clock for the ordeal. Linux has one wall clock for all namespaces,
// so a test sets a node's clock by a symbolic link whose target is a duration.
func (m *Machine) Wall() time.Time {
	text, _ := os.Readlink("/run/skew") // without the link the clock is right
	by, _ := time.ParseDuration(text)
	return time.Now().Add(by)
}
