package fencing

import (
	"fmt"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/control"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/fence"
	"mainstay/member"
	"mainstay/ops"
)

// Kinds of alarms. They are derived from the present state, so each ends with its cause.
const (
	HeldAlarm        = "fencing in progress"
	UnconfirmedAlarm = "not confirmed off"
)

// holds are the online nodes that a fence device may be about to take down.
type holds struct {
	nodes []string
	since time.Time
}

// UpdateHolds passes a change of the fencer's holds on to the DC. Those on absent cluster nodes change no plan.
func (m *Machine) UpdateHolds(f cluster.Facts) effect.List {
	nodes := slices.DeleteFunc(m.cfg.Fencer.Held(), func(name string) bool {
		return !f.IsMember(name) && cib.NodeState(f.CIB, name).Get("remote_node") != "true"
	})
	if slices.Equal(nodes, m.holds.nodes) {
		return nil
	}
	m.holds = holds{nodes, f.Wall}
	return effect.List{effect.StateChanged{}, effect.Control{In: control.Held{Nodes: nodes}}}
}

// Alarms lists the lost nodes that could not be fenced, and the held nodes. lostSince returns the
// last contact with a node whose loss this daemon saw.
func (m *Machine) Alarms(f cluster.Facts, lostSince func(member.NodeID) (time.Time, bool)) (out []ops.Alarm) {
	for _, n := range f.Conf.Nodes {
		if !f.IsLost(n.ID) {
			continue
		}
		since, seen := lostSince(n.ID)
		if !seen {
			since = m.cfg.Started.Add(-maxRetryPause)
		}
		if !m.hasFailedSince(n.Name, since) { // the history also has the failures of earlier losses
			continue
		}
		if requested, why := m.cfg.Fencer.Unconfirmed(n.Name); requested != 0 {
			out = append(out, unconfirmedAlarm(f, n.Name, time.Unix(requested, 0).In(f.Wall.Location()), why))
		}
	}
	for _, name := range m.holds.nodes {
		out = append(out, ops.Alarm{Kind: HeldAlarm, Source: name, Since: m.holds.since, Last: f.Wall, Count: 1,
			Text:   name + " may be fenced at any moment, so nothing is started or promoted there",
			Remedy: "wait for the fence device's result or timeout; see mainstay fence history"})
	}
	return out
}

// maxRetryPause bounds the time between two attempts to fence a lost node.
const maxRetryPause = 2 * time.Minute

func (m *Machine) hasFailedSince(node string, since time.Time) bool {
	return slices.ContainsFunc(m.cfg.Fencer.History(), func(e fence.Event) bool {
		return e.Target == node && e.Action != "on" && e.State == "failed" && e.Completed >= since.Unix()
	})
}

func unconfirmedAlarm(f cluster.Facts, node string, since time.Time, why string) ops.Alarm {
	layout := "15:04"
	if since.Format(time.DateOnly) != f.Wall.Format(time.DateOnly) {
		layout = "2006-01-02 15:04"
	}
	return ops.Alarm{Kind: UnconfirmedAlarm, Source: node, Since: since, Last: f.Wall, Count: 1,
		Text:   fmt.Sprintf("fencing of %s has been unconfirmed since %s (%s)", node, since.Format(layout), why),
		Remedy: "verify that the node is powered off, then run: mainstay fence confirm " + node}
}
