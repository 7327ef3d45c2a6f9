package migration

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/sched"
)

// Replay is Mainstay's decision on one scheduler input of Pacemaker.
type Replay struct {
	At   time.Time // when Pacemaker scheduled the input
	root *cib.Elem
	ours transition
}

// NewReplay schedules an input at the time that it records, or else at now. Date rules are
// evaluated in now's time zone.
func NewReplay(text []byte, now time.Time) (*Replay, error) {
	root, err := cib.ParseDraft(string(text))
	if err != nil {
		return nil, fmt.Errorf("not a scheduler input: %w", err)
	}
	if root.Name() != "cib" || root.Child("configuration") == nil {
		return nil, errors.New("not a scheduler input: expected <cib> with a <configuration>")
	}
	if root, err = upgrade(root); err != nil {
		return nil, fmt.Errorf("upgrade the schema: %w", err)
	}
	if root.Child("status") == nil {
		root = root.Append(cib.New("status"))
	}
	r := &Replay{At: now, root: root}
	if seconds, err := strconv.ParseInt(root.Get("execution-date"), 10, 64); err == nil {
		r.At = time.Unix(seconds, 0).In(now.Location())
	}
	r.ours = newTransition(r.schedule(sched.Unreached(root), sched.Options{}).Graph)
	return r, nil
}

// schedule ignores changes of passwords alone, as crm_simulate does, because reports mask them.
func (r *Replay) schedule(root *cib.Elem, o sched.Options) *sched.Result {
	o.Sanitized = true
	return sched.Schedule(sched.Input{CIB: root, Now: r.At, Options: o})
}

// Actions is the number of actions that Mainstay would execute.
func (r *Replay) Actions() int {
	n := 0
	for _, actions := range r.ours.actions {
		n += len(actions)
	}
	return n
}

// Decision is what Pacemaker's crm_simulate made of an input.
type Decision struct {
	Graph  *graph.Graph
	Scores string // the output of --show-scores
}

// Difference is how the schedulers differ about one resource or node.
type Difference struct {
	Subject   string   `json:"subject"`
	Pacemaker []string `json:"pacemaker"` // what only Pacemaker does
	Mainstay  []string `json:"mainstay"`  // what only Mainstay does
	// Significant is false if only probes, monitors or cleanups differ.
	Significant bool     `json:"significant"`
	Cause       Cause    `json:"cause"`
	Explanation []string `json:"explanation"`
}

// contrast is the steps and orderings of one subject that only one side has.
type contrast struct {
	subject            string
	theirs, ours       []step
	theirWait, ourWait map[step][]step
}

func (c *contrast) significant() bool {
	return len(c.theirWait)+len(c.ourWait) > 0 || c.changesService() || c.notifies()
}

func (c *contrast) notifies() bool {
	return slices.ContainsFunc(slices.Concat(c.theirs, c.ours), func(s step) bool { return s.task == "notify" })
}

func (c *contrast) changesService() bool {
	return slices.ContainsFunc(c.theirs, step.changesService) || slices.ContainsFunc(c.ours, step.changesService)
}

// contrasts compares two transitions by subject.
func contrasts(theirs, ours transition) map[string]*contrast {
	all := map[string]*contrast{}
	of := func(s step) *contrast {
		if all[s.subject] == nil {
			all[s.subject] = &contrast{subject: s.subject, theirWait: map[step][]step{}, ourWait: map[step][]step{}}
		}
		return all[s.subject]
	}
	for _, s := range theirs.without(ours) {
		of(s).theirs = append(of(s).theirs, s)
	}
	for _, s := range ours.without(theirs) {
		of(s).ours = append(of(s).ours, s)
	}
	for s, first := range theirs.unobeyed(ours) {
		of(s).theirWait[s] = first
	}
	for s, first := range ours.unobeyed(theirs) {
		of(s).ourWait[s] = first
	}
	return all
}

// Compare lists and explains the differences between Pacemaker's decision and Mainstay's.
func (r *Replay) Compare(peer Decision) []Difference {
	theirs := newTransition(peer.Graph)
	all := contrasts(theirs, r.ours)
	if len(all) == 0 {
		return nil
	}
	e := r.newExplainer(theirs, peer.Scores, all)
	var out []Difference
	for _, subject := range slices.Sorted(maps.Keys(all)) {
		c := all[subject]
		d := Difference{Subject: subject, Significant: c.significant(),
			Pacemaker: describe(c.theirs, c.theirWait), Mainstay: describe(c.ours, c.ourWait)}
		d.Cause, d.Explanation = e.explain(c)
		out = append(out, d)
	}
	return out
}

func describe(steps []step, waits map[step][]step) []string {
	out := []string{}
	for _, s := range steps {
		out = append(out, s.String())
	}
	for _, s := range slices.SortedFunc(maps.Keys(waits), compareSteps) {
		var first []string
		for _, f := range waits[s] {
			first = append(first, f.subject+" "+f.String())
		}
		out = append(out, fmt.Sprintf("%s only after %s", s, abridge(first)))
	}
	return out
}

// abridge joins the first few items of a list.
func abridge(items []string) string {
	const shown = 4
	if len(items) > shown {
		return fmt.Sprintf("%s and %d more", strings.Join(items[:shown], ", "), len(items)-shown)
	}
	return strings.Join(items, ", ")
}

// withoutInstance removes the number of a clone instance from a resource ID.
func withoutInstance(id string) string {
	name, _, _ := strings.Cut(id, ":")
	return name
}
