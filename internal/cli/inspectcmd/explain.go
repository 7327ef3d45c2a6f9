package inspectcmd

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"mainstay/engine"
	"mainstay/insight"
	"mainstay/internal/api/client"
	"mainstay/internal/cli/command"
	"mainstay/internal/face/session"
	"mainstay/internal/plan"
	"mainstay/internal/pure/authorize"
	"mainstay/internal/pure/forecast"
	"mainstay/internal/ra/inprocess"
	"mainstay/internal/text/words"
	"mainstay/ops"
	"mainstay/sched"
)

// explainCommand tells why something is as it is.
func (a *app) explainCommand() *cobra.Command {
	at := ""
	c := &cobra.Command{
		Use: "explain NAME [NODE]", Short: "Explain the state of a resource or node, and how to fix it", GroupID: command.GroupInspect,
		Long: "Explain why a resource runs where it does, or why it is stopped. The output\n" +
			"gives the root cause, the chain of dependencies that leads to it, and a command\n" +
			"that fixes it. Each printed command is first run on a copy of the CIB, and the\n" +
			"line below it shows the result.\n\n" +
			"With NODE, explain what keeps the resource off that node. NAME can also be a\n" +
			"clone instance, node, constraint, ticket, template or tag. With --at, explain\n" +
			"the state before a past transition; \"mainstay history\" lists the transitions.",
		Example: "  mainstay explain vip__public\n  mainstay explain p_mysql node3\n  mainstay explain node2\n  mainstay explain p_mysql --at 12\n  CIB_file=cib.xml mainstay explain vip",
		Args:    cobra.RangeArgs(1, 2), ValidArgsFunction: a.CompleteResourceNode,
		RunE: func(c *cobra.Command, args []string) error {
			in, err := a.situation(c.Context(), at)
			if err != nil {
				return err
			}
			live, err := a.live(c.Context(), in, at != "")
			if err != nil {
				return err
			}
			x, err := insight.Explain(in, args[0], strings.Join(args[1:], ""), live)
			if err != nil {
				return err
			}
			a.addEvidence(c.Context(), &x, in, strings.Join(args[1:], ""), at != "")
			if a.JSON {
				return a.PrintJSON(x)
			}
			width, _ := command.TerminalSize(a.Stdout)
			a.Printf("%s", wrapLines(formatExplanation(x), width))
			return nil
		},
	}
	c.Flags().StringVar(&at, "at", "", "explain the state before this transition instead of the current state (see \"mainstay history\")")
	return a.JSONFlag(c)
}

// situation is what the scheduler has to judge: the present state, or that before a
// past transition.
func (a *app) situation(ctx context.Context, at string) (sched.Input, error) {
	in := sched.Input{Now: a.Now(), Options: sched.Options{Scores: true, Reasons: true}}
	if at == "" {
		root, err := a.CIB(ctx)
		in.CIB = root
		return in, err
	}
	t, err := a.Client().Transition(ctx, at)
	if err != nil {
		return in, err
	}
	if t.Input == nil {
		return in, session.MissingInput(t)
	}
	in.CIB, in.Now = t.Input, t.Started
	return in, nil
}

// auditDepth is how many audit log entries are searched for the change behind a state.
const auditDepth = 1000

// live is what the running cluster knows besides its CIB. Of the past, it knows only the audit log.
func (a *app) live(ctx context.Context, in sched.Input, past bool) (insight.Live, error) {
	m := plan.Maker{Run: a.Program.Run, Version: a.Version}
	out := insight.Live{Run: m.Runner(ctx, nil, in.Now), Settle: forecast.Transitions, Past: past}
	if a.CIBFile() != "" {
		return out, nil
	}
	if list, err := client.Do[[]ops.Deed](ctx, a.Client(), ops.ReadLog{Limit: auditDepth}); err == nil { // ACLs may hide the log
		out.Deeds = list
	}
	if past {
		return out, nil
	}
	n, err := a.Client().Node(ctx)
	if err != nil {
		return out, err
	}
	for _, x := range n.Alarms {
		if x.Kind == engine.UnconfirmedAlarm {
			out.Doubts = append(out.Doubts, x.Text)
		}
	}
	out.Fencing, out.History, out.BuiltIn = n.Fencing, n.History, inprocess.Takes(n.BuiltIn)
	out.Self, out.UnverifiedAgents, out.Run = n.Self, n.UnverifiedAgents, m.Runner(ctx, n, in.Now)
	return out, authorize.NeedState(n, "explain this")
}

// maxShown limits the planned actions and the parts that are printed for one resource.
const maxShown = 20

