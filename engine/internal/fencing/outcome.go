package fencing

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"mainstay/alert"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/control"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/fence"
	"mainstay/member"
	"mainstay/replica"
	"mainstay/takeover"
)

// success is a node that is known to be off, although the CIB does not say so yet.
type success struct {
	node     string
	recorder member.NodeID // the member that is to record it
	ring     member.RingID // in which the members learned of it
	at       time.Duration
}

// recordTimeout is how long a record may take. It may have been lost with a membership, and the node
// is then fenced again.
const recordTimeout = 5 * time.Second

func (s success) isOverdue(f cluster.Facts) bool { return f.Now-s.at > recordTimeout }

// beforeAnyRing, as replica.Update.Asked, keeps a record from applying to a member.
const beforeAnyRing = 1

// Ended handles the outcome of a request.
func (m *Machine) Ended(f cluster.Facts, x fence.Outcome) effect.List {
	r, out := m.requests[x.ID], report(f, x)
	delete(m.requests, x.ID)
	m.pauseRequests(f, x.Target)
	m.stopAwaiting(x.Target)
	if r.unfencing != nil && x.OK {
		out.Add(recordUnfencing(f, *r.unfencing))
	}
	switch {
	case x.OK && x.Restarted:
		out.Add(m.recordOff(f, x.Target, x.Origin, beforeAnyRing)...)
	case x.OK && x.Action != "on":
		out.Add(m.recordOff(f, x.Target, x.Origin, cmp.Or(r.ring, f.View.Ring.Seq))...)
	case !x.Rejoined: // otherwise no transition waits for it
		out.Add(effect.Control{In: control.Fenced{Target: x.Target, Action: x.Action, OK: x.OK, Reason: x.Reason}})
	}
	if r.client != 0 {
		reply := effect.Reply{ID: r.client, Body: m.describe(f, x.ID)}
		if !x.OK {
			reply.Err = fmt.Errorf("fencing of %s failed: %s", x.Target, x.Reason)
		}
		out.Add(reply)
	}
	// A daemon that has not seen the request may have started after the fencing.
	if r.ring != 0 && x.OK && x.Target == f.Name && !x.Restarted {
		out.Add(reactToOwnFencing(f)...)
	}
	return out
}

// EndedLate handles a device's result for which no request waits. It says nothing about an absent
// node, which may have run resources in another partition since.
func EndedLate(f cluster.Facts, x fence.Outcome) effect.List {
	out := report(f, x)
	if x.OK && f.Synced && f.IsMember(x.Target) && !x.Restarted {
		out.Add(effect.Submit{Update: replica.Update{Gone: []string{x.Target}, Asked: f.View.Ring.Seq}})
	}
	return out
}

// Confirmed handles an operator's confirmation that a node is off. It does not apply to a member.
func (m *Machine) Confirmed(f cluster.Facts, node string) effect.List {
	if f.IsMember(node) {
		return nil
	}
	return m.recordOff(f, node, 0, f.View.Ring.Seq)
}

// Recorded notes that the CIB now shows a node as fenced.
func (m *Machine) Recorded(f cluster.Facts, node string) (out effect.List) {
	m.noteFenced(f, node)
	isOfNode := func(s success) bool { return s.node == node }
	if !slices.ContainsFunc(m.unrecorded, isOfNode) { // a member that joined meanwhile has seen no outcome
		out.Add(effect.Takeover{In: takeover.Fenced{}})
	}
	m.unrecorded = slices.DeleteFunc(m.unrecorded, isOfNode)
	return out
}

// recordOff has a success recorded in the CIB. One member does that for all, because a member that
// joined meanwhile does not know of the request: its origin, or else the DC.
func (m *Machine) recordOff(f cluster.Facts, node string, origin member.NodeID, requestedIn uint64) (out effect.List) {
	recorder := cmp.Or(origin, f.DC)
	if f.NameOf(recorder) == node {
		// A node that requested its own fencing is dead by now, and the next DC would fence it
		// again. Every member records the result instead; a repeated record changes nothing.
		recorder = f.Self
	}
	m.fencedIn[node] = requestedIn
	m.unrecorded = append(m.unrecorded, success{node, recorder, f.View.Ring, f.Now})
	if n, ok := f.Conf.ByName(node); ok && !f.View.Has(n.ID) {
		out.Add(effect.PeerFenced{Node: n.ID})
	}
	out.Add(effect.Takeover{In: takeover.Fenced{}})
	if recorder == f.Self {
		out.Add(effect.RemoteFenced{Node: node}, effect.Submit{Update: replica.Update{Gone: []string{node}, Asked: requestedIn}})
	}
	return out
}

// recordUnfencing stores the digests of the devices' parameters. The scheduler unfences the node again
// when they change.
func recordUnfencing(f cluster.Facts, x control.Fence) effect.Effect {
	return effect.Submit{Update: replica.Update{Attributes: []replica.Attribute{
		{Node: x.Target, Name: "#node-unfenced", Value: strconv.FormatInt(f.Unix(), 10)},
		{Node: x.Target, Name: "#digests-all", Value: x.Digests},
		{Node: x.Target, Name: "#digests-secure", Value: x.Secure},
	}}}
}

// reactToOwnFencing applies fencing-reaction. The device has cut only this node's storage, or has
// switched the wrong machine, and the other nodes now recover its resources.
func reactToOwnFencing(f cluster.Facts) effect.List {
	const reason = "this node has been fenced, but is still running"
	if option.FencingReaction.Get(cib.Options(f.CIB, f.Wall)) == "panic" {
		return effect.List{effect.Reboot{Reason: reason}}
	}
	return effect.List{
		effect.NewLog(effect.Error, reason+"; the daemon exits without stopping resources: reboot the node, and check its fence device"),
		effect.ExitFenced{Reason: reason},
	}
}

// report passes an outcome to the log, to watchers and to the alert agents of this node.
func report(f cluster.Facts, x fence.Outcome) effect.List {
	level, verdict := effect.Info, "succeeded"
	if !x.OK {
		level, verdict = effect.Warning, "FAILED: "+x.Reason
	}
	a := alert.Fence{ID: x.ID, Target: x.Target, Action: x.Action, Client: x.Client, Origin: f.NameOf(x.Origin), OK: x.OK, Reason: x.Reason}
	if x.By != 0 {
		a.By = f.NameOf(x.By)
	}
	return effect.List{
		effect.NewEvent(level, "fenced", fmt.Sprintf("fencing (%s) of %s %s", x.Action, x.Target, verdict),
			"target", x.Target, "action", x.Action, "ok", x.OK, "device", x.Device, "by", f.NameOf(x.By), "reason", x.Reason),
		effect.Alert{Event: alert.OfFencing(f.Wall, a)},
	}
}
