package errand

import (
	"fmt"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/pure/disruption"
)

// Phase is the state of a rolling restart.
type Phase string

// The phases. Stopping and Starting repeat for each node.
const (
	Queued   Phase = "queued"   // waits until the cluster is idle
	Stopping Phase = "stopping" // the resources are banned from Node
	Starting Phase = "starting" // the bans are lifted
	Stalled  Phase = "stalled"  // the cluster is idle, but something stands against the next node
	Finished Phase = "finished"
	Halted   Phase = "halted"
)

// Rolling is the record of a rolling restart. It is stored as a set of meta-attributes of the
// first resource, which mean nothing to the scheduler. A DC of an older release takes the set
// and the bans for ordinary restarts and removes them, which ends the operation safely.
type Rolling struct {
	ID        string // distinguishes this operation from earlier and later ones
	Resources []string
	Phase     Phase
	Node      string   // being restarted
	Done      []string // nodes that have been restarted
	Left      []string // nodes that have not been touched
	Reason    string   // why it is Stalled or Halted

	limit    time.Duration // of a phase, in addition to the timeouts of its actions
	online   []string      // nodes whose loss halts the operation
	expected []strength    // of the resources and their dependents
	failures []string      // that predate the operation
	accepted []string      // keys of the obstacles that the operator has overridden
	barred   []string      // clones that Node may not promote until its replicas are current
}

// strength is the number of a top-level resource's primitives that run, and that are promoted.
type strength struct {
	resource          string
	running, promoted int
}

const (
	// rollID is the same for all rolling restarts, so that a CIB cannot hold two.
	rollID = disruption.RollID
	// rollBanID begins like the ban of an ordinary restart, so that a ban that has lost its
	// record is lifted like one.
	rollBanID = disruption.RollBanID
	// rollPrefix begins the names of the record's meta-attributes.
	rollPrefix = disruption.RollPrefix
)

// Ended reports whether the record remains only to report the result.
func (r *Rolling) Ended() bool { return r.Phase == Finished || r.Phase == Halted }

// Progress describes the current phase.
func (r *Rolling) Progress() string {
	position := fmt.Sprintf("%s (node %d of %d)", r.Node, len(r.Done)+1, len(r.Done)+1+len(r.Left))
	switch r.Phase {
	case Stopping, Starting:
		return string(r.Phase) + " on " + position
	case Stalled:
		return "waiting because " + r.Reason
	case Finished:
		return "restarted on " + strings.Join(r.Done, ", ")
	case Halted:
		if len(r.Left) == 0 {
			return "halted because " + r.Reason
		}
		return "halted because " + r.Reason + "; not restarted on " + strings.Join(r.Left, ", ")
	}
	return "waiting for the cluster to become idle"
}

// FindRoll returns the rolling restart that is in progress or has ended recently.
func FindRoll(root *cib.Elem) (Errand, bool) {
	for _, e := range all(root) {
		if e.Kind == Roll {
			return e, true
		}
	}
	return Errand{}, false
}

// RemoveEdits removes everything that the errand has put into the configuration.
func (e Errand) RemoveEdits() []cib.Edit { return e.end() }

// writeEdit stores the record, which must not exist.
func (r *Rolling) writeEdit(root *cib.Elem, until time.Time) cib.Edit {
	var expected []string
	for _, s := range r.expected {
		expected = append(expected, fmt.Sprintf("%s/%d/%d", s.resource, s.running, s.promoted))
	}
	set := element("meta_attributes", "id", rollID).Append(element("rule", "id", rollID+"-rule", "score", "0", "boolean-op", "and").Append(
		element("date_expression", "id", rollID+"-end", "operation", "lt", "end", moment(until))))
	add := func(name string, words ...string) {
		if value := strings.Join(words, " "); value != "" {
			set = set.Append(element("nvpair", "id", rollID+"-"+name, "name", rollPrefix+name, "value", value))
		}
	}
	add("id", r.ID)
	add("resources", r.Resources...)
	add("phase", string(r.Phase))
	add("node", r.Node)
	add("done", r.Done...)
	add("left", r.Left...)
	add("reason", r.Reason)
	add("limit", r.limit.String())
	add("online", r.online...)
	add("expected", expected...)
	add("failures", r.failures...)
	add("barred", r.barred...)
	add("accepted", r.accepted...)
	holder := intent.Resource(root, r.Resources[0])
	return cib.Edit{Op: cib.OpModify, XPath: holder.Path(), Elem: holder.Elem.WithKids(nil).Append(set)}
}

