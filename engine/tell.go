package engine

import (
	"fmt"
	"slices"

	"mainstay/agent"
	"mainstay/alert"
	"mainstay/cib"
	"mainstay/control"
	"mainstay/lrm"
	"mainstay/member"
	"mainstay/quorum"
	"mainstay/replica"
	"mainstay/ring"
)

// Event is something that happened, with the time at which this node saw it.
type Event struct {
	At    Time
	Kind  string // view, synced, quorum, planned, transition, operation, fence, fenced, goodbye, link, abandoned, alarm; "" for alert agents only
	Level Level
	Text  string
	Args  []any        // key, value, …
	Alert *alert.Event // nil if it is not for alert agents of this node
}

// keepEvents bounds the events that wait for the loop to take them.
const keepEvents = 1000

// event logs something that watchers want to hear of too.
func (e *Engine) event(kind, text string, args ...any) { e.eventAt(Info, kind, text, args...) }

// eventAt is event for what weighs more or less than usual.
func (e *Engine) eventAt(level Level, kind, text string, args ...any) {
	e.note(level, text, append([]any{"event", kind}, args...)...)
	e.remember(Event{At: e.now, Kind: kind, Level: level, Text: text, Args: args})
}

func (e *Engine) remember(x Event) {
	e.published.outdated = true
	if len(e.published.events) < keepEvents {
		e.published.events = append(e.published.events, x)
	}
}

func (e *Engine) alert(x alert.Event) { e.remember(Event{At: e.now, Alert: &x}) }

// viewed tells of a new view. Nodes that left in order are told apart from lost ones. A
// node that only just started has nothing to tell alert agents: it finds its peers,
// which were there before.
func (e *Engine) viewed(x ring.Install) {
	level, text := Info, fmt.Sprintf("membership %s: %s", x.View.Ring, e.facts().Names(x.View.Members))
	// When nodes leave together, the ring may miss the last message of one that has said goodbye.
	clean := slices.DeleteFunc(slices.Clone(x.Left), func(id member.NodeID) bool {
		return !slices.Contains(x.Goodbye, id) && !(e.shutdown.SaidGoodbye() && e.facts().IsDown(id))
	})
	lost := slices.DeleteFunc(slices.Clone(x.Left), func(id member.NodeID) bool { return slices.Contains(clean, id) })
	if len(lost) > 0 {
		level, text = Warning, text+"; LOST: "+e.facts().Names(lost)
	}
	if len(clean) > 0 {
		text += "; shut down cleanly: " + e.facts().Names(clean)
	}
	e.eventAt(level, "view", text, "ring", x.View.Ring.String(), "members", e.facts().Names(x.View.Members), "left", e.facts().Names(x.Left),
		"joined", e.facts().Names(x.Joined), "quorate", e.votes.Quorate)
	e.history.begun = e.history.begun || e.replica.Synced() && e.facts().CIBHasQuorum() // in the view before
	if !e.history.begun {
		return
	}
	for _, id := range x.Left {
		e.alert(alert.OfNode(e.now.Wall, e.nameOf(id), id.String(), false))
	}
	for _, id := range x.Joined {
		e.alert(alert.OfNode(e.now.Wall, e.nameOf(id), id.String(), true))
	}
}

// counted tells of a new conclusion about quorum.
func (e *Engine) counted(was, s quorum.State) {
	if s.Quorate == was.Quorate && s.Pending == was.Pending && s.Device == was.Device {
		return
	}
	level, verdict := Info, "this partition has quorum"
	switch {
	case s.Pending:
		verdict = "quorum is not decided yet"
	case !s.Quorate && e.shutdown.Clean():
		verdict = "quorum ended while this node is leaving"
	case !s.Quorate:
		level, verdict = Warning, "this partition has NO QUORUM"
	}
	e.eventAt(level, "quorum", fmt.Sprintf("%s: %d of %d votes", verdict, s.Votes, s.Expected), "quorate", s.Quorate, "pending", s.Pending,
		"device_alive", s.Device.Alive, "device_votes", s.Device.Cast)
}

