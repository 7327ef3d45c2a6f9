package migratecmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/term"

	"mainstay/internal/adapter/replay"
	"mainstay/internal/face"
	"mainstay/internal/text/words"
	"mainstay/migration"
)

// checkOutput prints text as the check proceeds, or JSON at its end.
type checkOutput struct {
	*face.Env
	json bool
}

func (o checkOutput) printCluster(r *checkReport) {
	if o.json {
		return
	}
	o.Printf("Configuration: %s, %s\n", cmp.Or(r.CIB, "no CIB"), cmp.Or(r.Corosync, "no corosync.conf"))
	if t := r.Tolerance; t != nil {
		o.Printf("Stall tolerance: %g s with Corosync, %g s with Mainstay\n", t.Corosync, t.Mainstay)
		if t.Mainstay < t.Corosync {
			o.Printf("  remedy: remove stall_tolerance and silence from corosync.conf to keep Corosync's tolerance\n")
		}
	}
	for _, f := range r.Findings {
		severity := "warning"
		if f.Blocker {
			severity = "BLOCKER"
		}
		o.Printf("%s: %s: %s\n", severity, f.Subject, f.Text)
		if f.Remedy != "" {
			o.Printf("  remedy: %s\n", f.Remedy)
		}
	}
}

// printOutcomes prints each difference once, with the inputs that have it. A cluster that is
// rechecked every 15 minutes would otherwise repeat it thousands of times.
func (o checkOutput) printOutcomes(outcomes []replay.Outcome) {
	if o.json {
		return
	}
	var texts []string
	inputs := map[string][]replay.Outcome{}
	for _, x := range outcomes {
		text := describeOutcome(x)
		if inputs[text] == nil {
			texts = append(texts, text)
		}
		inputs[text] = append(inputs[text], x)
	}
	for _, text := range texts {
		same := inputs[text]
		o.Printf("\n%s", nameInput(same[len(same)-1]))
		if len(same) > 1 {
			o.Printf(" and %s", words.Plural(len(same)-1, "earlier input"))
		}
		o.Printf(":\n%s", text)
	}
}

func nameInput(x replay.Outcome) string {
	if x.At.IsZero() {
		return x.Input
	}
	return fmt.Sprintf("%s (%s)", x.Input, x.At.Format(time.DateTime))
}

func describeOutcome(x replay.Outcome) string {
	if x.Error != "" {
		return "  not replayed: " + x.Error + "\n"
	}
	var b strings.Builder
	// Causes come before their consequences.
	late := func(d migration.Difference) bool { return d.Cause == migration.CauseConsequence || !d.Significant }
	first := slices.DeleteFunc(slices.Clone(x.Differences), late)
	for _, d := range append(first, slices.DeleteFunc(slices.Clone(x.Differences), func(d migration.Difference) bool { return !late(d) })...) {
		fmt.Fprintf(&b, "  %s\n", d.Subject)
		if len(d.Pacemaker) > 0 {
			fmt.Fprintf(&b, "    only Pacemaker: %s\n", strings.Join(d.Pacemaker, "; "))
		}
		if len(d.Mainstay) > 0 {
			fmt.Fprintf(&b, "    only Mainstay:  %s\n", strings.Join(d.Mainstay, "; "))
		}
		for _, line := range d.Explanation {
			fmt.Fprintf(&b, "    %s\n", line)
		}
	}
	return b.String()
}

// printFollowed prints an input that arrived during --follow; as JSON, on one line.
func (o checkOutput) printFollowed(x replay.Outcome) {
	switch {
	case o.json:
		if err := json.NewEncoder(o.Stdout).Encode(x); err != nil {
			o.Errorf("cannot print the result for %s: %v\n", x.Input, err)
		}
	case x.Error == "" && len(x.Differences) == 0:
		o.Printf("%s: same decision, %s\n", nameInput(x), words.Plural(x.Actions, "action"))
	default:
		o.Printf("%s:\n%s", nameInput(x), describeOutcome(x))
	}
}

func (o checkOutput) printConclusion(r *checkReport, followed bool) error {
	if o.json {
		encoder := json.NewEncoder(o.Stdout)
		if !followed {
			encoder.SetIndent("", "  ")
		}
		return encoder.Encode(r)
	}
	o.Printf("\n")
	if r.PeerVersion == "" {
		o.Printf("Mainstay scheduled %s.\n", words.Plural(r.Replayed-r.Failed, "input"))
	} else if compared := r.Replayed - r.Failed; compared > 0 {
		o.Printf("Compared %s with Pacemaker %s:\n", words.Plural(compared, "input"), r.PeerVersion)
		o.Printf("%6d same decision, with %s in total\n", r.Same, words.Plural(r.SameActions, "action"))
		o.Printf("%6d different only in probes, monitors or cleanups\n%6d different\n", r.Minor, r.Different)
	}
	if r.Different > 0 && !strings.HasPrefix(r.PeerVersion, "3.") {
		o.Printf("Mainstay follows Pacemaker 3, so an upgrade of Pacemaker may cause the same differences.\n")
	}
	for _, gap := range r.Gaps {
		o.Printf("Incomplete: %s.\n", gap)
	}
	switch r.Verdict {
	case blocked:
		o.Printf("The cluster cannot migrate until the blockers are resolved.\n")
	case review:
		o.Printf("The completed checks found no blocker.\nReview the points above before you migrate.\n")
	default:
		o.Printf("The cluster is ready to migrate.\n")
	}
	return nil
}

// progress counts inputs on standard error: in place on a terminal, otherwise in occasional lines.
type progress struct {
	env          *face.Env
	total        int
	began, shown time.Time
	terminal     bool
}

func newProgress(env *face.Env, total int) *progress {
	file, ok := env.Stderr.(*os.File)
	now := env.Now()
	return &progress{env: env, total: total, began: now, shown: now, terminal: ok && term.IsTerminal(int(file.Fd()))}
}

func (p *progress) show(done int) {
	every, format := 10*time.Second, "%s\n"
	if p.terminal {
		every, format = 200*time.Millisecond, "\r\x1b[K%s"
	}
	now := p.env.Now()
	if now.Sub(p.shown) < every {
		return
	}
	p.shown = now
	left := now.Sub(p.began) / time.Duration(done) * time.Duration(p.total-done)
	p.env.Errorf(format, fmt.Sprintf("replayed %d of %d inputs, about %v left", done, p.total, left.Round(time.Second)))
}

func (p *progress) clear() {
	if p.terminal {
		p.env.Errorf("\r\x1b[K")
	}
}
