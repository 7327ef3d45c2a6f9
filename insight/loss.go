package insight

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/internal/pure/forecast"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/status"
)

// Survival predicts the outages that each member's failure would cause now. The node's state
// supplies the votes and, in Facts, the results of the readiness checks; without them quorum,
// fence devices and agents are assumed to hold. Names in only leave the other members out.
func Survival(in sched.Input, node *ops.State, pace *Pace, only ...string) ops.Survival {
	out := ops.Survival{Version: cib.VersionOf(in.CIB).String(), At: in.Now, Nodes: []ops.NodeLoss{}}
	if node != nil && node.Hidden != nil {
		return out
	}
	p := newPredictor(in, node, pace)
	for _, n := range p.before.Nodes {
		if !n.Online || n.Kind != status.Member || n.Unclean || len(only) > 0 && !slices.Contains(only, n.Name) {
			continue
		}
		loss := p.predict(n.Name)
		if loss.Sentence = lossSentence(loss.Outages); loss.Level == ops.LevelUnknown {
			loss.Sentence = uncertainSentence(loss)
		} else if loss.Confidence != "" && loss.Level == ops.LevelOK && p.facts() != nil {
			loss.Sentence += " (confidence: " + string(loss.Confidence) + ")"
		}
		out.Nodes = append(out.Nodes, loss)
	}
	slices.SortFunc(out.Nodes, func(a, b ops.NodeLoss) int { return strings.Compare(a.Node, b.Node) })
	return out
}

// LevelOf grades outages: down if something stays away.
func LevelOf(list []ops.Outage) ops.Level {
	if slices.ContainsFunc(list, func(o ops.Outage) bool { return o.ForGood }) {
		return ops.LevelDown
	}
	return ops.LevelOK
}

// Lose is the document when a node has just vanished.
func Lose(root *cib.Elem, node string) *cib.Elem { return forecast.NodeLoss(node)(root) }

// Off is the document when a node that vanished is confirmed off.
func Off(root *cib.Elem, node string) *cib.Elem { return forecast.NodeOff(node)(root) }

// Return is the document when a node has joined, with nothing running on it.
func Return(root *cib.Elem, node string) *cib.Elem { return forecast.NodeReturn(node)(root) }

// lossSentence sums outages up: "db stays down; vip is down for about 1.1 s, then recovers".
func lossSentence(list []ops.Outage) string {
	var gone []string
	var brief []ops.Outage
	for _, o := range list {
		if o.Why == forecast.CommitsBlock {
			continue
		}
		if o.ForGood {
			gone = append(gone, o.Service)
		} else {
			brief = append(brief, o)
		}
	}
	parts := describeBlockedCommits(list)
	if len(gone) > 0 {
		parts = append(parts, few(gone)+stays(len(gone)))
	}
	switch len(brief) {
	case 0:
	case 1:
		parts = append(parts, fmt.Sprintf("%s is down for about %s, then recovers", brief[0].Service, Seconds(brief[0].Seconds)))
	default:
		timed := each(brief, func(o ops.Outage) string { return fmt.Sprintf("%s (about %s)", o.Service, Seconds(o.Seconds)) })
		parts = append(parts, few(timed)+" go down, then recover")
	}
	return cmp.Or(strings.Join(parts, "; "), "no resource goes down")
}

func stays(n int) string {
	if n == 1 {
		return " stays down"
	}
	return " stay down"
}

// Seconds writes a time as people say it.
func Seconds(s float64) string {
	if s < 1 {
		return fmt.Sprintf("%.2g s", s)
	}
	return fmt.Sprintf("%.1f s", s)
}

// shownAtOnce is how many things a sentence names.
const shownAtOnce = 3

// few names some of a list, and counts the rest.
func few(list []string) string {
	if more := len(list) - shownAtOnce; more > 0 {
		return strings.Join(list[:shownAtOnce], ", ") + fmt.Sprintf(" and %d more", more)
	}
	if n := len(list); n > 1 {
		return strings.Join(list[:n-1], ", ") + " and " + list[n-1]
	}
	return strings.Join(list, "")
}
