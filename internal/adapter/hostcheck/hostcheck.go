// Package hostcheck finds out whether a host's systemd, tools and pcs work with Mainstay. It tries
// them instead of comparing versions. A migration runs it before Pacemaker stops, and the daemon
// repeats it for "mainstay doctor".
package hostcheck

import (
	"context"
	"slices"
	"strings"
	"time"

	"mainstay/internal/adapter/handover"
	"mainstay/ops"
)

// trialTimeout limits one trial of another program.
const trialTimeout = time.Minute

// Checker checks one host.
type Checker struct {
	Host         *handover.Host
	Tools        []string // the names that are to run Mainstay
	KeepCorosync bool     // Corosync's tools remain the originals
}

// BeforeSwitch checks a host that still runs Pacemaker. It removes the files that it creates.
func (c Checker) BeforeSwitch(ctx context.Context) []ops.HostProblem {
	return slices.Concat(c.tryNewUnit(ctx), c.findForeignTools(false), c.tryPCS(ctx, false))
}

func (c Checker) run(ctx context.Context, argv ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, trialTimeout)
	defer cancel()
	out, err := c.Host.Run(ctx, argv...)
	return strings.TrimSpace(out), err
}

func newProblem(kind ops.HostProblemKind, detail, remedy string) []ops.HostProblem {
	return []ops.HostProblem{{Kind: kind, Detail: strings.Join(strings.Fields(detail), " "), Remedy: remedy}}
}
