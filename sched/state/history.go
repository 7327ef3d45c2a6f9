package state

import (
	"slices"
	"strings"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/stable"
	"mainstay/sched/value"
)

// History is one lrm_rsc_op being judged.
type History struct {
	r          *model.Resource
	n          *model.Node
	Elem       *cib.Elem
	id, Key    string
	Task       string
	Interval   int64
	Call       int64
	Status, RC int
	Want       int // expected rc, -1 if the record does not say
	ExitReason string
	Changed    int64 // last-rc-change, Unix seconds
}

const (
	execUnknown      = -2
	execPending      = -1
	execDone         = 0
	execCancel       = 1
	execTimeout      = 2
	execNotSupported = 3
	execError        = 4
	execHard         = 5
	execFatal        = 6
	execNoAgent      = 7
	execNotConnected = 8
	execInvalid      = 9
	execNoSecrets    = 10
)

// ReadHistory reads an lrm_rsc_op of a node.
func ReadHistory(n *model.Node, e *cib.Elem) *History {
	h := &History{n: n}
	h.read(e)
	return h
}

// read unpacks an lrm_rsc_op, in one pass over its attributes.
func (h *History) read(e *cib.Elem) {
	h.Elem, h.Status, h.RC, h.Want = e, execUnknown, 193, -1
	tkey, magic := "", ""
	list := e.Attrs()
	for i := range list {
		v := list[i].Value
		switch list[i].Name {
		case "id":
			h.id = v
		case "operation":
			h.Task = v
		case "operation_key":
			h.Key = v
		case "exit-reason":
			h.ExitReason = v
		case "interval":
			h.Interval = int64(value.Int(v, 0))
		case "call-id":
			h.Call = int64(value.Int(v, 0))
		case "op-status":
			h.Status = value.Int(v, execUnknown)
		case "rc-code":
			h.RC = value.Int(v, 193)
		case "last-rc-change":
			h.Changed = int64(value.Int(v, 0))
		case "transition-key":
			tkey = v
		case "transition-magic":
			magic = v
		}
	}
	if h.Key == "" {
		h.Key = h.id
	}
	if want, ok := wantIn(tkey); ok {
		h.Want = value.Int(want, -1)
	} else if _, key, ok := strings.Cut(magic, ";"); ok {
		want, _ = wantIn(key)
		h.Want = value.Int(want, -1)
	}
}

// wantIn is the expected return code in a transition key, ACTION:TRANSITION:RC:UUID.
func wantIn(key string) (string, bool) {
	_, rest, _ := strings.Cut(key, ":")
	_, rest, _ = strings.Cut(rest, ":")
	want, _, ok := strings.Cut(rest, ":")
	return want, ok
}

// sortHistory puts operations in the order in which they happened.
func sortHistory(ops []*History) {
	slices.Reverse(ops)
	stable.Sort(ops, cmpHistory)
}

func cmpHistory(a, b *History) int {
	switch {
	case a.id == b.id:
		return 0
	case a.Call == -1 && b.Call == -1:
		return 0
	case a.Call >= 0 && b.Call >= 0 && a.Call != b.Call:
		return value.Sign(a.Call - b.Call)
	case a.Call >= 0 && a.Call == b.Call:
		if a.Changed != b.Changed {
			return value.Sign(a.Changed - b.Changed)
		}
		return 0
	}
	// One of them is pending: its transition says which is newer.
	ta, okA := transitionOf(a.Elem)
	tb, okB := transitionOf(b.Elem)
	switch {
	case !okA || !okB:
		return 0
	case ta.uuid != tb.uuid || ta.num == tb.num:
		if b.Call == -1 {
			return -1
		}
		return 1
	case ta.num >= 0 && ta.num < tb.num || tb.num == -1: // -1: a shutdown, always last
		return -1
	}
	return 1
}

type transitionRef struct {
	num  int
	uuid string
}

func transitionOf(e *cib.Elem) (transitionRef, bool) {
	_, key, ok := strings.Cut(e.Get("transition-magic"), ";")
	if !ok {
		key = e.Get("transition-key")
	}
	f := strings.SplitN(key, ":", 4)
	if len(f) != 4 {
		return transitionRef{}, false
	}
	return transitionRef{value.Int(f[1], -1), f[3]}, true
}

// activeSpan finds the last start and the last stop in a history.
func activeSpan(ops []*History) (start, stop int) {
	start, stop = -1, -1
	monitor, roleChange := -1, -1
	for i, h := range ops {
		switch {
		case h.Task == "stop" && h.Elem.Get("op-status") == "0": // as reported, whatever was made of it
			stop = i
		case h.Task == "start" || h.Task == "migrate_from":
			start = i
		case monitor <= stop && h.Task == "monitor":
			if rc := h.Elem.Get("rc-code"); rc == "0" || rc == "8" {
				monitor = i
			}
		case h.Task == "promote" || h.Task == "demote":
			roleChange = i
		}
	}
	if start == -1 {
		if roleChange != -1 {
			start = roleChange
		} else if monitor != -1 {
			start = monitor
		}
	}
	return start, stop
}

// recurringOf lists the recurring operations that were begun since the last start.
func recurringOf(ops []*History, start, stop int) []model.OpName {
	var out []model.OpName
	for i, h := range ops {
		if start < stop && i <= stop || i < start || h.Interval == 0 || h.Elem.Get("op-status") == "-1" {
			continue
		}
		out = append(out, model.OpName{Task: h.Task, Interval: h.Interval})
	}
	return out
}

// probe tells whether the record is of a one-time monitor.
func (h *History) probe() bool { return h.Task == "monitor" && h.Interval == 0 }

// Unfit tells whether the record is of a probe that found that the resource cannot run on the node.
func (h *History) Unfit() bool {
	return h.probe() && (agent.Code(h.RC).Unfit() || h.Status == execNoAgent)
}
