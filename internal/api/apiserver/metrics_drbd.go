package apiserver

import (
	"strconv"
	"strings"

	"mainstay/drbd"
)

// DRBD is the state of DRBD on this node.
type DRBD struct {
	Resources   []drbd.Resource
	SplitBrains []DRBDVolume
}

// DRBDVolume names a volume of a resource.
type DRBDVolume struct{ Resource, Volume string }

var drbdFamilies = []struct{ name, help string }{
	{"resources", "DRBD volumes, labelled with their role and disk state; the value is always 1."},
	{"read", "KiB read from the local disk."},
	{"written", "KiB written to the local disk."},
	{"al_writes", "Writes to the DRBD activity log."},
	{"bm_writes", "Writes to the DRBD bitmap."},
	{"upper_pending", "Requests waiting for DRBD."},
	{"lower_pending", "Requests waiting for the local disk."},
	{"quorum", "Whether a volume has DRBD quorum."},
	{"connections", "DRBD volumes of peers, labelled with their role and disk state; the value is always 1."},
	{"connections_sync", "Percent of a volume that is in sync with a peer."},
	{"connections_received", "KiB received from a peer."},
	{"connections_sent", "KiB sent to a peer."},
	{"connections_pending", "Requests sent to a peer and not yet acknowledged."},
	{"connections_unacked", "Requests received from a peer and not yet acknowledged."},
	{"split_brain", "DRBD volumes that the split-brain handler has marked; the value is always 1."},
}

// drbdMetrics writes family by family, as the text format demands.
func drbdMetrics(d DRBD) string {
	b := samples{under: "ha_cluster_drbd_"}
	for _, f := range drbdFamilies {
		b.family(f.name, "gauge", f.help)
		d.each(func(name string, v float64, labels ...string) {
			if name == f.name {
				b.sample(name, v, labels...)
			}
		})
	}
	return b.String()
}

// each lists all samples. Like ha_cluster_exporter, it puts disk states in lower case, but not roles.
func (d DRBD) each(sample func(name string, v float64, labels ...string)) {
	for _, r := range d.Resources {
		for _, x := range r.Devices {
			volume := strconv.FormatInt(x.Volume, 10)
			sample("resources", 1, "disk_state", strings.ToLower(x.Disk), "resource", r.Name, "role", r.Role, "volume", volume)
			of := []string{"resource", r.Name, "volume", volume}
			sample("read", float64(x.Read), of...)
			sample("written", float64(x.Written), of...)
			sample("al_writes", float64(x.LogWrites), of...)
			sample("bm_writes", float64(x.BitmapWrites), of...)
			sample("upper_pending", float64(x.UpperPending), of...)
			sample("lower_pending", float64(x.LowerPending), of...)
			sample("quorum", truth(x.Quorum), of...)
		}
		for _, c := range r.Peers {
			for _, x := range c.Devices {
				peer, volume := strconv.FormatInt(c.ID, 10), strconv.FormatInt(x.Volume, 10)
				sample("connections", 1, "peer_disk_state", strings.ToLower(x.Disk), "peer_node_id", peer, "peer_role", c.Role, "resource", r.Name, "volume", volume)
				of := []string{"peer_node_id", peer, "resource", r.Name, "volume", volume}
				sample("connections_sync", r.InSync(x), of...)
				sample("connections_received", float64(x.Received), of...)
				sample("connections_sent", float64(x.Sent), of...)
				sample("connections_pending", float64(x.Pending), of...)
				sample("connections_unacked", float64(x.Unacked), of...)
			}
		}
	}
	for _, x := range d.SplitBrains {
		sample("split_brain", 1, "resource", x.Resource, "volume", x.Volume)
	}
}