// updated tells of what an update changed that has no event of its own.
func (e *Engine) updated(x replica.Changed) {
	e.alertAttributes(x.Old, x.Update)
	if len(x.Update.Edits) > 0 {
		e.failedByHand(x.Old, x.New)
	}
}

// failedByHand tells of failures that somebody wrote into this node's history, as
// "crm_resource --fail" does.
func (e *Engine) failedByHand(before, after *cib.Elem) {
	history := func(root *cib.Elem) *cib.Elem {
		return root.Child("status").ChildID("node_state", e.cfg.Self.String()).Path("lrm", "lrm_resources")
	}
	was, is := history(before), history(after)
	if is.Equal(was) {
		return
	}
	for r := range is.Named("lrm_resource") {
		op := r.ChildID("lrm_rsc_op", r.ID()+"_last_failure_0")
		if op != nil && !op.Equal(was.ChildID("lrm_resource", r.ID()).ChildID("lrm_rsc_op", op.ID())) {
			e.operated(e.name, lrm.Record{Rsc: r.ID(), Key: op.Get("transition-key"), Elem: op, Failed: true})
		}
	}
}

// alertAttributes tells alert agents of the node attributes that an update of this
// node changed.
func (e *Engine) alertAttributes(before *cib.Elem, u *replica.Update) {
	if u.Origin != e.cfg.Self {
		return
	}
	for _, a := range u.Attributes {
		value := a.Value
		if a.Delete {
			value = ""
		}
		id := a.Node // of a remote node
		if n, ok := e.cfg.Conf.ByName(a.Node); ok {
			id = n.ID.String()
		}
		if transient(before, a.Node, a.Name) != value {
			e.alert(alert.OfAttribute(e.now.Wall, a.Node, id, a.Name, value))
		}
	}
}

// transient is the value of a transient node attribute, "" if it has none.
func transient(root *cib.Elem, node, name string) string {
	for ns := range root.Child("status").Named("node_state") {
		if ns.Get("uname") != node {
			continue
		}
		for set := range ns.Child("transient_attributes").Named("instance_attributes") {
			for nv := range set.Named("nvpair") {
				if nv.Get("name") == name {
					return nv.Get("value")
				}
			}
		}
	}
	return ""
}

// operated tells of an operation that ended here. One that went wrong is a warning,
// and says so in words: it must not look like a service that was stopped on purpose.
func (e *Engine) operated(node string, x lrm.Record) {
	op, level, what := x.Elem, Info, x.Rsc
	if x.Failed {
		level, what = Warning, what+" FAILED"
	}
	text := fmt.Sprintf("%s on %s: %s: %s", what, node, op.Get("operation"), alert.Result(op))
	if why := op.Get("exit-reason"); why != "" {
		text += " (" + why + ")"
	}
	e.eventAt(level, "operation", text, "key", op.Get("operation_key"), "rc", op.Get("rc-code"), "op_status", op.Get("op-status"),
		"exec_ms", op.Get("exec-time"), "reason", op.Get("exit-reason"), "failed", x.Failed)
	key, _ := control.ParseKey(x.Key) // an order of nobody expects success
	if told, ok := alert.OfOperation(e.now.Wall, node, x.Rsc, op, key.Target); ok {
		e.alert(told)
	}
}

// reportNotifyFailure logs a notification that failed. It leaves no record in the CIB and the
// transition goes on, so this is the only trace of the time that it cost.
func (e *Engine) reportNotifyFailure(node string, x lrm.Answer) {
	if x.Op != "notify" || x.Status == agent.Cancelled || x.Status == agent.Done && x.RC == agent.OK {
		return
	}
	result := x.Status.String()
	if x.Status == agent.Done {
		result = x.RC.String()
	}
	e.eventAt(Warning, "operation", fmt.Sprintf("notify of %s on %s failed: %s", x.Rsc, node, result),
		"resource", x.Rsc, "node", node, "rc", int(x.RC), "op_status", int(x.Status), "transition_key", x.Key)
}
