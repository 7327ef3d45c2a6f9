package inspectcmd

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mainstay/graph"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/face/session"
	"mainstay/ops"
)

// historyCommand shows what the cluster did, and why.
func (a *app) historyCommand() *cobra.Command {
	input, actions, at := false, false, ""
	c := &cobra.Command{
		Use: "history [TRANSITION]", Short: "Show past transitions and their causes", GroupID: command.GroupInspect,
		Long: "List the transitions that this and earlier DCs ran, newest last. With the name\n" +
			"or number of a transition, show its details.",
		Example: "  mainstay history\n  mainstay history node3-12\n  mainstay history node3-12 --input > before.xml\n  mainstay history --at 03:12\n  mainstay history diff 03:00",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if at != "" {
				return a.showMoment(c.Context(), at)
			}
			if len(args) == 0 {
				list, err := a.Client().History(c.Context())
				if err != nil {
					return err
				}
				return a.listHistory(c.Context(), list)
			}
			if _, err := strconv.Atoi(args[0][strings.LastIndex(args[0], "-")+1:]); err != nil {
				return face.Failf(face.Usage, "invalid transition %q: expected a name such as node3-12, or a number; \"mainstay history\" lists them", args[0])
			}
			t, err := a.Client().Transition(c.Context(), args[0])
			if err != nil {
				return err
			}
			if input {
				if t.Input == nil {
					return session.MissingInput(t)
				}
				a.Printf("%s", t.Input.AppendXML(nil, true))
				return nil
			}
			a.addTransitionEvidence(c.Context(), t)
			if a.JSON {
				t.Input = nil // it is large; --input prints it
				return a.PrintJSON(t)
			}
			a.printTransition(t, actions)
			return a.printOutages(c.Context(), t)
		},
	}
	c.Flags().BoolVar(&input, "input", false, "print the scheduler input (CIB) of the transition")
	c.Flags().StringVar(&at, "at", "", "show the cluster status at a past time (03:12, \"2026-12-18 03:12\") or before a transition")
	c.AddCommand(a.differenceCommand(), a.auditCommand(), a.failuresCommand())
	c.Flags().BoolVar(&actions, "actions", false, "list every action with its dependencies")
	return a.JSONFlag(c)
}

// listHistory prints one line per transition, oldest first.
func (a *app) listHistory(ctx context.Context, list []ops.Transition) error {
	if a.JSON {
		return a.PrintJSON(list)
	}
	if len(list) == 0 {
		return nil
	}
	measured, err := a.readMeasured(ctx, list[len(list)-1].Started)
	if err != nil {
		return err
	}
	for i := len(list) - 1; i >= 0; i-- {
		t := list[i]
		failed := ""
		if len(t.Failed) > 0 {
			failed = "; FAILED: " + strings.Join(t.Failed, ", ")
		}
		noun := "actions"
		if t.Actions == 1 {
			noun = "action"
		}
		a.Printf("%-10s  %s  %6s  %-10s  %3d %-7s  %s%s\n", t.Key, t.Started.Local().Format("2006-01-02 15:04:05"),
			tookOf(t), outcomeOf(t), t.Actions, noun, t.Trigger, failed+summarizeDowntime(t, measured))
	}
	return nil
}

func outcomeOf(t ops.Transition) string {
	if t.Ended.IsZero() {
		return "running"
	}
	outcome, _, _ := strings.Cut(t.Outcome, ":")
	return outcome
}

func tookOf(t ops.Transition) string {
	if t.Ended.IsZero() {
		return "-"
	}
	return t.Ended.Sub(t.Started).Round(10 * time.Millisecond).String()
}

// printTransition prints one transition in full.
func (a *app) printTransition(t *ops.Transition, actions bool) {
	a.Printf("Transition %s, %s, took %s\n", t.Key, t.Started.Local().Format("2006-01-02 15:04:05.000"), tookOf(*t))
	a.Printf("  cause:   %s\n  outcome: %s\n", t.Trigger, cmp.Or(t.Outcome, "running"))
	for _, f := range t.Failed {
		a.Printf("  FAILED:  %s\n", f)
	}
	a.Printf("%s", formatFailures(t.Failures))
	if len(t.Summary) > 0 {
		a.Printf("Decisions:\n")
		for _, s := range t.Summary {
			a.Printf("  * %s\n", s)
		}
	}
	if t.Graph == nil {
		a.Printf("Actions: %d (run this command on %s, the DC at the time, to list them)\n", t.Actions, t.Coordinator)
		return
	}
	if len(t.Graph.Actions) == 0 {
		a.Printf("Actions: none\n")
		return
	}
	a.Printf("Actions:\n")
	for _, act := range t.Graph.Actions {
		if act.Kind == graph.Pseudo && !actions {
			continue
		}
		a.Printf("  %s\n", actionLine(act, actions))
	}
}

// actionLine tells an action: what, where, why, after what.
func actionLine(act *graph.Action, inputs bool) string {
	line := act.Key
	if line == "" {
		line = act.Task
	}
	if act.Node != "" {
		line += " on " + act.Node
	}
	if act.Reason != "" {
		line += ": " + act.Reason
	}
	if inputs {
		ids := make([]string, len(act.Inputs))
		for i, n := range act.Inputs {
			ids[i] = strconv.Itoa(n)
		}
		line = fmt.Sprintf("[%d] %s", act.ID, line)
		if len(ids) > 0 {
			line += " after " + strings.Join(ids, ",")
		}
	}
	return line
}
