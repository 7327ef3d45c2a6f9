package insight

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"mainstay/ops"
	"mainstay/sched"
	"mainstay/status"
)

// activation is a start or a promotion that a recovery needs.
type activation struct {
	primitive, node string
	promotes        bool
}

// recoveries lists the activations of a plan by service.
func (p *predictor) recoveries(plan *sched.Result) map[string][]activation {
	_, of := services(p.before.Resources)
	out := map[string][]activation{}
	for _, a := range activations(plan) {
		if s := of[plainID(a.Rsc.ID)]; s != nil {
			out[s.id] = append(out[s.id], activation{plainID(a.Rsc.ID), a.Node, a.Task == "promote"})
		}
	}
	for id, list := range out { //order: each by itself
		// Instances that merely restart as replicas do not bring the service back.
		if i := slices.IndexFunc(list, func(a activation) bool { return a.promotes }); i >= 0 {
			primary := list[i].node
			out[id] = slices.DeleteFunc(list, func(a activation) bool { return a.node != primary })
		}
	}
	return out
}

// weighEvidence says for each recovery of a loss how far it is known, and doubts those that would
// leave only stale data.
func (p *predictor) weighEvidence(loss *ops.NodeLoss, plan *sched.Result, fencing ops.FenceOutlook) {
	recoveries := p.recoveries(plan)
	loss.StaleReplicas = slices.DeleteFunc(p.staleSuccessors(loss.Node, recoveries), func(r ops.Replica) bool {
		return slices.ContainsFunc(loss.Outages, func(o ops.Outage) bool { return o.Service == r.Resource && o.ForGood })
	})
	for _, r := range loss.StaleReplicas {
		loss.Doubts = append(loss.Doubts, fmt.Sprintf("%s may lose data, because its replica on %s is %s: %s", r.Resource, r.Node, describeState(r.State), r.Detail))
	}
	for i := range loss.Outages {
		o := &loss.Outages[i]
		if o.ForGood {
			continue
		}
		e := p.evidenceFor(o.Service, recoveries[o.Service])
		if fencing.Level != ops.LevelOK {
			e = ops.Evidence{Node: e.Node, Confidence: ops.ConfidenceUnknown, Caveat: "fencing is unverified"}
		}
		// The loss of a node also needs fencing, of which a switchover proves nothing.
		o.Evidence, loss.Confidence = &e, loss.Confidence.Weakest(e.Confidence).Weakest(ops.ConfidenceChecked)
	}
	if len(loss.Doubts) > 0 {
		loss.Confidence = ops.ConfidenceUnknown
	}
}

func describeState(s ops.ReplicaState) string {
	if s == ops.ReplicaUnknown {
		return "in an unknown state"
	}
	return string(s)
}

// staleSuccessors lists the replicas that would serve in place of a node without being current.
// Those that await their first check are left to the evidence.
func (p *predictor) staleSuccessors(dead string, recoveries map[string][]activation) (out []ops.Replica) {
	if p.facts() == nil {
		return nil
	}
	all := p.facts().Replicas
	for _, r := range all {
		if r.Node == dead || r.State == ops.ReplicaCurrent || r.State == ops.ReplicaUnsupported || r.State == ops.ReplicaUnknown && r.Settling {
			continue
		}
		isCurrent := func(on func(node string) bool) bool {
			return slices.ContainsFunc(all, func(x ops.Replica) bool {
				return x.Resource == r.Resource && x.State == ops.ReplicaCurrent && on(x.Node)
			})
		}
		promoted := slices.ContainsFunc(recoveries[r.Resource], func(a activation) bool { return a.promotes && a.node == r.Node })
		// Equals, such as Galera's members, need no promotion.
		lastCopy := len(recoveries[r.Resource]) == 0 && isCurrent(func(n string) bool { return n == dead }) && !isCurrent(func(n string) bool { return n != dead })
		if promoted || lastCopy {
			out = append(out, r)
		}
	}
	return out
}

