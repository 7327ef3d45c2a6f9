package tickets

import (
	"context"
	"fmt"
	"time"
)

// followTolerance reads the cluster's stall tolerance from time to time; leases allow for it.
func (s *Site) followTolerance(ctx context.Context) error {
	if s.Now().Mono < s.toleranceDue {
		return nil
	}
	node, err := s.Cluster.Client.Node(ctx)
	if err != nil {
		return fmt.Errorf("read the stall tolerance: %w", err)
	}
	tolerance := node.StallTolerance
	if tolerance < time.Second { // as with the silence key; the margin for clocks covers it
		tolerance = 0
	}
	s.tolerance, s.toleranceDue = tolerance, s.Now().Mono+idle
	if server := s.server; server != nil {
		server.do(func() { server.machine.StallTolerance = tolerance })
	}
	warning := ""
	for i := 0; i < len(s.conf.Tickets) && warning == ""; i++ {
		warning = s.conf.Tickets[i].StallWarning(tolerance)
	}
	s.warning.Store(warning)
	return nil
}

// StallWarning names the first ticket whose lease is too short for the stall tolerance, or is "".
// Any goroutine may call it.
func (s *Site) StallWarning() string {
	warning, _ := s.warning.Load().(string)
	return warning
}

// stalledWrite is the duration from which a write counts as held up by a stall.
const stalledWrite = time.Second

// repeatLate queues the running leases of a stalled write once more. Nodes count a lease from when
// they see it, so they would hold these for too long.
func (c *Cluster) repeatLate(batch []recording) {
	c.mu.Lock()
	defer c.mu.Unlock()
	latest := map[string]int{}
	for i, x := range batch {
		latest[x.Ticket] = i
	}
	for _, x := range c.waiting {
		latest[x.Ticket] = -1
	}
	for i, x := range batch {
		if latest[x.Ticket] == i && x.Granted && x.Rest > 0 && !x.repeated {
			x.Granted, x.repeated, x.done = time.Since(x.since) < x.Rest, true, make(chan error, 1)
			c.waiting = append(c.waiting, x)
		}
	}
}
