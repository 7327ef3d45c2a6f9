package configurecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mainstay/cib"
	"mainstay/insight"
	"mainstay/intent"
	"mainstay/internal/api/client"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/face/session"
	"mainstay/internal/pure/ownership"
	"mainstay/internal/text/redact"
	"mainstay/internal/workflow/change"
	"mainstay/ops"
	"mainstay/shell/crm"
)

// configureCommand is "mainstay configure …".
func (a *app) configureCommand() *cobra.Command {
	return command.Family(command.GroupManage, "configure", "Show, load, edit, validate and roll back the cluster configuration (CIB)",
		a.configureShow(), a.configureLoad(), a.configureEdit(), a.configureDiff(), a.configureValidate(), a.configureLost(),
		a.configureVersions(), a.configureRollback(), a.configureOwners())
}

func addScopeFlags(c *cobra.Command, o *session.LoadOptions) {
	c.Flags().BoolVar(&o.ResetState, "reset-state", false,
		"end standby, maintenance mode, bans and target roles that the new definitions lack")
	c.Flags().BoolVar(&o.Exact, "exact", false,
		"like --reset-state, and also replace agents' records; this can promote a stale replica")
}

func (a *app) loadFlags(c *cobra.Command, o *session.LoadOptions) *cobra.Command {
	c.Flags().BoolVar(&o.Replace, "replace", false, "replace the whole configuration, deleting objects that are not in the file")
	c.Flags().BoolVar(&o.Force, "force", false, "load the configuration despite errors")
	c.Flags().BoolVar(&o.MissingAgents, "missing-agents", false, "treat agents that are not installed on this node as warnings")
	c.Flags().BoolVarP(&o.Quiet, "quiet", "q", false, "suppress warnings")
	addScopeFlags(c, o)
	return c
}

func (a *app) configureLoad() *cobra.Command {
	var o session.LoadOptions
	c := &cobra.Command{
		Use: "load FILE", Short: "Load crm text or CIB XML into the cluster atomically",
		Long: "Read crm configuration text or CIB XML from FILE (- for standard input),\n" +
			"validate the resulting configuration, and apply it as one change. If validation\n" +
			"fails, nothing is changed.\n\n" +
			"The records of agents and of the cluster are kept. So is the operating state,\n" +
			"such as standby and bans, unless FILE states it.",
		Example: "  mainstay configure load examples/first.crm --wait\n  mainstay configure load --replace cib.xml",
		Args:    cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			text, err := a.Input(args[0])
			if err != nil {
				return err
			}
			return a.Load(c.Context(), args[0], text, o)
		},
	}
	return a.WaitFlags(a.loadFlags(c, &o))
}

func (a *app) configureEdit() *cobra.Command {
	var o session.LoadOptions
	c := &cobra.Command{
		Use: "edit [ID...]", Args: cobra.ArbitraryArgs, Short: "Edit the configuration, or selected objects, in $EDITOR",
		ValidArgsFunction: a.CompleteResources,
		RunE: func(c *cobra.Command, args []string) error {
			return a.edit(c.Context(), args, o)
		},
	}
	c.Flags().BoolVar(&o.Force, "force", false, "load the configuration despite errors")
	c.Flags().BoolVar(&o.MissingAgents, "missing-agents", false, "treat agents that are not installed on this node as warnings")
	c.Flags().BoolVar(&o.Exact, "exact", false, "also edit agents' records; this can promote a stale replica")
	return a.WaitFlags(c)
}

// edit lets an editor change the text and loads it. Text that cannot be loaded is
// kept in the file, so that no work is lost.
func (a *app) edit(ctx context.Context, ids []string, o session.LoadOptions) error {
	root, err := a.CIB(ctx)
	if err != nil {
		return err
	}
	omit, records := ownership.AgentRecord, intent.AgentRecords(root)
	if o.Exact || slices.ContainsFunc(ids, func(id string) bool { return slices.Contains(records, id) }) {
		omit, o.Exact = ownership.ClusterRecord, true
	}
	shown, _ := ownership.Export(root, omit)
	before, err := showConfig(shown, "crm", ids)
	if err != nil {
		return err
	}
	name, err := a.WriteTempFile(before)
	if err != nil {
		return err
	}
	if err := a.RunEditor(ctx, name); err != nil {
		return err
	}
	after, err := a.Input(name)
	if err != nil {
		return err
	}
	switch {
	case string(after) == before:
		a.Printf("no change\n")
		return os.Remove(name)
	case strings.TrimSpace(string(after)) == "":
		return errors.Join(os.Remove(name), face.Failf(face.Error, "the edited file is empty; nothing was changed"))
	}
	o.Replace, o.ResetState = len(ids) == 0, true // the user saw the operating state, so its removal is deliberate
	if err := a.LoadEdited(ctx, name, after, o, ids...); err != nil {
		return fmt.Errorf("%w\n  your edits are saved in %s", err, name)
	}
	return os.Remove(name)
}

