package procedure

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/ops"
	"mainstay/status"
)

const (
	// uncheckedPatience is how long errors delay a preparation that the plan could not assess.
	uncheckedPatience = time.Minute
	// restoreLimit is how long an ended procedure keeps trying to undo its preparations.
	restoreLimit = 10 * time.Minute
)

// Preparation is work that an application needs before a node is put in standby, such as moving
// its clients elsewhere. Its state is in the application, so any worker can continue or undo it.
type Preparation struct {
	Name  string            `json:"name"`
	Title string            `json:"title"` // completes "first …"
	Args  map[string]string `json:"args,omitempty"`
	// Workers can perform its tasks, in the order of preference. Without any, it has no tasks.
	Workers []string `json:"workers,omitempty"`
	// Vacates lists resources that are banned from the node once the work is done.
	Vacates []string `json:"vacates,omitempty"`
	// Patience is how long the step waits before it continues with a note. With 0, it must succeed.
	Patience time.Duration `json:"patience_ns,omitempty"`
	// Assessed adds an Assess task to the plan. Its Args must be the same for all nodes.
	Assessed bool `json:"assessed,omitempty"`
	// Reversible adds a Restore task to the end of the step, however it ends.
	Reversible bool `json:"reversible,omitempty"`
}

// Preparer returns the preparations of a node, in order. It must be a pure function.
type Preparer func(root *cib.Elem, cluster *status.Cluster, now time.Time, node string) []Preparation

// Work is the subject of an Assess, Prepare or Restore task.
type Work struct {
	Name  string
	Args  map[string]string `json:",omitempty"`
	Nodes []string          // to be drained; only Assess has several
	Since time.Time         // when the task was first due
	// Accepted has the keys of the warnings about the node that the operator has accepted.
	Accepted []string `json:",omitempty"`
	// InService is false if the node is offline or remains in standby after a Restore.
	InService bool `json:",omitempty"`
}

// Outcome is the result of such a task. The work is done unless Waiting or Failure is set.
type Outcome struct {
	Waiting  string    `json:",omitempty"` // the task must be repeated
	Failure  string    `json:",omitempty"` // repeating it would not help
	Left     int       `json:",omitempty"` // items that a waiting Prepare has yet to move, if it counts them
	Notes    []string  `json:",omitempty"` // for the report
	Warnings []Warning `json:",omitempty"` // of an Assess
}

// Warning says what a preparation could not protect.
type Warning struct {
	Node, Problem, Remedy string
	Keys                  []string `json:",omitempty"` // return in Work.Accepted
}

// preparing is the part of the cursor that follows a node's preparations. They belong to the phase
// "checking", in which a DC of an older release does no harm.
type preparing struct {
	Pending []Preparation `json:"pending,omitempty"`   // the first is in progress
	Worked  bool          `json:"worked,omitempty"`    // it waits only for its resources to leave
	Vacated []string      `json:"vacated,omitempty"`   // resources that are banned from the node
	Moving  time.Duration `json:"moving_ns,omitempty"` // the longest wait for a service among them
	Left    int           `json:"left,omitempty"`      // the lowest Outcome.Left of the first
	Gained  time.Time     `json:"gained,omitzero"`     // when that last fell; limits count from then
}

func (v survey) listPreparations(list Preparer, node string) []Preparation {
	if list == nil {
		return nil
	}
	return list(v.root, v.Cluster, v.now, node)
}

// chooseWorker prefers a worker that is in service.
func (v survey) chooseWorker(p Preparation) string {
	up := slices.DeleteFunc(slices.Clone(p.Workers), func(n string) bool { return !v.isUp(n) })
	if i := slices.IndexFunc(up, func(n string) bool { return !v.node(n).Standby }); i >= 0 {
		return up[i]
	}
	return slices.Concat(up, p.Workers)[0]
}

// ListAssessments returns the tasks whose results Plan needs in Proposal.Assessments.
func ListAssessments(q Proposal) []Task {
	if q.Kind != ops.ProcedurePatch && !q.Fence {
		return nil
	}
	return newSurvey(q.State.CIB, q.Now).listAssessments(q)
}