// evidenceFor grades a recovery by its weakest activation, and dates it by the oldest proof.
func (p *predictor) evidenceFor(service string, needed []activation) ops.Evidence {
	if len(needed) == 0 {
		return ops.Evidence{Confidence: ops.ConfidenceUnknown, Caveat: "the plan does not show where it starts"}
	}
	var out ops.Evidence
	for _, a := range needed {
		e := p.evidenceOf(a)
		if a.promotes {
			e = p.withReplica(e, service)
		}
		switch {
		case out.Confidence.Weakest(e.Confidence) != out.Confidence:
			e.Caveat = cmp.Or(e.Caveat, out.Caveat)
			out = e
		case e.ProvenAt != nil && out.ProvenAt != nil && e.ProvenAt.Before(*out.ProvenAt):
			out.ProvenAt = e.ProvenAt
		}
		out.Caveat = cmp.Or(out.Caveat, e.Caveat)
	}
	return out
}

func (p *predictor) evidenceOf(a activation) ops.Evidence {
	unknown := func(why string) ops.Evidence {
		return ops.Evidence{Node: a.node, Confidence: ops.ConfidenceUnknown, Caveat: why}
	}
	if p.facts() == nil {
		return unknown("the results of the nodes' checks are not available")
	}
	if slices.ContainsFunc(p.before.Nodes, func(n status.Node) bool { return n.Name == a.node && n.Kind == status.Guest }) {
		return unknown("guest nodes run no checks")
	}
	f := p.facts().Node(a.node)
	if f == nil || !f.ResourcesChecked {
		return unknown(a.node + " has not reported its checks")
	}
	if why := obstacle(f, a.primitive); why != "" {
		return unknown(why)
	}
	// A resource can start and pass its monitor, and yet not answer its clients.
	for _, s := range p.facts().FailedDrills {
		if s.Kind == ops.StepSwitch && s.Node == a.node && slices.ContainsFunc(s.Services, func(id string) bool { return p.before.Holds(id, a.primitive) }) {
			if s.Unserved != nil {
				return unknown("it did not serve its clients on " + a.node)
			}
			return unknown("the latest drill failed on " + a.node)
		}
	}
	if p.hasOpenProblem(f, ops.PathDiffers, a.primitive) {
		return unknown("the network path of " + a.node + " differs")
	}
	at, lapse := p.findProof(f, a)
	switch inspection := f.Inspections[a.primitive]; {
	case at != nil:
		return ops.Evidence{Node: a.node, Confidence: ops.ConfidenceProven, ProvenAt: at}
	case inspection.Complete:
		return ops.Evidence{Node: a.node, Confidence: ops.ConfidenceChecked, Caveat: lapse}
	case slices.ContainsFunc(p.before.Nodes, func(n status.Node) bool { return n.Name == a.primitive && n.Kind != status.Member }):
		return unknown("whether " + a.node + " can connect to " + a.primitive + " is not checked")
	default:
		return unknown(cmp.Or(inspection.Reason, a.node+" has not inspected "+a.primitive))
	}
}

// withReplica qualifies the evidence for a promotion by the state of the data that it would serve.
func (p *predictor) withReplica(e ops.Evidence, service string) ops.Evidence {
	if p.facts() == nil {
		return e
	}
	i := slices.IndexFunc(p.facts().Replicas, func(r ops.Replica) bool {
		return r.Resource == service && r.Node == e.Node && r.State != ops.ReplicaCurrent
	})
	if i < 0 {
		return e
	}
	r := p.facts().Replicas[i]
	if e.Caveat = r.Detail; r.State != ops.ReplicaUnsupported {
		e.Caveat = "its replica is " + describeState(r.State) + ": " + r.Detail
	}
	if r.State != ops.ReplicaUnsupported || e.Confidence != ops.ConfidenceProven {
		e.Confidence, e.ProvenAt = ops.ConfidenceUnknown, nil
	}
	return e
}

// DescribeEvidence writes evidence in a few words, such as "proven on 2026-03-01".
func DescribeEvidence(e ops.Evidence, zone *time.Location) string {
	text := string(e.Confidence)
	if e.ProvenAt != nil {
		text += " on " + e.ProvenAt.In(zone).Format(time.DateOnly)
	}
	if e.Caveat != "" {
		text += " (" + e.Caveat + ")"
	}
	return text
}