// wrapLines breaks lines between words for a terminal of some width; 0 leaves them as they are.
// Lines that may hold a command stay whole, so that it can be copied.
func wrapLines(text string, width int) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		body := strings.TrimLeft(line, " ")
		indent := line[:len(line)-len(body)] + "    "
		whole := strings.HasPrefix(body, "fix: ") || strings.HasPrefix(body, "remedy: ") ||
			strings.HasPrefix(body, "| ")
		for width > 0 && len(line) > width+1 && !whole {
			at := strings.LastIndexByte(line[:width+1], ' ')
			if at <= len(indent) {
				break
			}
			b.WriteString(line[:at] + "\n")
			line = indent + line[at+1:]
		}
		b.WriteString(line)
	}
	return b.String()
}

// formatExplanation writes an explanation: the answer, what leads to it and what helps, then the scores.
func formatExplanation(x ops.Explanation) string {
	var b strings.Builder
	b.WriteString(x.Answer + "\n")
	if x.Why != nil {
		writeObstacles(&b, x.Why)
	}
	b.WriteString(formatFailures(x.Failures))
	for _, c := range x.Changes {
		b.WriteString("would run on " + c.Node + " if " + c.Text + "\n")
	}
	for i, a := range x.Next {
		if i == maxShown {
			fmt.Fprintf(&b, "next: %s\n", words.Plural(len(x.Next)-i, "more action"))
			break
		}
		b.WriteString("next: " + insight.Line(a) + "\n")
	}
	for _, d := range x.Waits {
		b.WriteString("  waiting for: " + d + "\n")
	}
	for _, n := range x.Notes {
		b.WriteString("note: " + n.Text + "\n")
		if n.Remedy != "" {
			b.WriteString("  remedy: " + n.Remedy + "\n")
		}
	}
	for _, p := range x.Parts {
		if p.Answer != "" { // of a template or a tag
			b.WriteString("  " + p.Answer + "\n")
		}
	}
	if len(x.Parts) > 0 && x.Parts[0].Answer != "" {
		return b.String()
	}
	if len(x.Nodes)+len(x.General)+len(x.Parts) > 0 {
		b.WriteString(x.Headline + "; scores by node:\n")
		writeScores(&b, x, "")
	}
	return b.String()
}

// writeObstacles tells what is in the way, and what helps. A single one was named in the answer.
func writeObstacles(b *strings.Builder, why *ops.Obstacles) {
	if len(why.List) == 1 {
		o := why.List[0]
		for _, link := range o.About {
			b.WriteString("  " + link + "\n")
		}
		writeFix(b, "", o)
		return
	}
	help := "; any one of these fixes is enough"
	if why.All {
		help = "; all of these must be fixed"
	}
	b.WriteString(why.Question + help + ":\n")
	for _, o := range why.List {
		for _, link := range o.About {
			b.WriteString("  " + link + ", and\n")
		}
		b.WriteString("  " + o.Text + "\n")
		writeFix(b, "    ", o)
	}
	if why.Then != "" {
		b.WriteString("then " + why.Then + "\n")
	}
}

func writeFix(b *strings.Builder, indent string, o ops.Obstacle) {
	if o.Cure != "" {
		b.WriteString(indent + "fix: " + o.Cure + "\n")
	}
	if o.Then != "" {
		b.WriteString(indent + "then " + o.Then + "\n")
	}
}

// writeScores tells the scores of a resource on each node, then of what it consists of.
func writeScores(b *strings.Builder, x ops.Explanation, indent string) {
	for _, r := range x.General {
		b.WriteString(indent + "  " + reasonLine(r) + "\n")
	}
	for _, n := range x.Nodes {
		mark, promotion := " ", ""
		if n.Here {
			mark = "*"
		}
		if n.Promotion != "" {
			promotion = ", promotion " + n.Promotion
		}
		b.WriteString(indent + mark + " " + n.Node + ": " + cmp.Or(n.Score, "-") + promotion + "\n")
		for _, r := range n.Reasons {
			b.WriteString(indent + "      " + reasonLine(r) + "\n")
		}
	}
	for i, k := range x.Parts {
		if i == maxShown {
			fmt.Fprintf(b, "%s  and %d more\n", indent, len(x.Parts)-i)
			break
		}
		b.WriteString(indent + "  " + k.Headline + "\n")
		writeScores(b, k, indent+"  ")
	}
}

// reasonLine tells one contribution: how much, what, from where.
func reasonLine(r ops.ScoreReason) string {
	if r.Amount == "" {
		return r.Text
	}
	return r.Amount + "  " + r.Text
}
