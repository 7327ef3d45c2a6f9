package configurecmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"mainstay/cib"
	"mainstay/insight"
	"mainstay/internal/api/client"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/face/session"
	"mainstay/internal/text/redact"
	"mainstay/internal/workflow/change"
	"mainstay/shell/crm"
)

// configureCommand is "mainstay configure …".
func (a *app) configureCommand() *cobra.Command {
	return command.Family(command.GroupManage, "configure", "Show, load, edit, validate and roll back the cluster configuration (CIB)",
		a.configureShow(), a.configureLoad(), a.configureEdit(), a.configureDiff(), a.configureValidate(), a.configureLost(),
		a.configureVersions(), a.configureRollback())
}

func (a *app) configureShow() *cobra.Command {
	var format string
	c := &cobra.Command{
		Use: "show [ID...]", Args: cobra.ArbitraryArgs, Short: "Print the configuration, or selected objects",
		Example:           "  mainstay configure show\n  mainstay configure show p_mysql vip__public\n  mainstay configure show -o xml > cib.xml",
		ValidArgsFunction: a.CompleteResources,
		RunE: func(c *cobra.Command, args []string) error {
			root, err := a.CIB(c.Context())
			if err != nil {
				return err
			}
			text, err := showConfig(root, format, args)
			if err != nil {
				return err
			}
			a.Printf("%s", text)
			return nil
		},
	}
	c.Flags().StringVarP(&format, "output", "o", "crm", "output format: crm or xml")
	return c
}

// showConfig writes the configuration, or the objects with the given ids.
func showConfig(root *cib.Elem, format string, ids []string) (string, error) {
	for _, id := range ids {
		if len(objects(root, id)) == 0 {
			return "", face.Failf(face.NoSuch, "object %q not found in the configuration", id)
		}
	}
	switch {
	case format == "crm":
		text, _ := crm.FormatObjects(root, ids...)
		if len(ids) == 0 {
			text = crm.Format(root)
		}
		return text, nil
	case format != "xml":
		return "", face.Failf(face.Usage, "invalid output format %q: expected crm or xml", format)
	case len(ids) == 0:
		return root.String(), nil
	}
	var b strings.Builder
	for _, id := range ids {
		for _, e := range objects(root, id) {
			b.WriteString(e.String())
		}
	}
	return b.String(), nil
}

// objects finds the elements of the configuration with an id.
func objects(root *cib.Elem, id string) []*cib.Elem {
	var out []*cib.Elem
	root.Child("configuration").Walk(func(e *cib.Elem) bool {
		if e.ID() == id || e.Name() == "node" && e.Get("uname") == id {
			out = append(out, e)
		}
		return true
	})
	return out
}

func (a *app) loadFlags(c *cobra.Command, o *session.LoadOptions) *cobra.Command {
	c.Flags().BoolVar(&o.Replace, "replace", false, "replace the whole configuration, deleting objects that are not in the file")
	c.Flags().BoolVar(&o.Force, "force", false, "load the configuration despite errors")
	c.Flags().BoolVar(&o.MissingAgents, "missing-agents", false, "treat agents that are not installed on this node as warnings")
	c.Flags().BoolVarP(&o.Quiet, "quiet", "q", false, "suppress warnings")
	return c
}

func (a *app) configureLoad() *cobra.Command {
	var o session.LoadOptions
	c := &cobra.Command{
		Use: "load FILE", Short: "Load crm text or CIB XML into the cluster atomically",
		Long: "Read crm configuration text or CIB XML from FILE (- for standard input),\n" +
			"validate the resulting configuration, and apply it as one change. If validation\n" +
			"fails, nothing is changed.",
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
	return a.WaitFlags(c)
}

// edit lets an editor change the text and loads it. Text that cannot be loaded is
// kept in the file, so that no work is lost.
func (a *app) edit(ctx context.Context, ids []string, o session.LoadOptions) error {
	root, err := a.CIB(ctx)
	if err != nil {
		return err
	}
	before, err := showConfig(root, "crm", ids)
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
	o.Replace = len(ids) == 0
	if err := a.Load(ctx, name, after, o); err != nil {
		return fmt.Errorf("%w\n  your edits are saved in %s", err, name)
	}
	return os.Remove(name)
}

func (a *app) configureDiff() *cobra.Command {
	var o session.LoadOptions
	var masked bool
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
			ch := change.Parse(root, text, o.Replace)
			ch.Validate(root, a.Catalog().AllowMissing(o.MissingAgents))
			if masked {
				defer a.maskOutput(root, ch.After)()
			}
			if err := a.ReportProblems(args[0], ch, o); err != nil {
				return err
			}
			for _, l := range insight.Diff(crm.Format(root), crm.Format(ch.After)) {
				a.Printf("%s\n", l)
			}
			return nil
		},
	}
	c.Flags().BoolVar(&masked, "redact", false, "mask passwords and other secrets in the output")
	return a.loadFlags(c, &o)
}

// maskOutput holds the command's output back until the returned function prints it without the
// secrets of some CIBs.
func (a *app) maskOutput(documents ...*cib.Elem) (flush func()) {
	var r redact.Redactor
	for _, d := range documents {
		r.Learn(d)
	}
	var out, errs strings.Builder
	stdout, stderr := a.Stdout, a.Stderr
	a.Stdout, a.Stderr = &out, &errs
	return func() {
		a.Stdout, a.Stderr = stdout, stderr
		a.Errorf("%s", r.Log(errs.String()))
		a.Printf("%s", r.Log(out.String()))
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
			ch := change.Parse(root, text, o.Replace)
			ch.Validate(root, a.Catalog().AllowMissing(o.MissingAgents))
			ch.ValidateRemotes(root)
			return a.printValidity(args[0], ch, o)
		},
	}
	return a.loadFlags(c, &o)
}

// printValidity prints the problems of a change, and whether it is valid.
func (a *app) printValidity(name string, ch *change.Change, o session.LoadOptions) error {
	if err := a.ReportProblems(name, ch, o); err != nil {
		return face.Failf(face.BadData, "%s is not valid", name)
	}
	a.Printf("%s is valid\n", name)
	return nil
}
