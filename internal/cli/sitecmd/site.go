package sitecmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"mainstay/cib"
	"mainstay/insight"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/face/session"
	"mainstay/internal/pure/ownership"
	"mainstay/internal/workflow/change"
	"mainstay/shell/crm"
	"mainstay/ticket/twin"
)

// siteOptions are the flags of "site copy".
type siteOptions struct {
	set    []string
	dryRun bool
	load   session.LoadOptions
}

// siteCommand is "mainstay site …": the configurations of clusters that share tickets.
func (a *app) siteCommand() *cobra.Command {
	c := command.Family(command.GroupManage, "site", "Compare the configuration with another site's, or copy objects from it", a.siteDiff(), a.siteCopy())
	c.Long = "Sites that share tickets should define the same resources. FILE is the output of\n" +
		"\"mainstay configure show -o xml\" or \"cibadmin --query\" at the other site, or -\n" +
		"for standard input. Site-specific objects are ignored: nodes, constraints that\n" +
		"name nodes, fence devices, and parameters that are addresses at both sites."
	c.Example = "  ssh other-node mainstay configure show -o xml | mainstay site diff -"
	return c
}

func (a *app) siteDiff() *cobra.Command {
	return a.JSONFlag(&cobra.Command{
		Use: "diff FILE", Short: "Show how another site's configuration differs",
		Example: "  ssh other-node mainstay configure show -o xml | mainstay site diff -",
		Args:    cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			here, there, err := a.bothSites(c.Context(), args[0])
			if err != nil {
				return err
			}
			return a.printDifference(here, there)
		},
	})
}

// bothSites reads the cluster's configuration, and another one from a file.
func (a *app) bothSites(ctx context.Context, file string) (here, there *cib.Elem, err error) {
	text, err := a.Input(file)
	if err != nil {
		return nil, nil, err
	}
	if here, err = a.CIB(ctx); err != nil {
		return nil, nil, err
	}
	ch := change.Parse(cib.Empty(), text, false)
	if err := a.ReportProblems(file, ch, session.LoadOptions{Quiet: true}); err != nil {
		return nil, nil, face.Failf(face.BadData, "%s is not a valid cluster configuration", file)
	}
	there, _ = ownership.Export(ch.After, ownership.AgentRecord)
	return here, there, nil
}

// printDifference prints object by object what differs.
func (a *app) printDifference(here, there *cib.Elem) error {
	here, _ = ownership.Export(here, ownership.AgentRecord)
	mine, own := twin.Common(here)
	theirs, alien := twin.Common(there)
	theirs = twin.Align(theirs, mine)
	ids, restMine, restTheirs := twin.Objects(mine, theirs)
	var differences []command.Object
	tell := func(what, x, y string) {
		if x == y {
			return
		}
		differences = append(differences, command.Object{"object": what, "here": x, "there": y})
		switch {
		case a.JSON:
		case y == "":
			a.Printf("only here: %s", x)
		case x == "":
			a.Printf("only there: %s", y)
		default:
			a.Printf("%s (- here, + there):\n", what)
			for _, l := range insight.Diff(x, y) {
				a.Printf("  %s\n", l)
			}
		}
	}
	for _, id := range ids {
		x, _ := crm.FormatObjects(mine, id)
		y, _ := crm.FormatObjects(theirs, id)
		tell(id, x, y)
	}
	tell("properties and defaults", crm.Format(restMine), crm.Format(restTheirs))
	if a.JSON {
		return a.PrintJSON(command.Object{"differences": differences, "ignored_here": own, "ignored_there": alien})
	}
	if len(differences) == 0 {
		a.Printf("both sites have the same configuration\n")
	}
	if n := len(own) + len(alien); n > 0 {
		a.Errorf("ignored site-specific objects: at this site %s; at the other site %s\n", orNothing(own), orNothing(alien))
	}
	return nil
}

func orNothing(ids []string) string {
	if len(ids) == 0 {
		return "nothing"
	}
	return strings.Join(ids, ", ")
}

func (a *app) siteCopy() *cobra.Command {
	var o siteOptions
	c := &cobra.Command{
		Use: "copy FILE ID...", Short: "Copy objects from another site, with their constraints",
		Long: "Copy resources, constraints, tags, alerts and other objects. A resource is\n" +
			"copied with its templates, and with the constraints whose other resources exist\n" +
			"at this site. An existing object is replaced, but keeps its addresses. The\n" +
			"changes are shown first and applied atomically.",
		Example: "  ssh other-node mainstay configure show -o xml > other.xml\n" +
			"  mainstay site copy other.xml db-group --set vip.ip=192.0.2.80 --dry-run\n" +
			"  mainstay site copy other.xml db-group --set vip.ip=192.0.2.80",
		Args: cobra.MinimumNArgs(2),
		RunE: func(c *cobra.Command, args []string) error { return a.copyFrom(c.Context(), args[0], args[1:], o) },
	}
	c.Flags().StringArrayVar(&o.set, "set", nil, "override a parameter at this site: RESOURCE.PARAMETER=VALUE; can be repeated")
	c.Flags().BoolVar(&o.dryRun, "dry-run", false, "show the changes without applying them")
	c.Flags().BoolVar(&o.load.Force, "force", false, "copy despite errors")
	c.Flags().BoolVar(&o.load.MissingAgents, "missing-agents", false, "treat agents that are not installed on this node as warnings")
	return a.WaitFlags(c)
}

// copyFrom takes objects over, after showing what changes.
func (a *app) copyFrom(ctx context.Context, file string, ids []string, o siteOptions) error {
	values := map[string]string{}
	for _, s := range o.set {
		name, value, ok := strings.Cut(s, "=")
		if !ok || !strings.Contains(name, ".") {
			return face.Failf(face.Usage, "invalid --set %s: expected RESOURCE.PARAMETER=VALUE", s)
		}
		values[name] = value
	}
	here, there, err := a.bothSites(ctx, file)
	if err != nil {
		return err
	}
	taken, err := twin.Take(here, there, ids, values)
	if err != nil {
		return face.Failf(face.NoSuch, "%v", err)
	}
	ch := change.Propose(here, taken.After, ownership.ScopeIntent)
	ch.Validate(here, a.Catalog().AllowMissing(o.load.MissingAgents))
	if err := a.ReportProblems(file, ch, o.load); err != nil {
		return err
	}
	for _, l := range insight.Diff(crm.Format(here), crm.Format(ch.After)) {
		a.Printf("%s\n", l)
	}
	for _, n := range taken.Notes {
		a.Errorf("note: %s\n", n)
	}
	if len(ch.Edits) == 0 {
		a.Printf("no differences\n")
		return nil
	}
	if o.dryRun {
		return nil
	}
	if err := a.SubmitChange(ctx, ch); err != nil {
		return fmt.Errorf("nothing was copied: %w", err)
	}
	return nil
}