// findRolls reads the record in a resource or in one of its members.
func findRolls(p *cib.Place) []Errand {
	var out []Errand
	for i, k := range p.Elem.Kids() {
		if k.ID() == rollID && k.Name() == "meta_attributes" {
			out = append(out, readRoll(p.Elem.ID(), p.Kid(i)))
		} else if intent.IsResource(k) {
			out = append(out, findRolls(p.Kid(i))...)
		}
	}
	return out
}

// readRoll reads the record that a resource holds.
func readRoll(holder string, set *cib.Place) Errand {
	values := map[string]string{}
	for pair := range set.Elem.Named("nvpair") {
		values[strings.TrimPrefix(pair.Get("name"), rollPrefix)] = pair.Get("value")
	}
	words := func(name string) []string { return strings.Fields(values[name]) }
	r := &Rolling{ID: values["id"], Resources: words("resources"), Phase: Phase(values["phase"]), Node: values["node"],
		Done: words("done"), Left: words("left"), Reason: values["reason"], online: words("online"), failures: words("failures")}
	r.accepted, r.barred = words("accepted"), words("barred")
	var err error
	r.limit, err = time.ParseDuration(values["limit"])
	for _, word := range words("expected") {
		var s strength
		if _, bad := fmt.Sscan(strings.ReplaceAll(word, "/", " "), &s.resource, &s.running, &s.promoted); bad != nil {
			err = bad
		}
		r.expected = append(r.expected, s)
	}
	if err != nil || len(r.Resources) == 0 || r.Resources[0] != holder {
		r.Resources, r.Phase, r.Reason = []string{holder}, Halted, "its record in the configuration was modified"
	}
	return Errand{Kind: Roll, Resource: holder, Until: end(set.Elem), Rolling: r, paths: []string{set.Path()}}
}

// banEdits stops resources on one node. Its IDs differ from those of an operator's bans, which
// must survive.
func banEdits(resources []string, node string, until time.Time) []cib.Edit {
	var edits []cib.Edit
	for _, rsc := range resources {
		edits = append(edits, banEdit(rollBanID+rsc, rsc, node, until))
	}
	return edits
}

func banEdit(id, rsc, node string, until time.Time) cib.Edit {
	rule := element("rule", "id", id+".rule", "score", "-INFINITY", "boolean-op", "and").Append(
		element("expression", "id", id+".node", "attribute", "#uname", "operation", "eq", "value", node,
			"type", "string"),
		element("date_expression", "id", id+".end", "operation", "lt", "end", moment(until)))
	ban := element("rsc_location", "id", id, "rsc", rsc).Append(rule)
	return cib.Edit{Op: cib.OpCreate, Scope: "constraints", Elem: ban}
}

// adoptBans makes the bans of a rolling restart part of it, so that they are lifted together.
func adoptBans(list []Errand) []Errand {
	var out []Errand
	roll := -1
	for _, e := range list { // resources precede constraints
		if e.Kind == Roll && (e.Rolling.Phase == Stopping || len(e.Rolling.barred) > 0) {
			roll = len(out)
		}
		if e.ofRoll && roll >= 0 {
			out[roll].paths = append(out[roll].paths, e.paths...)
		} else {
			out = append(out, e)
		}
	}
	return out
}
