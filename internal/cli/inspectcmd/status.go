package inspectcmd

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mainstay/drbd"
	"mainstay/errand"
	"mainstay/galera"
	"mainstay/insight"
	"mainstay/internal/api/client"
	"mainstay/internal/api/failure"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/face/display"
	"mainstay/lockspace"
	"mainstay/ops"
	"mainstay/procedure"
	"mainstay/status"
	"mainstay/view"
)

// statusOptions are the flags of "status".
type statusOptions struct {
	watch  bool
	links  bool
	format string
	view   view.Options
	// sections that a flag adds
	failcounts, attributes, operations, bans, tickets, plain, survival bool
	// unasked: a person reads this, and gets the survival of a small cluster without the flag.
	unasked bool
}

// statusCommand shows the state of the cluster.
func (a *app) statusCommand() *cobra.Command {
	var o statusOptions
	c := &cobra.Command{
		Use: "status", Short: "Show nodes, resources, failures and fencing, and why resources are stopped", GroupID: command.GroupInspect,
		Example: "  mainstay status\n  mainstay status --watch\n  mainstay status -o json",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if o.watch {
				return a.watchStatus(c.Context(), o)
			}
			if o.links {
				return a.showLinks(c.Context(), o.format)
			}
			o.unasked = a.Terminal && o.format == "text" && !o.plain && !c.Flags().Changed("survival")
			text, err := a.renderStatus(c.Context(), o)
			if err != nil {
				return err
			}
			a.Printf("%s", text)
			return nil
		},
	}
	f := c.Flags()
	f.BoolVarP(&o.watch, "watch", "w", false, "keep running and refresh on every change")
	f.BoolVar(&o.links, "links", false, "show only this node's links to its peers: state, round-trip time, loss, MTU")
	f.StringVarP(&o.format, "output", "o", "text", "output format: text, json, xml or html")
	f.BoolVarP(&o.view.Inactive, "inactive", "r", true, "show inactive resources")
	f.BoolVarP(&o.view.GroupByNode, "group-by-node", "n", false, "group resources by node")
	f.BoolVarP(&o.view.Brief, "brief", "b", false, "count resources instead of listing them")
	f.BoolVarP(&o.view.Detail, "show-detail", "R", false, "show node IDs and individual clone instances")
	f.BoolVarP(&o.view.Timing, "timing-details", "t", false, "show timing details in the operation history")
	f.BoolVarP(&o.operations, "operations", "O", false, "show the operation history")
	f.BoolVarP(&o.failcounts, "failcounts", "f", false, "show fail counts")
	f.BoolVarP(&o.attributes, "show-node-attributes", "A", false, "show node attributes")
	f.BoolVarP(&o.bans, "neg-locations", "L", false, "show bans")
	f.BoolVarP(&o.tickets, "tickets", "c", false, "show tickets")
	f.BoolVar(&o.survival, "survival", false, "show the impact of each node's failure (enabled by default on a terminal, for small clusters)")
	f.BoolVar(&o.plain, "plain", false, "show only what crm_mon -1 shows")
	f.StringVar(&o.view.Node, "node", "", "show only this node")
	f.StringVar(&o.view.Resource, "resource", "", "show only this resource")
	return c
}

// options completes the view's options from the flags.
func (o statusOptions) options() view.Options {
	v := o.view
	v.Sections = view.DefaultSections()
	v.Pending = true
	v.Sections[view.Notes] = !o.plain
	v.Sections[view.Connections] = !o.plain
	v.Sections[view.Failcounts] = o.failcounts
	v.Sections[view.Attributes] = o.attributes
	v.Sections[view.Operations] = o.operations || v.Timing
	v.Sections[view.Bans] = o.bans
	v.Sections[view.Tickets] = o.tickets
	return v
}

