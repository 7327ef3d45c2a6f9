// Package drbd knows what DRBD's states mean. Each node reads its own (Parse) and keeps a
// summary in a node attribute (Keeper); from these every node can tell how a mirror is, why
// a node may not be promoted, and what the repair of a split brain would lose (Mirrors).
package drbd

import (
	"strconv"
	"strings"
)

// Resource is a DRBD resource as one node sees it. Amounts of data are in KiB.
type Resource struct {
	Name, Role string
	Suspended  bool // writes wait, usually for the peer to be fenced
	Devices    []Device
	Peers      []Peer
}

// Device is a volume on this node.
type Device struct {
	Volume                     int64
	Disk                       string
	Quorum                     bool // DRBD 8 has none to lose
	Client                     bool // it is diskless on purpose
	Size, Read, Written        int64
	LogWrites, BitmapWrites    int64
	UpperPending, LowerPending int64
}

// Peer is the connection to another node.
type Peer struct {
	ID               int64
	Name             string
	Connection, Role string
	Devices          []PeerDevice
}

// PeerDevice is a volume on another node.
type PeerDevice struct {
	Volume                           int64
	Replication, Disk                string
	Received, Sent, Pending, Unacked int64
	OutOfSync                        int64
	Client                           bool
}

// fields are words of the form name:value.
type fields map[string]string

func fieldsOf(words []string) fields {
	f := fields{}
	for _, w := range words {
		name, value, _ := strings.Cut(w, ":")
		f[name] = value
	}
	return f
}

// number is 0 for a field that is missing, as statistics are where there is no disk.
func (f fields) number(name string) int64 {
	n, _ := strconv.ParseUint(f[name], 10, 56) // so that sums and percents do not overflow
	return int64(n)
}

// Parse reads what "drbdsetup events2 --now --statistics" prints. DRBD 8.4 and 9 both have
// that command; only 9 has JSON. An object comes after the one that it belongs to.
func Parse(text string) []Resource {
	list := []Resource{}
	for line := range strings.Lines(text) {
		words := strings.Fields(line)
		if len(words) < 3 || words[0] != "exists" {
			continue
		}
		f := fieldsOf(words[2:])
		if words[1] == "resource" {
			list = append(list, Resource{Name: f["name"], Role: f["role"], Suspended: f["suspended"] != "" && f["suspended"] != "no"})
		} else if last := len(list) - 1; last >= 0 && list[last].Name == f["name"] {
			list[last].add(words[1], f)
		}
	}
	return list
}

// Complete reports whether the input of Parse has its end marker. Without it, a resource
// that is not listed may still be up.
func Complete(text string) bool { return strings.HasSuffix(strings.TrimSpace(text), "exists -") }

func (r *Resource) add(kind string, f fields) {
	switch kind {
	case "device":
		r.Devices = append(r.Devices, Device{Volume: f.number("volume"), Disk: f["disk"], Quorum: f["quorum"] != "no", Client: f["client"] == "yes",
			Size: f.number("size"), Read: f.number("read"), Written: f.number("written"),
			LogWrites: f.number("al-writes"), BitmapWrites: f.number("bm-writes"),
			UpperPending: f.number("upper-pending"), LowerPending: f.number("lower-pending")})
	case "connection":
		r.Peers = append(r.Peers, Peer{ID: f.number("peer-node-id"), Name: f["conn-name"], Connection: f["connection"], Role: f["role"]})
	case "peer-device":
		for i := range r.Peers {
			if p := &r.Peers[i]; p.ID == f.number("peer-node-id") {
				p.Devices = append(p.Devices, PeerDevice{Volume: f.number("volume"), Replication: f["replication"], Disk: f["peer-disk"],
					Received: f.number("received"), Sent: f.number("sent"), Pending: f.number("pending"), Unacked: f.number("unacked"),
					OutOfSync: f.number("out-of-sync"), Client: f["peer-client"] == "yes"})
			}
		}
	}
}

// InSync is the percent of a peer's volume that is in sync, rounded down to a hundredth.
func (r Resource) InSync(p PeerDevice) float64 {
	for _, d := range r.Devices {
		if d.Volume == p.Volume && d.Size > 0 {
			return float64(int64(10000*float64(max(0, d.Size-p.OutOfSync))/float64(d.Size))) / 100
		}
	}
	if p.OutOfSync > 0 { // of an unknown size
		return 0
	}
	return 100
}

// Apart tells whether a peer is not connected.
func (r Resource) Apart() bool { return r.summary("").Connection != connected }

// Moving tells whether the amount that is out of sync may be changing.
func (r Resource) Moving() bool { return r.Apart() || r.summary("").Syncing }
