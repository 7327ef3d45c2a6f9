package report

import "strings"

// Sentence says what a reason is, for people: what kept a resource from a node, or brought
// it there, with the constraint or option behind it.
func (r Reason) Sentence() string {
	if r.Kind >= causes {
		return ""
	}
	text := strings.ReplaceAll(meanings[r.Kind].words, "%s", r.With)
	if r.Source == "" || strings.HasPrefix(r.Source, "#") || strings.Contains(text, r.Source) { // an implied one has no name that anybody knows
		return text
	}
	if r.Kind.option() {
		return text + " (" + r.Source + ")"
	}
	return text + " [" + r.Source + "]"
}

// PlainReason puts the reason of an action, which a summary gives in the words of Pacemaker,
// into ordinary ones that follow "due to". Other reasons stay as they are.
func PlainReason(text string) string {
	switch text {
	case "node availability": // Pacemaker says this of every stop, whatever caused it
		return ""
	case "being multiply active":
		return "being active on multiple nodes"
	case "resource definition change":
		return "changed parameters"
	case "quorum freeze":
		return "no quorum"
	}
	how, rest, _ := strings.Cut(text, " ")
	what, task, _ := strings.Cut(rest, " ")
	if _, order, ok := strings.Cut(what, "one-or-more:"); ok {
		return "order constraint " + order + ", which requires more resources to be running"
	}
	nouns := map[string]string{"start": "start", "running": "start", "stop": "stop", "stopped": "stop", "promote": "promotion", "promoted": "promotion",
		"demote": "demotion", "demoted": "demotion", "monitor": "probe"}
	ending, known := map[string]string{"required": "", "unrunnable": ", which cannot run", "unmigrateable": ", which is not a live migration"}[how]
	if !known || nouns[task] == "" {
		return text
	}
	return "the " + nouns[task] + " of " + what + ending
}
