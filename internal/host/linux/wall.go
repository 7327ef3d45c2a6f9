//go:build !skew

package linux

import "time"

// Wall implements host.Clock.
func (m *Machine) Wall() time.Time { return time.Now() }