func (v survey) listAssessments(q Proposal) []Task {
	var tasks []Task
	for _, n := range v.Nodes {
		if n.Kind == status.Guest || !v.isUp(n.Name) || len(q.Nodes) > 0 && !slices.Contains(q.Nodes, n.Name) {
			continue
		}
		for _, p := range v.listPreparations(q.Preparer, n.Name) {
			if !p.Assessed {
				continue
			}
			t := Task{Kind: Assess, Node: v.chooseWorker(p), ID: p.Name, Work: &Work{Name: p.Name, Args: p.Args, Since: v.now}}
			if i := slices.IndexFunc(tasks, func(other Task) bool { return other.Key() == t.Key() }); i >= 0 {
				t = tasks[i]
			} else {
				tasks = append(tasks, t)
			}
			t.Work.Nodes = append(t.Work.Nodes, n.Name)
		}
	}
	return tasks
}

// checkPreparations turns the assessments into obstacles. A procedure that begins has accepted them.
func (p *planner) checkPreparations() {
	p.record.Accepted = map[string][]string{}
	for _, t := range p.listAssessments(p.Proposal) {
		r := p.Assessments[t.Key()]
		for _, w := range r.Warnings {
			p.object(w.Problem, w.Remedy)
			p.record.Accepted[w.Node] = append(p.record.Accepted[w.Node], w.Keys...)
		}
		if why := cmp.Or(r.Error, r.Failure); why != "" {
			p.object(fmt.Sprintf("cannot check the %s of %s: %s", t.ID, strings.Join(t.Work.Nodes, ", "), why),
				"correct this; with --force, they are not moved if the error persists")
			for _, n := range t.Work.Nodes {
				p.record.Accepted[n] = append(p.record.Accepted[n], uncheckedKey(t.ID))
			}
		}
	}
}

func uncheckedKey(preparation string) string { return "unchecked " + preparation }

func (m *machine) isPreparing() bool { return len(m.Cursor.Pending) > 0 }

// beginPreparations stores what has to be undone before any of it is done.
func (m *machine) beginPreparations(list []Preparation) {
	c := &m.Cursor
	c.preparing = preparing{Pending: list}
	for _, p := range list {
		if p.Reversible && !slices.ContainsFunc(c.Undo, func(other Preparation) bool { return other.Name == p.Name }) {
			c.Undo = append(c.Undo, p)
		}
	}
	c.Failures, c.Disturbance = m.listFailures(), false
	m.enter(checking)
}

func (m *machine) newWork(kind TaskKind, p Preparation, since time.Time) Task {
	node := m.step().Node
	return Task{Kind: kind, Node: m.chooseWorker(p), ID: p.Name, Work: &Work{Name: p.Name, Args: p.Args, Nodes: []string{node},
		Since: since, Accepted: m.Accepted[node], InService: m.isUp(node) && !m.node(node).Standby}}
}

// prepare advances the first pending preparation, and drains the node after the last.
func (m *machine) prepare() {
	c, s := &m.Cursor, m.step()
	p := c.Pending[0]
	if lost := m.findAbsent(); lost != "" {
		m.wait(lost + " is offline")
		return
	}
	if !c.Worked {
		if len(p.Workers) == 0 || m.awaitWork(p) {
			c.Worked, c.Vacated = true, append(c.Vacated, p.Vacates...)
			bans := m.banVacated()
			m.enter(checking, append(bans, m.steer(bans, p.Vacates)...)...)
		}
		return
	}
	if i := slices.IndexFunc(p.Vacates, func(id string) bool { return slices.Contains(m.Active(id, ""), s.Node) }); i >= 0 {
		m.wait(p.Vacates[i] + " is active on " + s.Node)
		return
	}
	if !m.Idle {
		m.wait("the cluster is busy")
		return
	}
	if slices.ContainsFunc(p.Vacates, func(id string) bool { return slices.Contains(s.Services, id) }) {
		c.Moving = max(c.Moving, m.elapsed())
	}
	if len(c.Pending) == 1 {
		m.beginDrain()
		return
	}
	c.Pending, c.Worked, c.Left = c.Pending[1:], false, 0
	m.enter(checking, m.banVacated()...)
}

