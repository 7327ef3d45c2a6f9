package daemon

import (
	"context"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/fence"
	"mainstay/ops"
)

const stopPollInterval = 50 * time.Millisecond

// awaitStop waits until nodes have left the membership or this daemon exits, and reports how each
// of them ended.
func (c *Cluster) awaitStop(ctx context.Context, nodes []string) (ops.Stopped, error) {
	earlier := c.state.Load().Fencing
	tick := time.NewTicker(stopPollInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return ops.Stopped{}, ctx.Err()
		case <-c.ended:
			return c.stopOutcome(c.state.Load(), nodes, earlier), nil
		case <-tick.C:
		}
		s := c.state.Load()
		if s.Synced && !slices.ContainsFunc(nodes, func(name string) bool { return c.inView(s, name) }) && !slices.Contains(nodes, c.static.self) {
			return c.stopOutcome(s, nodes, earlier), nil
		}
	}
}

func (c *Cluster) inView(s *engine.State, name string) bool {
	n, ok := c.file.Load().conf.ByName(name)
	return ok && s.View.Has(n.ID)
}

// stopOutcome classifies nodes that were asked to stop. earlier is the fencing history from before.
func (c *Cluster) stopOutcome(s *engine.State, nodes []string, earlier []fence.Event) ops.Stopped {
	out := ops.Stopped{Nodes: nodes}
	for _, name := range nodes {
		fenced := slices.ContainsFunc(s.Fencing, func(f fence.Event) bool {
			return f.Target == name && f.Action != "on" && f.State == "success" &&
				!slices.ContainsFunc(earlier, func(old fence.Event) bool { return old.ID == f.ID && old.State == f.State })
		})
		switch {
		case fenced:
			out.Fenced = append(out.Fenced, name)
		case cib.NodeState(s.CIB, name).Get("expected") == "down", name == c.static.self && s.LeftCleanly:
		case name != c.static.self && c.inView(s, name):
			out.Pending = append(out.Pending, name)
		default:
			out.Lost = append(out.Lost, name)
		}
	}
	return out
}
