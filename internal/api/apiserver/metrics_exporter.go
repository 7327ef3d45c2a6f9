package apiserver

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"mainstay/ops"
	"mainstay/status"
)

// exporterMetrics completes what package view tells under the names of ha_cluster_exporter
// with what only a node knows.
func exporterMetrics(s *ops.State, c *status.Cluster) string {
	b := samples{under: "ha_cluster_"}
	b.family("pacemaker_config_last_change", "gauge", "Time of the last configuration change, in Unix seconds.")
	if at, err := time.Parse(time.ANSIC, c.LastChange); err == nil {
		b.sample("pacemaker_config_last_change", float64(at.Unix()))
	}
	b.family("corosync_member_votes", "gauge", "Votes of each member.")
	for _, v := range s.Quorum.Voters {
		for _, p := range s.Peers {
			if p.ID == v.Node {
				b.sample("corosync_member_votes", float64(v.Votes), "node_id", p.ID.String(), "node", p.Name, "local", strconv.FormatBool(p.ID == s.SelfID))
			}
		}
	}
	b.rings(s)
	return b.String()
}

// Scrape says how the read of one source of metrics went.
type Scrape struct {
	Collector string // as ha_cluster_exporter names it
	OK        bool
	Took      time.Duration
}

func scrapeMetrics(list []Scrape) string {
	b := samples{under: "ha_cluster_scrape_"}
	b.family("success", "gauge", "Whether a collector succeeded.")
	for _, s := range list {
		b.sample("success", truth(s.OK), "collector", s.Collector)
	}
	b.family("duration_seconds", "gauge", "Duration of a collector's scrape.")
	for _, s := range list {
		b.sample("duration_seconds", s.Took.Seconds(), "collector", s.Collector)
	}
	return b.String()
}

// rings writes the state of this node's links. One is faulty if a member is not reached over it.
func (b *samples) rings(s *ops.State) {
	var own []string
	for _, p := range s.Peers {
		if p.ID == s.SelfID {
			own = p.Addrs
		}
	}
	faulty := make([]bool, len(own))
	errors := 0
	for i := range own {
		faulty[i] = slices.ContainsFunc(s.Links, func(l ops.Link) bool { return l.Link == i && !l.Up && isMember(s, l.Node) })
		errors += int(truth(faulty[i]))
	}
	b.family("corosync_ring_errors", "gauge", "Number of links on which at least one member is unreachable.")
	b.sample("corosync_ring_errors", float64(errors))
	b.family("corosync_rings", "gauge", "Whether all members are reachable on a link.")
	for i, addr := range own {
		b.sample("corosync_rings", truth(!faulty[i]), "ring_id", fmt.Sprint(s.View.Ring), "node_id", s.SelfID.String(), "number", strconv.Itoa(i), "address", addr)
	}
}

func isMember(s *ops.State, node string) bool {
	return slices.ContainsFunc(s.Peers, func(p ops.Node) bool { return p.Name == node && p.Member })
}
