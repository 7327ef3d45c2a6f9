package engine

import (
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/control"
	"mainstay/fence"
	"mainstay/ops"
	"mainstay/replica"
)

// HeldAlarm is the kind of the alarm that a fence device may be about to take down a node
// that is online.
const HeldAlarm = "fencing in progress"

// beforeAnyRing, as replica.Update.Asked, keeps a fencing result from applying to a member.
const beforeAnyRing = 1

// syncFencing passes on what the members said about themselves when the membership formed.
func (e *Engine) syncFencing(x replica.InSync) {
	var in fence.Synced
	for _, id := range x.View.Members {
		in.Peers = append(in.Peers, fence.Peer{ID: id, Uptime: time.Duration(x.Heads[id].Uptime) * time.Millisecond})
	}
	e.fenceIn(in)
	e.verifyPower()
}

// updateHeld passes the fencer's holds on to the DC and the operator. Those on absent cluster
// nodes change no plan.
func (e *Engine) updateHeld() {
	nodes := slices.DeleteFunc(e.fence.Held(), func(name string) bool {
		return !e.facts().IsMember(name) && cib.NodeState(e.replica.Root(), name).Get("remote_node") != "true"
	})
	if slices.Equal(nodes, e.heldNodes) {
		return
	}
	e.heldNodes, e.heldSince, e.dirty = nodes, e.now.Wall, true
	e.controlIn(control.Held{Nodes: nodes})
}

func (e *Engine) heldAlarms() []ops.Alarm {
	var out []ops.Alarm
	for _, name := range e.heldNodes {
		out = append(out, ops.Alarm{Kind: HeldAlarm, Source: name, Since: e.heldSince, Last: e.now.Wall, Count: 1,
			Text:   name + " may be fenced at any moment, so nothing is started or promoted there",
			Remedy: "wait for the fence device's result or timeout; see mainstay fence history"})
	}
	return out
}

// fencedLate handles a device's result for which no request waits. It says nothing about an
// absent node, which may have run resources in another partition since.
func (e *Engine) fencedLate(x fence.Outcome) {
	e.fencingOver(x)
	if x.OK && e.replica.Synced() && e.facts().IsMember(x.Target) && !x.Restarted {
		e.submit(replica.Update{Gone: []string{x.Target}, Asked: e.view.Ring.Seq})
	}
}
