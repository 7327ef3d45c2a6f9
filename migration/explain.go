package migration

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/sched"
	"mainstay/sched/report"
)

// Cause classifies a difference.
type Cause string

// The causes. The first two are confirmed by scheduling again without them.
const (
	CauseConcurrentFencing Cause = "concurrent-fencing" // Pacemaker 2 has another default
	CauseUnconnectedRemote Cause = "unconnected-remote" // Mainstay waits for the connection
	CauseRestartType       Cause = "restart-type"       // Pacemaker 2 obeys this deprecated meta-attribute
	CauseTie               Cause = "tie"                // the nodes have equal scores
	CauseScores            Cause = "scores"             // the schedulers score the nodes differently
	CauseConsequence       Cause = "consequence"        // a related resource or a node is treated differently
	CauseOrder             Cause = "order"              // the same actions in another order
	CauseNotifications     Cause = "notifications"      // the same actions, but other notifications
	CauseHousekeeping      Cause = "housekeeping"       // only probes, monitors or cleanups
	CauseDecision          Cause = "decision"           // none of these; Mainstay's reasons are given
)

// hypothesis is a known difference between the schedulers.
type hypothesis struct {
	cause Cause
	text  string
	// remaining are the differences that are left when Mainstay behaves like Pacemaker in this respect.
	remaining map[string]*contrast
}

// explainer finds the causes of the differences on one input.
type explainer struct {
	replay       *Replay
	result       *sched.Result // with scores and reasons
	all          map[string]*contrast
	hypotheses   []hypothesis
	theirs, ours scores
	islands      map[string]int
	config       *resolve.Config
}

func (r *Replay) newExplainer(theirs transition, theirScores string, all map[string]*contrast) *explainer {
	live := sched.Unreached(r.root)
	e := &explainer{replay: r, all: all, result: r.schedule(live, sched.Options{Scores: true, Reasons: true}),
		theirs: parseScores(theirScores), islands: sched.Islands(r.root.Child("configuration")), config: resolve.New(r.root, r.At)}
	var lines []string
	for _, s := range e.result.Scores {
		lines = append(lines, s.String())
	}
	e.ours = parseScores(strings.Join(lines, "\n"))
	try := func(root *cib.Elem, cause Cause, text string) {
		if root != live {
			e.hypotheses = append(e.hypotheses, hypothesis{cause, text, contrasts(theirs, newTransition(r.schedule(root, sched.Options{}).Graph))})
		}
	}
	try(withSerialFencing(live), CauseConcurrentFencing,
		"Mainstay, like Pacemaker 3, fences several nodes at the same time by default. Set concurrent-fencing=false to fence one at a time.")
	try(r.root, CauseUnconnectedRemote,
		"Mainstay leaves out a remote or guest node that was fenced or has never responded, until it is connected. Pacemaker counts on it at each connection attempt.")
	return e
}

// withSerialFencing adds Pacemaker 2's default of concurrent-fencing, below all explicit settings.
func withSerialFencing(root *cib.Elem) *cib.Elem {
	pair := cib.New("nvpair").With("id", "replay-serial-fencing-value").With("name", "concurrent-fencing").With("value", "false")
	set := cib.New("cluster_property_set").With("id", "replay-serial-fencing").With("score", "-INFINITY").Append(pair)
	configuration := root.Child("configuration")
	options := configuration.Child("crm_config")
	if options == nil {
		options = cib.New("crm_config")
	}
	return root.Put(configuration.Put(options.Append(set)))
}

func (e *explainer) explain(c *contrast) (Cause, []string) {
	for _, h := range e.hypotheses {
		if h.remaining[c.subject] == nil {
			return h.cause, []string{h.text}
		}
	}
	related := e.relatedDifferences(c)
	if !c.changesService() {
		return e.explainSameActions(c, related)
	}
	restarts := len(c.ours) == 0 && slices.ContainsFunc(c.theirs, func(s step) bool { return s.task == "stop" })
	if restarts && restartsWithOptionalOrder(e.config.Resource(withoutInstance(c.subject))) {
		return CauseRestartType, []string{restartTypeIgnored + ". To keep the restart, " + restartTypeRemedy + "."}
	}
	if lines := e.scoreDifferences(c); len(lines) > 0 {
		return CauseScores, append(lines, e.colocations(c.subject)...)
	}
	if text := e.tie(c); text != "" {
		return CauseTie, []string{text}
	}
	reasons := e.reasons(c)
	if len(related) > 0 {
		return CauseConsequence, append(reasons, "This may follow from the difference for "+abridge(related)+".")
	}
	return CauseDecision, reasons
}

