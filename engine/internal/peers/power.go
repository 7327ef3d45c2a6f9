package peers

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/engine/internal/message"
	"mainstay/fence"
	"mainstay/member"
)

// EvidenceLifetime is how long a report that a node is off holds. Later the node may have booted.
const EvidenceLifetime = 5 * time.Second

type offReport struct {
	at      time.Duration
	devices []string
}

// queryPower has the power devices of all suspects queried. A node that misses most members queries
// nothing: it could not act on the answer, and when the whole network stalls, every node would log
// in to every device.
func (t *Tracker) queryPower(f cluster.Facts) (out effect.List) {
	responsive := slices.DeleteFunc(slices.Clone(f.View.Members), func(id member.NodeID) bool {
		return id != f.Self && !t.peers[id].isResponsive()
	})
	for _, id := range t.Suspects(f.View) {
		if !f.CIBHasQuorum() || 2*len(responsive) < len(f.View.Members) || t.peers[id].suspicion.hostUp {
			out.Add(effect.Fence{In: fence.EndPowerCheck{Target: f.NameOf(id)}})
			continue
		}
		likely := fence.Ask(fence.Request{Target: f.NameOf(id), Wall: f.Unix()}, f.CIB, responsive)
		out.Add(effect.Fence{In: fence.CheckPower{Likely: likely}})
	}
	return out
}

// FoundOff acts on the result of this node's own query. The report cannot be delivered before a
// membership without the suspect has formed, so this node gives it up first, and the others follow.
func (t *Tracker) FoundOff(f cluster.Facts, x fence.PoweredOff) effect.List {
	n, ok := f.Conf.ByName(x.Target)
	if !ok || !t.IsSuspect(n.ID) {
		return nil
	}
	return effect.List{effect.Multicast{Message: message.Message{Off: &message.PoweredOff{Node: n.ID, Devices: x.Devices}}}, effect.GiveUp{Node: n.ID}}
}

// ReportedOff handles the delivered report of any member.
func (t *Tracker) ReportedOff(f cluster.Facts, from member.NodeID, x message.PoweredOff) effect.List {
	if x.Node == f.Self || t.peers[x.Node].isResponsive() {
		return nil
	}
	t.update(x.Node, func(p *peer) { p.off = offReport{f.Now, x.Devices} })
	name := f.NameOf(x.Node)
	text := fmt.Sprintf("%s is powered off according to %s (queried by %s)", name, strings.Join(x.Devices, ", "), f.NameOf(from))
	return effect.List{effect.NewEvent(effect.Warning, "suspect", text, "node", name), effect.GiveUp{Node: x.Node}}
}

// DevicesReportingOff names the devices that have just reported a lost node as off, or returns nil.
func (t *Tracker) DevicesReportingOff(f cluster.Facts, name string) []string {
	n, _ := f.Conf.ByName(name)
	if r := t.peers[n.ID].off; f.Now-r.at < EvidenceLifetime && !f.View.Has(n.ID) && f.Synced && f.Caps.AwaitDevice {
		return r.devices
	}
	return nil
}
