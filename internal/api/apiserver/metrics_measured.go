package apiserver

import (
	"slices"

	"mainstay/ops"
)

// measuredMetrics tells how long things took that people wait for. A counter has a
// sample for each node from the beginning: an increase from nothing is none to Prometheus.
func measuredMetrics(s *ops.State) string {
	var b samples
	m := s.Measured
	b.tally("pause_seconds", "Number of times that the daemon stalled (for example, because its machine was paused) for half the token timeout, or for long enough that other nodes noticed.", m.Pauses)
	b.tally("planning_seconds", "Duration of the scheduler runs on this node as DC.", m.Plans)
	b.family("token_losses_total", "counter", "Number of times that the membership token was lost.")
	b.sample("token_losses_total", float64(m.TokenLosses))
	b.fencings(s)
	b.failovers(s)
	return b.String()
}

// tally writes a summary without quantiles.
func (b *samples) tally(name, help string, t ops.Tally, labels ...string) {
	if help != "" {
		b.family(name, "summary", help)
	}
	b.sample(name+"_sum", t.Took.Seconds(), labels...)
	b.sample(name+"_count", float64(t.Count), labels...)
}

func (b *samples) fencings(s *ops.State) {
	list := slices.Clone(s.Measured.Fencings)
	for _, p := range s.Peers {
		if !slices.ContainsFunc(list, func(f ops.FencingTimes) bool { return f.Node == p.Name }) {
			list = append(list, ops.FencingTimes{Node: p.Name})
		}
	}
	b.family("fencing_seconds", "summary", "Duration of successful fencing operations, from request to confirmation.")
	for _, f := range list {
		b.tally("fencing_seconds", "", f.Worked, "node", f.Node)
	}
	b.family("fencing_failures_total", "counter", "Number of failed fencing operations.")
	for _, f := range list {
		b.sample("fencing_failures_total", float64(f.Failed.Count), "node", f.Node)
	}
}

func (b *samples) failovers(s *ops.State) {
	list := s.Measured.Failovers
	b.family("failovers_total", "counter", "Number of node failures that this node handled as DC.")
	for _, p := range s.Peers {
		count := 0
		for _, f := range list {
			if f.Node == p.Name {
				count = f.Count
			}
		}
		b.sample("failovers_total", float64(count), "node", p.Name)
	}
	b.family("failover_seconds", "gauge", "Duration of each phase of the last failover from a node; the phases add up to the downtime of that node's resources.")
	for _, f := range list {
		b.sample("failover_seconds", f.Detection.Seconds(), "node", f.Node, "phase", "detection")
		b.sample("failover_seconds", f.Decision.Seconds(), "node", f.Node, "phase", "decision")
		b.sample("failover_seconds", f.Fencing.Seconds(), "node", f.Node, "phase", "fencing")
		b.sample("failover_seconds", f.Start.Seconds(), "node", f.Node, "phase", "start")
	}
	b.family("failover_timestamp_seconds", "gauge", "Time of the last contact with the failed node in the last failover, in Unix seconds.")
	for _, f := range list {
		b.sample("failover_timestamp_seconds", float64(f.Lost.UnixMilli())/1000, "node", f.Node)
	}
}
