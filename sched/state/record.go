package state

import (
	"strings"

	"mainstay/cib"
	"mainstay/internal/pure/evidence"
	"mainstay/sched/model"
	"mainstay/sched/setting"
)

// Record is what one node remembers of one resource: an lrm_resource, unpacked. Its content
// does not change; phases judge copies of its operations.
type Record struct {
	*Name
	*content
	Locked  bool // it has a shutdown lock
	Unfit   bool // among its operations is a probe that found the node unfit
	empty   bool // it has no operations
	recurs  bool // some are under way since the last start
	cleaned bool // it has only a last known state
	Calm    Calm

	Noted Note // by whoever remembers plans
}

// content is the rest of a record. Most say that a resource is not on a node, and a plan goes
// through hundreds of thousands: it is faster the less memory they take.
type content struct {
	Elem        *cib.Elem
	Ops         []History      // in the order in which they happened
	start, stop int            // the last of each among them, as activeSpan finds it
	recurring   []model.OpName // under way since the last start

	agreesWith, agreesIn *cib.Elem // the resource with whose parameters, and the op_defaults by which, it was run
}

// Note is what is remembered of the plan in which a record was judged last.
type Note struct {
	Plan any   // which one
	Turn int32 // of the resource that it was about
}

// Records is where the phases get records from, and to whom they tell how they get on.
type Records interface {
	// Of lists the records in a node_state that count.
	Of(state *cib.Elem) []*Record
	// Judged says which resource, if any, a record turned out to be about.
	Judged(rec *Record, r *model.Resource)
}

// Archive keeps what was read of the nodes' records, from one call to the next.
type Archive struct {
	calls int
	nodes map[string]*nodeRecords
	names map[string]*Name // by ID
}

// nodeRecords are the records of one node, in the order of the document.
type nodeRecords struct {
	elem *cib.Elem // the lrm_resources that they were read from
	list []*Record
	used int // the call in which somebody asked last
}

// Begin prepares for a call. Nodes of which nobody asked for long are forgotten.
func (a *Archive) Begin() {
	a.calls++
	if a.nodes == nil {
		a.nodes, a.names = map[string]*nodeRecords{}, map[string]*Name{}
	}
	if a.calls%setting.ForgetAfter != 0 {
		return
	}
	clear(a.names)
	for id, n := range a.nodes { //order: each is looked at for itself
		if n.used < a.calls-setting.ForgetAfter {
			delete(a.nodes, id)
		}
	}
}

// Of implements Records. Those whose element is the same as in the call before
// are not read again.
func (a *Archive) Of(state *cib.Elem) []*Record {
	e := state.Path("lrm", "lrm_resources")
	if e == nil {
		return nil
	}
	old := a.nodes[state.ID()]
	if old == nil || old.elem != e {
		n := &nodeRecords{elem: e}
		if old == nil {
			n.list = a.readRecords(e, nil)
		} else {
			n.list = a.readRecords(e, old.list)
		}
		a.nodes[state.ID()], old = n, n
	}
	old.used = a.calls
	return old.list
}

// Judged implements Records.
func (a *Archive) Judged(*Record, *model.Resource) {}

// readRecords unpacks an lrm_resources, by the help of what was unpacked before:
// most of it is in the same order as then.
func (a *Archive) readRecords(e *cib.Elem, old []*Record) []*Record {
	list := make([]*Record, 0, len(e.Kids()))
	at := 0 // in old
	for _, k := range e.Kids() {
		if k.Name() != "lrm_resource" {
			continue
		}
		found := -1
		for i := at; i < len(old) && i < at+4; i++ {
			if old[i].Elem == k {
				found = i
				break
			}
		}
		switch {
		case found >= 0:
			list = append(list, old[found])
			at = found + 1
		default:
			rec := readRecord(k)
			rec.Name = a.nameOf(k)
			list = append(list, rec)
			if at < len(old) && old[at].ID == k.ID() {
				at++ // in its place
			}
		}
	}
	return list
}

