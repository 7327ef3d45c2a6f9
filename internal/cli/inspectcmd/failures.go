package inspectcmd

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"mainstay/cib"
	"mainstay/internal/api/client"
	"mainstay/ops"
	"mainstay/sched"
)

const (
	// maxExplainedFailures is how many records an explanation includes.
	maxExplainedFailures = 3
	// recentFailure is how long an explanation mentions a failure that has been cleared.
	recentFailure = 24 * time.Hour
)

func (a *app) failuresCommand() *cobra.Command {
	var q ops.ListFailures
	c := &cobra.Command{
		Use: "failures [RESOURCE]", Short: "Show what the nodes recorded when operations failed",
		Long: "Show the evidence of failed operations, newest last: an agent's last output, a\n" +
			"unit's result and journal, and after a timeout the processes and the host's\n" +
			"load. It outlasts cleanups and fencing, and requires permission to read logs.",
		Example: "  mainstay history failures\n  mainstay history failures db --node node2",
		Args:    cobra.MaximumNArgs(1), ValidArgsFunction: a.CompleteResourceNode,
		RunE: func(c *cobra.Command, args []string) error {
			q.Resource = strings.Join(args, "")
			list, err := client.Do[[]ops.FailureRecord](c.Context(), a.Client(), q)
			if err != nil {
				return err
			}
			if a.JSON {
				return a.PrintJSON(list)
			}
			if len(list) == 0 {
				a.Printf("no matching failures are recorded\n")
			}
			slices.Reverse(list)
			a.Printf("%s", formatFailures(list))
			return nil
		},
	}
	c.Flags().StringVar(&q.Node, "node", "", "show only the failures on this node")
	return a.JSONFlag(c)
}

// readFailures returns records that supplement other output, or a note on why they are not available.
func (a *app) readFailures(ctx context.Context, q ops.ListFailures) (list []ops.FailureRecord, note string) {
	list, err := client.Do[[]ops.FailureRecord](ctx, a.Client(), q)
	if err != nil && !errors.Is(err, client.ErrNoRoute) {
		return nil, "the evidence of failures is not shown: " + err.Error()
	}
	return list, ""
}

// addTransitionEvidence adds the records of a transition's failures, and of the one that caused it.
func (a *app) addTransitionEvidence(ctx context.Context, t *ops.Transition) {
	var note string
	if t.Failures, note = a.readFailures(ctx, ops.ListFailures{Transition: t.Key}); note != "" && len(t.Failed) > 0 {
		a.Errorf("note: %s\n", note)
	}
}

// addEvidence adds the records and doctor's findings for the failed resources that an explanation names.
func (a *app) addEvidence(ctx context.Context, x *ops.Explanation, in sched.Input, node string, past bool) {
	if a.CIBFile() != "" {
		return
	}
	names := listSubjects(*x)
	isRelevant := func(resource, on string) bool {
		return on == x.Resource || slices.Contains(names, resource) && (node == "" || node == on)
	}
	open := slices.DeleteFunc(listOpenFailures(in.CIB),
		func(f openFailure) bool { return !isRelevant(f.resource, f.node) })
	list, note := a.readFailures(ctx, ops.ListFailures{})
	if note != "" && len(open) > 0 {
		x.Notes = append(x.Notes, ops.Remark{Text: note})
	}
	list = slices.DeleteFunc(list, func(f ops.FailureRecord) bool {
		return !isRelevant(f.Resource, f.Node) || past && f.At.After(in.Now.Add(time.Second))
	})
	if len(open) > 0 && !past {
		x.Notes = append(x.Notes, a.readFindingsFor(ctx, open)...)
	}
	var others []ops.FailureRecord
	for _, f := range list {
		at := slices.IndexFunc(open, func(o openFailure) bool { return o.matches(f) })
		if at >= 0 && len(x.Failures) < maxExplainedFailures {
			x.Failures, open = append(x.Failures, f), slices.Delete(open, at, at+1)
		} else if at >= 0 || in.Now.Sub(f.At) < recentFailure {
			others = append(others, f)
		}
	}
	if len(others) > 0 {
		x.Notes = append(x.Notes, ops.Remark{
			Text: fmt.Sprintf("%s; see \"mainstay history failures %s\"",
				summarizeFailure(others[0]), others[0].Resource)})
	}
}

