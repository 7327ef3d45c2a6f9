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
	b.tally("pause_seconds", "Times that the daemon did not run for half the token timeout, or for long enough to be missed, as on a stopped machine.", m.Pauses)
	b.tally("planning_seconds", "Plans that this node made as the coordinator.", m.Plans)
	b.family("token_losses_total", "counter", "Times that the token of the membership did not come.")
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
	b.family("fencing_seconds", "summary", "Fencings of a node that worked, from the request to the confirmation.")
	for _, f := range list {
		b.tally("fencing_seconds", "", f.Worked, "node", f.Node)
	}
	b.family("fencing_failures_total", "counter", "Fencings of a node that failed.")
	for _, f := range list {
		b.sample("fencing_failures_total", float64(f.Failed.Count), "node", f.Node)
	}
}

func (b *samples) failovers(s *ops.State) {
	list := s.Measured.Failovers
	b.family("failovers_total", "counter", "Losses of a node that this one dealt with as the coordinator.")
	for _, p := range s.Peers {
		count := 0
		for _, f := range list {
			if f.Node == p.Name {
				count = f.Count
			}
		}
		b.sample("failovers_total", float64(count), "node", p.Name)
	}
	b.family("failover_seconds", "gauge", "Phases of the last failover of a node; the sum is how long its services were away.")
	for _, f := range list {
		b.sample("failover_seconds", f.Detection.Seconds(), "node", f.Node, "phase", "detection")
		b.sample("failover_seconds", f.Decision.Seconds(), "node", f.Node, "phase", "decision")
		b.sample("failover_seconds", f.Fencing.Seconds(), "node", f.Node, "phase", "fencing")
		b.sample("failover_seconds", f.Start.Seconds(), "node", f.Node, "phase", "start")
	}
	b.family("failover_timestamp_seconds", "gauge", "When the node of the last failover was heard for the last time, in Unix seconds.")
	for _, f := range list {
		b.sample("failover_timestamp_seconds", float64(f.Lost.UnixMilli())/1000, "node", f.Node)
	}
}