// explainSameActions explains a subject that both sides start, stop and promote alike.
func (e *explainer) explainSameActions(c *contrast, related []string) (Cause, []string) {
	switch {
	case len(related) > 0:
		return CauseConsequence, []string{"The resource ends up in the same state. This may follow from the difference for " + abridge(related) + "."}
	case len(c.theirWait) > 0:
		return CauseOrder, []string{"Both execute the same actions, but Mainstay does not wait where Pacemaker does. If the order matters, add an order constraint."}
	case len(c.ourWait) > 0:
		return CauseOrder, []string{"Both execute the same actions, but Mainstay waits where Pacemaker does not. The action may start later."}
	case c.notifies():
		return CauseNotifications, []string{"Nothing is started, stopped or promoted differently, but the agent gets other notifications."}
	}
	return CauseHousekeeping, []string{"Nothing is started, stopped or promoted differently; only probes, monitors or cleanups differ."}
}

// relatedDifferences lists the nodes that are fenced differently, and the resources that are
// connected to the subject by constraints or containment and are started or stopped differently.
func (e *explainer) relatedDifferences(c *contrast) []string {
	var out []string
	island := e.islands[withoutInstance(c.subject)] // without islands, all resources are connected
	for _, name := range slices.Sorted(maps.Keys(e.all)) {
		if name != c.subject && e.all[name].changesService() && (strings.HasPrefix(name, "node ") || e.islands[withoutInstance(name)] == island) {
			out = append(out, name)
		}
	}
	return out
}

// reasons gives Mainstay's side of a decision: why it acts, or why it does not.
func (e *explainer) reasons(c *contrast) []string {
	var out []string
	for _, s := range c.ours {
		if reason := report.PlainReason(e.replay.ours.actions[s][0].Reason); s.changesService() && reason != "" {
			out = append(out, fmt.Sprintf("Mainstay's reason for %s: %s.", s, reason))
		}
	}
	for _, l := range e.result.Summary {
		if l.Blocked && withoutInstance(l.Resource) == withoutInstance(c.subject) {
			out = append(out, fmt.Sprintf("Mainstay cannot %s it yet, due to %s.", strings.ToLower(l.Verb), report.PlainReason(l.Reason)))
		}
	}
	for _, w := range e.result.Warnings {
		if w.ID == withoutInstance(c.subject) {
			out = append(out, "Mainstay warns: "+w.Text+".")
		}
	}
	if facts := e.contributions(c.subject, ""); facts != "" {
		out = append(out, "Mainstay considers: "+facts+".")
	}
	if len(c.theirs) > 0 && len(c.ours) == 0 {
		out = append(out, e.currentState(c.subject))
	}
	if len(out) == 0 {
		out = append(out, "The scores are the same, and Mainstay recorded no further reason.")
	}
	return slices.Compact(out)
}

// currentState says how Mainstay reads the state of something on which only Pacemaker acts.
func (e *explainer) currentState(subject string) string {
	if strings.HasPrefix(subject, "node ") {
		return "Mainstay sees no reason for this action on the node."
	}
	var lines []string
	for _, l := range e.result.Summary {
		if withoutInstance(l.Resource) == withoutInstance(subject) && l.Detail != "" {
			if l.Blocked {
				return "Only Pacemaker goes ahead."
			}
			lines = append(lines, strings.ToLower(l.Verb)+" ("+l.Detail+")")
		}
	}
	if len(lines) == 0 {
		return "Mainstay has nothing to do for it."
	}
	return "Mainstay's decision: " + abridge(lines) + "."
}

// contributions lists what counted for a resource on a node, or on all nodes for "".
func (e *explainer) contributions(subject, node string) string {
	var out []string
	family := e.family(subject)
	for _, r := range e.result.Reasons {
		if !slices.Contains(family, withoutInstance(r.Resource)) || r.Node != node {
			continue
		}
		text := r.Sentence()
		if r.Amount != 0 {
			text += " (" + cib.FormatScore(r.Amount) + ")"
		}
		if !slices.Contains(out, text) {
			out = append(out, text)
		}
	}
	return abridge(out)
}

// family lists a resource and the collections around it.
func (e *explainer) family(subject string) []string {
	out := []string{withoutInstance(subject)}
	for r := e.config.Resource(out[0]); r != nil && r.Parent != nil; r = r.Parent {
		out = append(out, r.Parent.ID)
	}
	return out
}

// colocations names the constraints through which other resources change a resource's scores.
// That is the part of scoring in which Pacemaker's releases differ.
func (e *explainer) colocations(subject string) []string {
	var ids []string
	family := e.family(subject)
	for c := range e.replay.root.Path("configuration", "constraints").Named("rsc_colocation") {
		involved := slices.Contains(family, c.Get("rsc")) || slices.Contains(family, c.Get("with-rsc"))
		c.Walk(func(ref *cib.Elem) bool {
			involved = involved || ref.Name() == "resource_ref" && slices.Contains(family, ref.ID())
			return true
		})
		if involved {
			ids = append(ids, c.ID())
		}
	}
	if len(ids) == 0 {
		return nil
	}
	return []string{"Other resources affect these scores through " + abridge(ids) + "."}
}
