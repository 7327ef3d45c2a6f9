package crmsimulate

import (
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/sched"
)

// formerSet begins the feature sets of Pacemaker 2.1.5, whose place this program takes on
// Debian 12 and Ubuntu 23.04.
const formerSet = "3.16."

// speaksFormer tells whether the answer is in the words of Pacemaker 2.1.5, not in those of
// Pacemaker 3: scripts and shells read so what the running cluster is asked for, and an operator
// compares both programs on the documents of the cluster that he is about to move. Scores for
// programs (-sQ as text) are Pacemaker 3's on all documents.
func (o *options) speaksFormer(root *cib.Elem) bool {
	forPrograms := o.quiet && o.scores && !o.utilization && !o.xml
	return o.live || o.file == "" && !o.pipe || !o.plans() || !forPrograms && strings.HasPrefix(root.Get("crm_feature_set"), formerSet)
}

// bare tells whether the text has no titles and bullets: 2.1.5 writes it so beside scores.
func (o *options) bare() bool { return o.former && o.measures() && !o.fancy }

// scoreTitle is the title of the scores.
func (o *options) scoreTitle() string {
	if o.former {
		return "Allocation Scores"
	}
	return "Assignment Scores"
}

// scoreText is a line of them.
func (o *options) scoreText(s sched.Score) string {
	if s = o.score(s); o.former && s.Promotion && s.Node == "" {
		s.Node = "none"
	}
	return s.String()
}

// score is one with the words and amounts that are spoken of.
func (o *options) score(s sched.Score) sched.Score {
	if !o.former {
		return s
	}
	switch {
	case s.Promotion && s.Node == "":
		s.Amount = 0
	case s.Load != nil && s.When == "":
		s.Method = "pcmk__finalize_assignment"
	default:
		s.Method = strings.NewReplacer("clone_assign", "clone_allocate", "bundle_assign", "bundle_allocate").Replace(s.Method)
	}
	return s
}

// listed are the scores in the order in which they are told. 2.1.5 gives an instance without a node
// the promotion score 0, and so lists it before those with a negative one.
func (o *options) listed(scores []sched.Score) []sched.Score {
	if !o.former {
		return scores
	}
	out := slices.Clone(scores)
	for i := 0; i < len(out); i++ {
		first := i
		for i < len(out) && out[i].Promotion {
			i++
		}
		slices.SortStableFunc(out[first:i], func(a, b sched.Score) int { return o.score(b).Amount - o.score(a).Amount })
	}
	return out
}
