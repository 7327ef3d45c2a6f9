package migration

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
)

// scoreKey names a score of a resource on a node.
type scoreKey struct {
	resource, node string
	promotion      bool
}

// scores are the final scores of a scheduler run. A clone has the best score of its instances.
type scores map[scoreKey]int

// parseScores reads lines such as "pcmk__primitive_assign: vip allocation score on n1: 100" and
// "db:0 promotion score on n1: 10". The last line about an instance counts.
func parseScores(text string) scores {
	instances := scores{}
	for line := range strings.Lines(text) {
		w := strings.Fields(line)
		n := len(w)
		if n < 6 || w[n-3] != "on" || w[n-4] != "score" {
			continue
		}
		if value, err := cib.ParseScore(w[n-1]); err == nil {
			instances[scoreKey{w[n-6], strings.TrimSuffix(w[n-2], ":"), w[n-5] == "promotion"}] = value
		}
	}
	out := scores{}
	for key, value := range instances { //order: the maximum is the same in any order
		key.resource = withoutInstance(key.resource)
		if best, ok := out[key]; !ok || value > best {
			out[key] = value
		}
	}
	return out
}

// disputedNodes lists where the steps of a contrast place, remove or promote the resource.
func disputedNodes(c *contrast) []scoreKey {
	var out []scoreKey
	for _, s := range slices.Concat(c.theirs, c.ours) {
		key := scoreKey{withoutInstance(c.subject), s.node, s.task == "promote" || s.task == "demote"}
		if s.changesService() && s.node != "" && !slices.Contains(out, key) {
			out = append(out, key)
		}
	}
	return out
}

// scoreDifferences describes the disputed nodes that the schedulers score differently.
func (e *explainer) scoreDifferences(c *contrast) []string {
	var out []string
	for _, key := range disputedNodes(c) {
		theirs, ok1 := e.theirs[key]
		ours, ok2 := e.ours[key]
		if !ok1 || !ok2 || theirs == ours {
			continue
		}
		what := "score"
		if key.promotion {
			what = "promotion score"
		}
		text := fmt.Sprintf("The %s on %s is %s in Pacemaker and %s in Mainstay", what, key.node, cib.FormatScore(theirs), cib.FormatScore(ours))
		if parts := e.contributions(c.subject, key.node); parts != "" {
			text += ", which counts: " + parts
		}
		out = append(out, text+".")
	}
	return out
}

// tie recognizes that the schedulers start or promote a resource on nodes with equal scores.
func (e *explainer) tie(c *contrast) string {
	for _, theirs := range c.theirs {
		for _, ours := range c.ours {
			if theirs.task != ours.task || ours.task != "start" && ours.task != "promote" {
				continue
			}
			score := func(s step) (int, bool) {
				n, ok := e.ours[scoreKey{withoutInstance(c.subject), s.node, s.task == "promote"}]
				return n, ok
			}
			a, ok1 := score(theirs)
			if b, ok2 := score(ours); ok1 && ok2 && a == b {
				return fmt.Sprintf("%s and %s have the same score (%s), so the configuration allows both. Add a location constraint if the node matters.",
					theirs.node, ours.node, cib.FormatScore(a))
			}
		}
	}
	return ""
}
