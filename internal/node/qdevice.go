package node

import (
	"cmp"
	"strconv"
	"time"

	"mainstay/conf"
	"mainstay/member"
	"mainstay/qdevice"
	"mainstay/quorum"
)

// DeviceVote is what the quorum device says, injected into the loop; Counted is
// closed when it counts.
type DeviceVote struct {
	Device  quorum.Device
	Counted chan struct{}
}

// DeviceClient is what a configuration with a quorum device says of a node's side of it.
func DeviceClient(c *conf.Config, self member.NodeID) qdevice.ClientConfig {
	net := c.Quorum.Device.Net
	out := qdevice.ClientConfig{Cluster: c.Totem.ClusterName, Self: self, Nodes: ListNodeIDs(c), Version: c.Totem.ConfigVersion,
		Algorithm: qdevice.FFSplit, TieBreaker: tieBreaker(net.TieBreaker), KeepActive: !net.ForgetActive,
		Heartbeat: c.Heartbeat(), Grace: c.DeviceGrace(), ConnectTimeout: cmp.Or(max(net.ConnectTimeout, 0), 8*time.Second),
		TLS: map[string]qdevice.TLS{"off": qdevice.TLSOff, "on": qdevice.TLSOn, "required": qdevice.TLSRequired}[net.TLS]}
	if net.Algorithm == "lms" {
		out.Algorithm = qdevice.LMS
	}
	return out
}

// ListNodeIDs returns the IDs of the configured nodes.
func ListNodeIDs(c *conf.Config) []member.NodeID {
	var out []member.NodeID
	for _, n := range c.Nodes {
		out = append(out, n.ID)
	}
	return out
}

func tieBreaker(s string) qdevice.TieBreaker {
	switch s {
	case "", "lowest":
		return qdevice.TieBreaker{Mode: qdevice.Lowest}
	case "highest":
		return qdevice.TieBreaker{Mode: qdevice.Highest}
	}
	n, err := strconv.ParseUint(s, 10, 32)
	if err != nil {
		return qdevice.TieBreaker{Mode: qdevice.Lowest} // the configuration was checked before
	}
	return qdevice.TieBreaker{Mode: qdevice.Named, Node: member.NodeID(n)}
}
