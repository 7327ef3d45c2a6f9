package inspectcmd

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"mainstay/availability"
	"mainstay/internal/api/client"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/ops"
)

// availabilityCommand reports measured uptime and incidents.
func (a *app) availabilityCommand() *cobra.Command {
	var from, to, format string
	c := &cobra.Command{
		Use: "availability [RESOURCE]", Short: "Show measured uptime and incidents for a period", GroupID: command.GroupInspect, Args: cobra.MaximumNArgs(1),
		Long: "Show each resource's uptime, its planned and unplanned downtime, and every\n" +
			"incident with its cause. Time in which a resource's state was not known, for\n" +
			"example because the whole cluster was off, is shown as unobserved.",
		Example: "  mainstay availability\n  mainstay availability db --from 7d\n  mainstay availability --from 2026-11-01 --to 2026-12-01 -o json",
		RunE: func(c *cobra.Command, args []string) error {
			if format != "text" && format != "json" {
				return face.Failf(face.Usage, "invalid output format %q: expected text or json", format)
			}
			report, err := a.readAvailability(c.Context(), from, to, strings.Join(args, ""))
			if err != nil {
				return err
			}
			if format == "text" {
				return a.printAvailability(report)
			}
			out := json.NewEncoder(a.Stdout)
			out.SetIndent("", "  ")
			return out.Encode(report)
		},
	}
	c.Flags().StringVar(&from, "from", "", "start of the period: a date, a time, or an age such as 7d or 12h (default: 30 days before its end)")
	c.Flags().StringVar(&to, "to", "", "end of the period, in the same forms (default: now)")
	c.Flags().StringVarP(&format, "output", "o", "text", "output format: text or json")
	return c
}

func (a *app) readAvailability(ctx context.Context, from, to, resource string) (report ops.Availability, err error) {
	q := ops.ReadAvailability{Resource: resource}
	if q.From, err = parseBound(from, a.Now()); err != nil {
		return report, err
	}
	if q.To, err = parseBound(to, a.Now()); err != nil {
		return report, err
	}
	report, err = client.Do[ops.Availability](ctx, a.Client(), q)
	if err == nil && resource != "" && len(report.Resources) == 0 {
		err = face.Failf(face.NoSuch, "nothing is recorded for %q in this period\n"+
			"  remedy: \"mainstay availability\" lists the recorded resources; a group is listed by its members, and a clone as a whole", resource)
	}
	return report, err
}

// parseBound converts the start or end of a period to RFC 3339. An empty text stays empty.
func parseBound(text string, now time.Time) (string, error) {
	if text == "" {
		return "", nil
	}
	t, ok := readMoment(text, now)
	if day, err := time.ParseInLocation(time.DateOnly, text, now.Location()); err == nil {
		t, ok = day, true
	} else if age, err := time.ParseDuration(text); err == nil && age >= 0 {
		t, ok = now.Add(-age), true
	} else if days, err := strconv.ParseUint(strings.TrimSuffix(text, "d"), 10, 16); err == nil && strings.HasSuffix(text, "d") {
		t, ok = now.AddDate(0, 0, -int(days)), true
	}
	if !ok {
		return "", face.Failf(face.Usage, "invalid time %q: expected a form such as 2026-12-01, \"2026-12-01 03:12\", 03:12, 7d or 12h", text)
	}
	return t.Format(time.RFC3339Nano), nil
}