func (a *app) renderStatus(ctx context.Context, o statusOptions) (string, error) {
	f, err := display.Frame(ctx, a.Env, o.options())
	if err != nil {
		return "", a.noConfigurationYet(ctx, err)
	}
	f.Cluster.Notes = append(f.Cluster.Notes, f.Notes...)
	for _, e := range errand.List(f.CIB) {
		if e.Kind != errand.Roll {
			f.Cluster.Notes = append(f.Cluster.Notes, status.Note{About: e.Resource, Text: e.Outlook(f.Now.Location())})
		}
	}
	if e, ok := errand.FindRoll(f.CIB); ok {
		f.Cluster.Notes = append(f.Cluster.Notes, status.Note{About: e.String(), Text: e.Rolling.Progress()})
	}
	if r, _ := procedure.Read(f.CIB); r != nil && (r.State == ops.ProgressRunning || r.State == ops.ProgressFailed) {
		f.Cluster.Notes = append(f.Cluster.Notes, status.Note{About: procedure.Title(r.Kind), Text: r.Progress("")})
	}
	for _, n := range f.Cluster.Nodes {
		if n.Online && lockspace.IsDrained(f.CIB, n.Name) {
			f.Cluster.Notes = append(f.Cluster.Notes, status.Note{About: n.Name,
				Text: `drained to replace its daemon; if that was interrupted, run "mainstay replace-daemon --if-outdated" on the node`})
		}
	}
	for _, m := range drbd.Mirrors(f.CIB) {
		f.Cluster.Notes = append(f.Cluster.Notes, status.Note{About: "DRBD " + m.Name, Text: m.Sentence()})
	}
	for _, s := range galera.Standstills(f.CIB) {
		f.Cluster.Notes = append(f.Cluster.Notes, status.Note{About: s.Resource, Text: s.Why() + "; " + s.Cure()})
	}
	if o.survival || o.unasked && insight.QuickSurvival(f.Cluster) {
		survival, err := a.predictSurvival(ctx)
		if err != nil && (o.survival || failure.From(err).Kind != failure.Denied) {
			return "", err
		}
		for _, n := range survival.Nodes {
			f.Cluster.Notes = append(f.Cluster.Notes, status.Note{About: n.Node, Text: "if this node fails: " + n.Sentence})
		}
	}
	if !o.plain && o.format != "xml" {
		f.Findings = a.openFindings(ctx)
		f.Daemon = "" // "Pacemaker is running" is only for programs that parse crm_mon
	}
	return display.Render(f, o.format, face.Program+" status", o.options(), view.Page{})
}

// noConfigurationYet adds to the refusal of a node without a CIB what it knows:
// whom it sees, and why it does not go on.
func (a *app) noConfigurationYet(ctx context.Context, err error) error {
	var p *ops.Problem
	if !errors.As(err, &p) || p.Kind != ops.Unavailable {
		return err
	}
	n, nodeErr := a.Client().Node(ctx)
	if nodeErr != nil {
		return err
	}
	more := *p
	more.Details = append(more.Details, fmt.Sprintf("membership %s, quorate: %t %s", n.View, n.Quorum.Quorate, n.Quorum.WhyNot))
	for _, l := range n.Links {
		state := "down"
		if l.Up {
			state = "up"
		}
		more.Details = append(more.Details, fmt.Sprintf("link %d to %s (%s) is %s", l.Link, l.Node, l.Addr, state))
	}
	for _, al := range n.Alarms {
		more.Details = append(more.Details, al.Kind+": "+al.Text)
	}
	return &more
}

// watchStatus shows every change until interrupted. On a terminal it repaints, in a
// pipe it prints one screen after the other.
func (a *app) watchStatus(ctx context.Context, o statusOptions) error {
	c := a.Client()
	for ctx.Err() == nil {
		err := c.Watch(ctx, func(ops.Event) bool {
			text, err := a.renderStatus(ctx, o)
			if err != nil {
				text = face.Program + ": " + face.Describe(err) + "\n"
			}
			a.paint(text)
			return ctx.Err() == nil
		})
		if !errors.Is(err, client.ErrNoDaemon) {
			return ignoreEnd(ctx, err)
		}
		a.paint(fmt.Sprintf("%s: %s\n(waiting for the daemon; %s)\n", face.Program, err, a.Now().Format(time.TimeOnly)))
		select {
		case <-ctx.Done():
		case <-time.After(poll):
		}
	}
	return nil
}

// ignoreEnd turns the end of watching into success.
func ignoreEnd(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// paint shows a screen.
func (a *app) paint(text string) {
	if !a.Terminal {
		a.Printf("%s\n", text)
		return
	}
	width, height := command.TerminalSize(a.Stdout)
	lines := fit(text, width, height)
	a.Printf("\x1b[H%s\x1b[K\x1b[J", strings.Join(lines, "\x1b[K\r\n"))
}

// poll is how often a node that does not answer is asked again.
const poll = time.Second