func (a *app) configureDiff() *cobra.Command {
	var o session.LoadOptions
	var masked, exitCode bool
	c := &cobra.Command{
		Use: "diff FILE", Short: "Show the changes that loading a file would make",
		Example: "  mainstay configure diff examples/first.crm",
		Args:    cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			text, err := a.Input(args[0])
			if err != nil {
				return err
			}
			root, err := a.CIB(c.Context())
			if err != nil {
				return err
			}
			ch := change.Load(root, text, o.Replace, o.Scope())
			ch.Validate(root, a.Catalog().AllowMissing(o.MissingAgents))
			var secrets *redact.Redactor
			if masked {
				secrets = new(redact.Redactor)
				secrets.Learn(root)
				secrets.Learn(ch.After)
				defer a.maskErrors(secrets)()
			}
			if err := a.ReportProblems(args[0], ch, o); err != nil {
				return err
			}
			lines := diffConfigurations(root, ch.After)
			if masked && len(lines) > 0 { // as one text, because a secret may span lines
				lines = strings.Split(secrets.Log(strings.Join(lines, "\n")), "\n")
			}
			if err := a.PrintLines(lines); err != nil {
				return err
			}
			if exitCode && len(lines) > 0 {
				return face.Silent(face.Error)
			}
			return nil
		},
	}
	c.Flags().BoolVar(&exitCode, "exit-code", false, "exit with 1 if there are differences")
	c.Flags().BoolVar(&masked, "redact", false, "mask passwords and other secrets in the output")
	return a.JSONFlag(a.loadFlags(c, &o))
}

// diffConfigurations leaves out the records that do not change, and sets without any effect.
func diffConfigurations(before, after *cib.Elem) []string {
	changed := map[ownership.Key]bool{}
	for _, d := range ownership.Compare(before, after) {
		changed[d.Key] = true
	}
	format := func(root *cib.Elem) string {
		root = ownership.Without(root, func(i ownership.Item) bool { return i.IsRecord() && !changed[i.Key] })
		return crm.Format(ownership.WithoutEmptySets(root))
	}
	return insight.Diff(format(before), format(after))
}

// maskErrors holds the command's messages back until the returned function prints them without secrets.
func (a *app) maskErrors(r *redact.Redactor) (flush func()) {
	var errs strings.Builder
	stderr := a.Stderr
	a.Stderr = &errs
	return func() {
		a.Stderr = stderr
		a.Errorf("%s", r.Log(errs.String()))
	}
}

func (a *app) configureValidate() *cobra.Command {
	var o session.LoadOptions
	c := &cobra.Command{
		Use: "validate [FILE]", Short: "Validate a file or the live configuration",
		Long: "Validate the configuration that loading FILE would produce, and list errors with\n" +
			"their line numbers. Without FILE, validate the live configuration. If no cluster\n" +
			"is running, validate the file on its own.",
		Example: "  mainstay configure validate new.crm",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			root, err := a.CIB(c.Context())
			if errors.Is(err, client.ErrNoDaemon) && len(args) > 0 {
				root, err = cib.Empty(), nil
			}
			if err != nil {
				return err
			}
			if len(args) == 0 {
				ch := &change.Change{After: root}
				ch.Validate(cib.Empty(), a.Catalog().AllowMissing(o.MissingAgents))
				return a.printValidity("configuration", ch, o)
			}
			text, err := a.Input(args[0])
			if err != nil {
				return err
			}
			ch := change.Load(root, text, o.Replace, o.Scope())
			ch.Validate(root, a.Catalog().AllowMissing(o.MissingAgents))
			ch.ValidateRemotes(root)
			return a.printValidity(args[0], ch, o)
		},
	}
	return a.JSONFlag(a.loadFlags(c, &o))
}

// printValidity prints the problems of a change, and whether it is valid.
func (a *app) printValidity(name string, ch *change.Change, o session.LoadOptions) error {
	err := a.ReportProblems(name, ch, o)
	if err != nil {
		err = face.Failf(face.BadData, "%s is not valid", name)
	}
	if a.JSON {
		var problems []ops.TextProblem
		for _, p := range ch.Problems {
			problems = append(problems,
				ops.TextProblem{Line: p.Line, Severity: p.Severity.String(), ID: p.ID, Text: p.Msg, Remedy: p.Remedy})
		}
		return cmp.Or(a.PrintJSON(command.Object{"valid": err == nil, "problems": problems}), err)
	}
	if err == nil {
		a.Printf("%s is valid\n", name)
	}
	return err
}