func (a *app) printAvailability(r ops.Availability) error {
	if len(r.Resources) == 0 {
		a.Printf("Nothing is recorded for this period.\n")
		return nil
	}
	a.Printf("Measured from %s to %s (%s)\n\n", r.From.Local().Format(time.DateTime), r.To.Local().Format(time.DateTime), availability.FormatSeconds(r.To.Sub(r.From).Seconds()))
	table := tabwriter.NewWriter(a.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "RESOURCE\tUPTIME\tAVAILABILITY\tUNPLANNED\tPLANNED\tUNOBSERVED")
	for _, x := range r.Resources {
		available := "-"
		if x.AvailabilityPercent != nil {
			available = fmt.Sprintf("%.3f%%", *x.AvailabilityPercent)
		}
		fmt.Fprintf(table, "%s\t%.3f%%\t%s\t%s (%d)\t%s (%d)\t%s\n", x.Resource, x.UptimePercent, available, availability.FormatSeconds(x.UnplannedSeconds), x.UnplannedIncidents,
			availability.FormatSeconds(x.PlannedSeconds), x.PlannedIncidents, availability.FormatSeconds(x.UnobservedSeconds))
	}
	if err := table.Flush(); err != nil {
		return err
	}
	a.Printf("\nUPTIME is of the whole period. AVAILABILITY leaves out planned and unobserved time.\n")
	if len(r.Incidents) > 0 {
		a.Printf("\nIncidents:\n")
	}
	for _, x := range r.Incidents {
		kind := "unplanned"
		if x.Planned {
			kind = "planned"
		}
		a.Printf("%s  %-9s  %s\n", x.Start.Local().Format(time.DateTime), kind, availability.Describe(x, time.Local))
	}
	return nil
}

// transitionSlack allows for the clocks of the DC and this node, when transitions are matched to incidents.
const transitionSlack = time.Second

// readMeasured returns what was measured since a time. It is empty if the daemon is too old to measure.
func (a *app) readMeasured(ctx context.Context, since time.Time) (ops.Availability, error) {
	if now := a.Now(); since.After(now) { // the DC's clock is ahead
		since = now
	}
	report, err := client.Do[ops.Availability](ctx, a.Client(), ops.ReadAvailability{From: since.Add(-transitionSlack).Format(time.RFC3339Nano)})
	if errors.Is(err, client.ErrNoRoute) {
		return ops.Availability{}, nil
	}
	return report, err
}

// findIncidents returns the incidents that a transition began, worked on or ended.
func findIncidents(t ops.Transition, r ops.Availability) []ops.Incident {
	return slices.DeleteFunc(slices.Clone(r.Incidents), func(x ops.Incident) bool {
		overlaps := x.End.After(t.Started) && (t.Ended.IsZero() || x.Start.Before(t.Ended))
		// The decisions name the instances of a clone, and not the clone.
		beganOrEnded := x.Start.After(t.Started) || !x.Ongoing && (t.Ended.IsZero() || !x.End.After(t.Ended))
		fences := x.Cause == string(availability.NodeLost) && t.Touches(x.Node)
		return !overlaps || !t.Touches(x.Resource) && !beganOrEnded && !fences
	})
}

// summarizeDowntime names the longest incident that ended during a transition.
func summarizeDowntime(t ops.Transition, r ops.Availability) string {
	ended := slices.DeleteFunc(findIncidents(t, r), func(x ops.Incident) bool { return !x.Recovered || x.End.After(t.Ended.Add(transitionSlack/10)) })
	if len(ended) == 0 {
		return ""
	}
	longest := slices.MaxFunc(ended, func(a, b ops.Incident) int { return cmp.Compare(a.Seconds, b.Seconds) })
	text := fmt.Sprintf("; measured downtime: %s %s", longest.Resource, availability.FormatLength(longest))
	if len(ended) > 1 {
		text += fmt.Sprintf(", and %d more", len(ended)-1)
	}
	return text
}

// printMeasured prints the incidents of a transition. It returns false if the time was not observed.
func (a *app) printMeasured(ctx context.Context, t ops.Transition) (bool, error) {
	report, err := a.readMeasured(ctx, t.Started)
	if err != nil {
		return false, err
	}
	incidents := findIncidents(t, report)
	for i, x := range incidents {
		if i == 0 {
			a.Printf("Measured downtime:\n")
		}
		a.Printf("  %s\n", availability.Describe(x, time.Local))
	}
	return len(incidents) > 0 || slices.ContainsFunc(report.Resources, func(x ops.ResourceAvailability) bool {
		return slices.ContainsFunc(x.Timeline, func(p ops.Period) bool {
			return p.State != "unobserved" && !p.From.After(t.Started) && p.To.After(t.Started)
		})
	}), nil
}