// awaitWork reports whether a preparation's work is done, or has been given up with a note.
func (m *machine) awaitWork(p Preparation) bool {
	t := m.newWork(Prepare, p, m.Cursor.Since)
	if _, asked := m.Results[t.Key()]; !asked && !m.Idle { // its resources could not leave at once
		m.wait("the cluster is busy")
		return false
	}
	results, ok := m.ask(t)
	if !ok {
		return false
	}
	r, patience := results[0], p.Patience
	if r.Error != "" && slices.Contains(t.Work.Accepted, uncheckedKey(p.Name)) {
		patience = uncheckedPatience
	}
	switch c, why := &m.Cursor, cmp.Or(r.Error, r.Failure, r.Waiting); {
	case why == "":
		m.note(r.Notes...)
		return true
	case why == r.Waiting && r.Left > 0 && (c.Left == 0 || r.Left < c.Left):
		c.Left, c.Gained = r.Left, m.Now
		m.store(m.banVacated()...)
	case patience > 0 && (r.Failure != "" || m.isOverdue(patience)):
		m.note("could not " + p.Title + ": " + why)
		return true
	case r.Failure != "":
		m.fail(why)
	default:
		m.wait(why)
	}
	return false
}

func (m *machine) note(notes ...string) {
	s := m.step()
	for _, text := range notes {
		if !strings.Contains(s.Detail, text) { // preparations are repeated after the loss of a node
			s.Detail = strings.TrimPrefix(s.Detail+"; "+text, "; ")
		}
	}
}

func (m *machine) banVacated() []cib.Edit {
	var bans []cib.Edit
	for _, id := range m.Cursor.Vacated {
		if findTop(m.root, id) != "" { // it may have been deleted
			bans = append(bans, exclude(id, m.step().Node, m.banExpiry()))
		}
	}
	return bans
}

// restore undoes the first preparation that is still in effect. It returns the reason if it has to
// wait, and false until the task has a result.
func (m *machine) restore(since time.Time) (why string, ok bool) {
	c := &m.Cursor
	p := c.Undo[0]
	results, ok := m.ask(m.newWork(Restore, p, since))
	if !ok {
		return "", false
	}
	r := results[0]
	why = cmp.Or(r.Error, r.Failure, r.Waiting)
	if r.Error != "" && slices.Contains(m.Accepted[m.step().Node], uncheckedKey(p.Name)) && m.Now.Sub(since) > uncheckedPatience {
		why, r.Notes = "", []string{m.describeUnrestored(p, why)}
	}
	if why != "" {
		return m.describeUnrestored(p, why), true
	}
	if c.Undo = c.Undo[1:]; m.Record.State == ops.ProgressRunning {
		m.note(r.Notes...)
	} else {
		m.Summary = strings.Join(append([]string{m.Summary}, r.Notes...), "; ")
	}
	return "", true
}

func (m *machine) describeUnrestored(p Preparation, why string) string {
	return fmt.Sprintf("the preparation of the %s of %s has not been undone: %s", p.Name, m.step().Node, why)
}

// finishNode undoes the preparations of a node that is healthy again, and completes its step.
func (m *machine) finishNode() {
	if len(m.Cursor.Undo) == 0 {
		m.pass()
		return
	}
	if !m.Cursor.Restoring {
		m.Cursor.Restoring = true
		m.enter(verifying)
		return
	}
	switch why, ok := m.restore(m.Cursor.Since); {
	case !ok:
	case why == "":
		m.store()
	case m.isOverdue(m.Timeout): // the node is healthy, so it stays in service
		m.fail(why)
	default:
		m.wait(why)
	}
}

// restoreEnded undoes the preparations of a procedure that has failed or was canceled.
func (m *machine) restoreEnded() {
	if !m.Idle && len(m.Results) == 0 && m.Now.Sub(*m.Ended) < restoreLimit/2 { // the node's resources are starting
		return
	}
	why, ok := m.restore(*m.Ended)
	switch {
	case !ok:
		return
	case why == "":
	case min(m.Now.Sub(*m.Ended), m.Now.Sub(m.Leading)) > restoreLimit:
		m.Cursor.Undo = m.Cursor.Undo[1:]
		m.Summary += "; " + why
	default:
		m.out.Activity = why
		return
	}
	m.Cursor.Since = m.Now
	m.store()
}

// IsRestoring reports whether an ended procedure has preparations left to undo.
func (r *Record) IsRestoring() bool {
	return r.State != ops.ProgressRunning && r.Ended != nil && len(r.Cursor.Undo) > 0
}