// listSubjects returns the resources of an explanation, and those whose operations it gives as the cause.
func listSubjects(x ops.Explanation) []string {
	resource, _, _ := strings.Cut(x.Resource, ":")
	names, text := []string{resource}, x.Answer
	if x.Why != nil {
		for _, o := range x.Why.List {
			text += "\n" + o.Text + "\n" + o.Cure
		}
	}
	for _, match := range blamedResource().FindAllStringSubmatch(text, -1) {
		names = append(names, match[1]+match[2])
	}
	for _, part := range x.Parts {
		names = append(names, listSubjects(part)...)
	}
	return names
}

// blamedResource needs the context, because a resource can be named like any word of a sentence.
var blamedResource = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(` of ([^\s:]+)(?::\d+)? (?:failed )?on |resource (?:cleanup|confirm-stopped) ([^\s:"]+)`)
})

func splitWords(text string) []string {
	return strings.FieldsFunc(text, func(c rune) bool { return strings.ContainsRune(" ,;:()", c) })
}

// openFailure is a failure that the CIB still has.
type openFailure struct {
	resource, node, operation string
	since                     int64 // Unix time
}

func (o openFailure) matches(f ops.FailureRecord) bool {
	return o.resource == f.Resource && o.node == f.Node && o.operation == f.Operation && f.At.Unix() >= o.since-1
}

func listOpenFailures(root *cib.Elem) (list []openFailure) {
	for node := range root.Child("status").Named("node_state") {
		for r := range node.Path("lrm", "lrm_resources").Named("lrm_resource") {
			// A probe that finds a resource active is stored in the same place.
			op := r.ChildID("lrm_rsc_op", r.ID()+"_last_failure_0")
			if op != nil && op.Get("rc-code") != "0" && op.Get("rc-code") != "8" {
				resource, _, _ := strings.Cut(r.ID(), ":")
				since, _ := strconv.ParseInt(op.Get("last-rc-change"), 10, 64) // without it, any time matches
				list = append(list, openFailure{resource, node.Get("uname"), op.Get("operation"), since})
			}
		}
	}
	return list
}

// readFindingsFor returns what doctor has found about resources on the nodes where they failed.
func (a *app) readFindingsFor(ctx context.Context, open []openFailure) (notes []ops.Remark) {
	findings, _ := client.Do[ops.Findings](ctx, a.Client(), ops.ReadFindings{Recent: true}) // ACLs may hide them
	for _, f := range findings.Findings {
		if len(notes) < maxExplainedFailures && slices.ContainsFunc(open, func(o openFailure) bool {
			return strings.HasPrefix(f.ID, f.Check+":"+o.node+":") &&
				slices.Contains(splitWords(f.ID+" "+f.Consequence), o.resource)
		}) {
			notes = append(notes, ops.Remark{Text: f.Summary, Remedy: f.Fix})
		}
	}
	return notes
}

func summarizeFailure(f ops.FailureRecord) string {
	return fmt.Sprintf("%s of %s failed on %s at %s: %s",
		f.Operation, f.Resource, f.Node, f.At.Local().Format(time.DateTime), f.Result)
}

func formatFailures(list []ops.FailureRecord) string {
	var b strings.Builder
	section := func(title string, lines []string) {
		if len(lines) > 0 {
			b.WriteString("  " + title + ":\n    | " + strings.Join(lines, "\n    | ") + "\n")
		}
	}
	for _, f := range list {
		b.WriteString("evidence: " + summarizeFailure(f) + "\n")
		section(f.Unit, f.UnitResult)
		section("journal", f.Journal)
		section("last output", f.Output)
		section("processes", f.Processes)
		section("host", f.Pressure)
		section("not recorded", f.Missing)
		if f.Unit != "" {
			fmt.Fprintf(&b, "  for the whole journal, run on %s: journalctl -u '%s'\n", f.Node, f.Unit)
		}
	}
	return b.String()
}
