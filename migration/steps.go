package migration

import (
	"cmp"
	"fmt"
	"math/big"
	"slices"
	"strconv"
	"time"

	"mainstay/graph"
)

// step is an action as an operator sees it. Two schedulers that number clone instances or
// synapses differently still have equal steps.
type step struct {
	subject string // a resource, or a node for fencing and shutdown
	task    string
	detail  string
	node    string
}

// Tasks of steps that are not named as the action's.
const (
	taskProbe = "probe"
	taskFence = "fence"
)

// stepOf returns false for actions that nobody executes.
func stepOf(a *graph.Action) (step, bool) {
	switch {
	case a.Kind == graph.Pseudo:
		return step{}, false
	case a.Task == "stonith":
		action := cmp.Or(a.Attr("CRM_meta_stonith_action"), a.Attr("CRM_meta_fencing_action"))
		return step{subject: "node " + a.Node, task: taskFence, detail: "(" + action + ")"}, true
	case a.Task == "do_shutdown":
		return step{subject: "node " + a.Node, task: "shut down"}, true
	case a.Rsc == nil:
		return step{subject: "node " + a.Node, task: a.Task}, true
	}
	s := step{subject: a.Rsc.ID, task: a.Task, node: a.Node}
	if a.Attr("CRM_meta_globally_unique") != "true" {
		s.subject = withoutInstance(s.subject)
	}
	ms, _ := strconv.Atoi(a.Attr("CRM_meta_interval")) // an action without one does not recur
	switch {
	case a.Task == "notify":
		s.detail = fmt.Sprintf("(%s-%s)", a.Attr("CRM_meta_notify_type"), a.Attr("CRM_meta_notify_operation"))
	case a.Task == "reload":
		s.task = "reload-agent" // its name before Pacemaker 2.1
	case ms > 0:
		s.detail = fmt.Sprintf("(every %v)", time.Duration(ms)*time.Millisecond)
	case a.Task == "monitor":
		s.task = taskProbe
	}
	return s, true
}

func (s step) String() string {
	text := s.task
	if s.detail != "" {
		text += " " + s.detail
	}
	if s.node != "" {
		text += " on " + s.node
	}
	return text
}

// changesService reports whether clients can notice the step.
func (s step) changesService() bool {
	return slices.Contains([]string{"start", "stop", "promote", "demote", "migrate_to", "migrate_from", "reload-agent", taskFence, "shut down"}, s.task)
}

func compareSteps(a, b step) int {
	rank := func(s step) int {
		return slices.Index([]string{"demote", "migrate_to", "migrate_from", "stop", "start", "promote"}, s.task)
	}
	return cmp.Or(cmp.Compare(a.subject, b.subject), cmp.Compare(rank(a), rank(b)), cmp.Compare(a.task, b.task),
		cmp.Compare(a.detail, b.detail), cmp.Compare(a.node, b.node))
}

// transition is a graph reduced to its steps.
type transition struct {
	graph   *graph.Graph
	actions map[step][]*graph.Action
}

func newTransition(g *graph.Graph) transition {
	t := transition{graph: g, actions: map[step][]*graph.Action{}}
	for _, a := range g.Actions {
		if s, ok := stepOf(a); ok {
			t.actions[s] = append(t.actions[s], a)
		}
	}
	return t
}

// without lists the steps that the other transition lacks.
func (t transition) without(other transition) []step {
	var out []step
	for s, actions := range t.actions {
		for range len(actions) - len(other.actions[s]) {
			out = append(out, s)
		}
	}
	slices.SortFunc(out, compareSteps)
	return out
}

// predecessors returns, for each of the steps, the set of those that it waits for directly or
// indirectly, as bits. Milestones differ between versions, so direct edges cannot be compared.
func (t transition) predecessors(steps []step) []*big.Int {
	byID, index, known := map[int]*graph.Action{}, map[int]int{}, map[int]*big.Int{}
	for _, a := range t.graph.Actions {
		byID[a.ID] = a
	}
	for i, s := range steps {
		for _, a := range t.actions[s] {
			index[a.ID] = i
		}
	}
	var visit func(id int) *big.Int
	visit = func(id int) *big.Int {
		if set := known[id]; set != nil {
			return set
		}
		set := new(big.Int)
		known[id] = set // ends the search in a graph with a cycle
		if a := byID[id]; a != nil {
			for _, in := range a.Inputs {
				set.Or(set, visit(in))
				if i, ok := index[in]; ok {
					set.SetBit(set, i, 1)
				}
			}
		}
		return set
	}
	out := make([]*big.Int, len(steps))
	for i, s := range steps {
		out[i] = new(big.Int)
		for _, a := range t.actions[s] {
			out[i].Or(out[i], visit(a.ID))
		}
	}
	return out
}

// unobeyed lists, by step, the steps that it waits for in t but not in other. Only steps that
// change a service and occur in both count.
func (t transition) unobeyed(other transition) map[step][]step {
	var common []step
	for s := range t.actions {
		if s.changesService() && len(other.actions[s]) > 0 {
			common = append(common, s)
		}
	}
	slices.SortFunc(common, compareSteps)
	mine, theirs := t.predecessors(common), other.predecessors(common)
	out := map[step][]step{}
	for i, s := range common {
		only := new(big.Int).AndNot(mine[i], theirs[i])
		for j := range only.BitLen() {
			if only.Bit(j) == 1 && j != i {
				out[s] = append(out[s], common[j])
			}
		}
	}
	return out
}
