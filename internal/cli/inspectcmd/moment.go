package inspectcmd

import (
	"context"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mainstay/insight"
	"mainstay/internal/face"
	"mainstay/internal/face/display"
	"mainstay/internal/face/session"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/view"
)

// momentForms are how people write a moment; without a date it is the last time that it was
// so late.
var momentForms = []string{time.RFC3339, time.DateTime, "2006-01-02 15:04", "15:04:05", "15:04"}

// moment finds the transition that a key, a number or a time names: of a time, the last one
// that had begun by then.
func (a *app) moment(ctx context.Context, at string) (*ops.Transition, error) {
	key := at
	if t, ok := readMoment(at, a.Now()); ok {
		list, err := a.Client().History(ctx)
		if err != nil {
			return nil, err
		}
		key = ""
		for _, x := range list { // newest first
			if key == "" && !x.Started.After(t) {
				key = x.Key
			}
		}
		if key == "" {
			return nil, face.Failf(face.NoSuch, "no history for %s: the oldest recorded transition is later\n"+
				"  remedy: list the transitions with \"mainstay history\"", at)
		}
	}
	t, err := a.Client().Transition(ctx, key)
	if err == nil && t.Input == nil {
		err = session.MissingInput(t)
	}
	return t, err
}

func readMoment(text string, now time.Time) (time.Time, bool) {
	for _, form := range momentForms {
		t, err := time.ParseInLocation(form, text, now.Location())
		if err != nil {
			continue
		}
		if t.Year() == 0 {
			t = time.Date(now.Year(), now.Month(), now.Day(), t.Hour(), t.Minute(), t.Second(), 0, now.Location())
			if t.After(now) {
				t = t.AddDate(0, 0, -1)
			}
		}
		return t, true
	}
	return time.Time{}, false
}

// showMoment prints the cluster as it was.
func (a *app) showMoment(ctx context.Context, at string) error {
	t, err := a.moment(ctx, at)
	if err != nil {
		return err
	}
	in := sched.Input{CIB: t.Input, Now: t.Started}
	f := &view.Frame{Cluster: sched.Unpack(in), CIB: t.Input, Now: t.Started}
	if a.JSON {
		a.Printf("%s", view.JSON(f))
		return nil
	}
	text, err := display.Render(f, "text", face.Program+" history", statusOptions{view: view.Options{Inactive: true}, plain: true, failcounts: true}.options(), view.Page{})
	if err != nil {
		return err
	}
	a.Printf("Before transition %s, %s (%s):\n%s", t.Key, t.Started.Local().Format(time.DateTime), t.Trigger, text)
	return nil
}

// printOutages prints the downtime around a transition: as measured, or else as an estimate.
func (a *app) printOutages(ctx context.Context, t *ops.Transition) error {
	if observed, err := a.printMeasured(ctx, *t); err != nil || observed || t.Input == nil {
		return err
	}
	now, err := a.snapshot(ctx)
	if err != nil {
		return err
	}
	for i, o := range now.Pace.Past(sched.Input{CIB: sched.Unreached(t.Input), Now: t.Started}) {
		if i == 0 {
			a.Printf("Downtime was not measured. This estimate uses recorded operation times and excludes delays and retries:\n")
		}
		a.Printf("  %s%s\n", strings.NewReplacer(" is down", " would be down", " stays down", " would stay down").Replace(outageLine(o)), phases(o))
	}
	return nil
}

// phases tells what an outage consists of.
func phases(o ops.Outage) string {
	var out []string
	for _, p := range o.Phases {
		out = append(out, p.Name+" "+insight.Seconds(p.Seconds))
	}
	if len(out) < 2 {
		return ""
	}
	return ": " + strings.Join(out, ", ")
}

// differenceCommand compares two moments.
func (a *app) differenceCommand() *cobra.Command {
	return a.JSONFlag(&cobra.Command{
		Use: "diff FROM [TO]", Short: "Show how resources, nodes and configuration changed between two points in time",
		Long: "Compare the cluster states before two transitions. A time selects the last\n" +
			"transition that had started by then. TO defaults to the current state.",
		Example: "  mainstay history diff node3-12 node3-20\n  mainstay history diff 03:00",
		Args:    cobra.RangeArgs(1, 2),
		RunE: func(c *cobra.Command, args []string) error {
			var at [2]sched.Input
			for i := range at {
				if i >= len(args) {
					root, err := a.CIB(c.Context())
					if err != nil {
						return err
					}
					at[i] = sched.Input{CIB: root, Now: a.Now()}
					continue
				}
				t, err := a.moment(c.Context(), args[i])
				if err != nil {
					return err
				}
				at[i] = sched.Input{CIB: t.Input, Now: t.Started}
			}
			if a.JSON {
				return a.PrintJSON(insight.Compare(at[0], at[1]))
			}
			a.printDifference(insight.Compare(at[0], at[1]))
			return nil
		},
	})
}

func (a *app) printDifference(d ops.Difference) {
	for _, n := range d.Nodes {
		a.Printf("%s\n", n)
	}
	for _, m := range d.Moved {
		a.Printf("%s\n", insight.Line(m))
	}
	if d.Diff != "" {
		a.Printf("configuration:\n  %s\n", strings.ReplaceAll(d.Diff, "\n", "\n  "))
	}
	if len(d.Nodes)+len(d.Moved) == 0 && d.Diff == "" {
		a.Printf("nothing changed\n")
	}
}
