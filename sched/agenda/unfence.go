package agenda

import (
	"strings"

	"mainstay/cib/option"
	"mainstay/sched/model"
	"mainstay/sched/setting"
)

// Some fence devices must press "on" before a node may use what they guard
// (unfencing): before probes and starts there of what needs it.

// Unfence is the unfencing of a node; it is optional until something asks for it.
func (p *Agenda) Unfence(n *model.Node) *model.Action {
	return p.Fence(n, "on", false, "", false)
}

// demandUnfencing has a node unfenced if it is up and may be.
func (p *Agenda) demandUnfencing(n *model.Node, why string) {
	if p.HaveUnfencing && n.Online && !n.Unclean && !n.Shutdown {
		p.Fence(n, "on", true, why, false)
	}
}

// wasUnfenced tells whether a node was unfenced since it came up.
func wasUnfenced(n *model.Node) bool {
	v := n.Attrs["#node-unfenced"]
	return v != "" && v != "0"
}

// UnfenceBefore orders the unfencing of a node before an action there, and
// asks for it if the node never was unfenced. It is not asked for otherwise,
// lest every new resource stop all others on the node.
func (p *Agenda) UnfenceBefore(r *model.Resource, n *model.Node, a *model.Action, kind model.OrderKind) {
	if !r.NeedsUnfencing && !(r.FenceDevice && p.HaveUnfencing) {
		return
	}
	p.Order(p.Unfence(n), a, kind)
	if !wasUnfenced(n) {
		p.demandUnfencing(n, "required by "+r.ID+" "+a.Task)
	}
}

// UnfenceAfter orders the unfencing of a node after a stop there.
func (p *Agenda) UnfenceAfter(n *model.Node, a *model.Action) {
	p.Order(a, p.Unfence(n), model.OrdImpliesFirst)
}

// UnfenceChanged: a changed fence device makes unfencing necessary again, on
// one node or, n being nil, on all that may run the device.
func (p *Agenda) UnfenceChanged(r *model.Resource, n *model.Node, why string) {
	if !r.FenceDevice || !p.HaveUnfencing {
		return
	}
	if n != nil && n.Online && !n.Unclean && !n.Shutdown {
		p.demandUnfencing(n, why)
		return
	}
	for _, m := range p.Nodes {
		if r.Allowed.At(m.Idx).OK {
			p.demandUnfencing(m, why)
		}
	}
}

// unfenceDigests notes with the unfencing of a node which devices, with which
// parameters, it stands for, and asks for it if those that the node was
// unfenced by have changed.
func (p *Agenda) unfenceDigests(n *model.Node, a *model.Action) {
	var all, secure strings.Builder
	for i := len(p.All) - 1; i >= 0; i-- {
		r := p.All[i]
		if r.Kind != model.Primitive || !r.FenceDevice || !r.NeedsUnfencing && option.Provides.Get(r.Meta) != "unfencing" {
			continue
		}
		x, y := p.deviceDigest(r, n, false), p.deviceDigest(r, n, true)
		head := r.ID + ":" + r.Agent + ":"
		all.WriteString(head + x + ",")
		secure.WriteString(head + y + ",")
		if known := n.Attrs["#digests-all"]; known != "" && !listed(known, head+x) && !listed(n.Attrs["#digests-secure"], head+y) {
			a.Optional = false
			a.SetReason("definition of " + r.ID + " changed")
		}
	}
	a.SetMeta("digests-all", all.String())
	a.SetMeta("digests-secure", secure.String())
}

// listed tells whether a comma-separated list has an entry.
func listed(list, entry string) bool { return strings.Contains(","+list, ","+entry+",") }

// deviceDigest is the sum of a device's parameters, without those that nobody
// may see and those that only steer its use if secure is set.
func (p *Agenda) deviceDigest(r *model.Resource, n *model.Node, secure bool) string {
	m := map[string]string{}
	for k, v := range p.settings.ParamsOn(r, n) {
		if secure && (k == "passwd" || strings.HasPrefix(k, "pcmk_")) {
			continue
		}
		m[k] = v
	}
	return setting.ParamsDigest(m)
}