func readRecord(e *cib.Elem) *Record {
	rec := &Record{content: &content{Elem: e}}
	_, rec.Locked = e.Lookup("shutdown-lock")
	rec.cleaned = evidence.StateOf(e) != evidence.Verified
	read := make([]History, 0, len(e.Kids()))
	for op := range e.Named("lrm_rsc_op") {
		read = append(read, History{})
		read[len(read)-1].read(op)
		rec.Unfit = rec.Unfit || read[len(read)-1].Unfit()
	}
	var room [4]*History // for most: their list needs no memory of its own
	ops := room[:0]
	for i := range read {
		ops = append(ops, &read[i])
	}
	rec.Ops = read
	if len(ops) > 1 {
		sortHistory(ops)
		rec.Ops = make([]History, len(ops))
		for i, h := range ops {
			rec.Ops[i] = *h
		}
	}
	rec.start, rec.stop = activeSpan(ops)
	rec.recurring = recurringOf(ops, rec.start, rec.stop)
	rec.Calm, rec.empty, rec.recurs = calmOf(rec.Ops), len(ops) == 0, len(rec.recurring) > 0
	rec.Calm.Is = rec.Calm.Is && !rec.cleaned
	return rec
}

// Calm is what a record comes to in which nothing failed, is under way or moved:
// what it says of the resource then depends on nothing else.
type Calm struct {
	Is     bool
	clears bool // what was planned because of a failure is void
	// role is the resource's by this record, promotable the same if it is in a
	// promotable clone; RoleUnknown if the record does not tell.
	role, promotable model.Role
}

// calmOf judges a record without knowing the resource; calm.is is false if it
// takes more.
func calmOf(ops []History) Calm {
	c := Calm{Is: true, role: model.RoleUnknown, promotable: model.RoleUnknown}
	for i := range ops {
		h := &ops[i]
		probe := h.Task == "monitor" && h.Interval == 0
		switch {
		case h.Task == "" || h.Task == "notify" || h.Task == "meta-data":
			continue
		case h.Status != execDone || h.Want < 0 || strings.HasSuffix(h.id, "_last_failure_0"):
			return Calm{}
		case h.RC == 0 && probe && h.Want == 7: // found active, which is no failure
		case h.RC != h.Want:
			return Calm{}
		}
		switch {
		case h.RC == 7 && (h.Task == "monitor" || h.Task == "stop"):
			c.role, c.promotable, c.clears = model.RoleStopped, model.RoleStopped, true
		case h.RC == 8 && h.Task == "monitor":
			c.role, c.promotable = model.RolePromoted, model.RolePromoted
		case h.RC != 0:
			return Calm{}
		}
		if h.RC != 0 {
			continue
		}
		switch h.Task {
		case "monitor":
			if c.role < model.RoleStarted {
				c.role = model.RoleStarted
			}
			if c.promotable < model.RoleStarted {
				c.promotable = model.RoleUnpromoted
			}
		case "start":
			c.role, c.promotable, c.clears = model.RoleStarted, model.RoleStarted, true
		case "stop":
			c.role, c.promotable, c.clears = model.RoleStopped, model.RoleStopped, true
		case "promote":
			c.role, c.promotable, c.clears = model.RolePromoted, model.RolePromoted, true
		case "demote":
			c.role, c.promotable = model.RoleUnpromoted, model.RoleUnpromoted
		default:
			return Calm{}
		}
	}
	return c
}

// judgeCalm judges a calm record for a resource on a node; false if it takes more
// because of what else is known of the resource.
func judgeCalm(rec *Record, r *model.Resource, n *model.Node) bool {
	if !rec.Calm.Is || r.PendingTask != "" || r.FailTimeout > 0 && len(n.FailuresOf(r.Name)) > 0 {
		return false
	}
	r.Role = rec.Calm.role
	if r.Uber(false).Promotable {
		r.Role = rec.Calm.promotable
	}
	if rec.Calm.clears {
		r.NextRole = model.RoleUnknown
	}
	return true
}

// judged copies a record's operations, to be judged for a resource on a node.
// The list is used again by the next call; what it points to is not.
func (p *Judge) judged(rec *Record, r *model.Resource, n *model.Node) []*History {
	l := p.judging[:0]
	for i := range rec.Ops {
		if len(p.histories) == cap(p.histories) {
			p.histories = make([]History, 0, min(2*cap(p.histories)+16, 256))
		}
		p.histories = append(p.histories, rec.Ops[i])
		h := &p.histories[len(p.histories)-1]
		h.r, h.n = r, n
		l = append(l, h)
	}
	p.judging = l
	return l
}
