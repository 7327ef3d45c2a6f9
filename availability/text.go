package availability

import (
	"fmt"
	"strings"
	"time"

	"mainstay/ops"
)

// exact is the largest uncertainty, in seconds, that is not shown as a range.
const exact = 0.1

// FormatSeconds writes a measured duration.
func FormatSeconds(s float64) string {
	switch {
	case s == 0:
		return "0 s"
	case s < 1:
		return fmt.Sprintf("%.3f s", s)
	case s < 600:
		return fmt.Sprintf("%.1f s", s)
	case s < 3600:
		return fmt.Sprintf("%d min %02d s", int(s)/60, int(s)%60)
	case s < 48*3600:
		return fmt.Sprintf("%d h %02d min", int(s)/3600, int(s)%3600/60)
	}
	return fmt.Sprintf("%d d %02d h", int(s)/86400, int(s)%86400/3600)
}

// FormatLength writes the length of an incident, as a range if parts of it were not observed.
func FormatLength(x ops.Incident) string {
	switch {
	case !x.Recovered:
		return "at least " + FormatSeconds(x.Seconds)
	case x.MaxSeconds-x.Seconds > exact:
		return FormatSeconds(x.Seconds) + " to " + FormatSeconds(x.MaxSeconds)
	}
	return FormatSeconds(x.Seconds)
}

// Describe writes an incident as a sentence, with times in the given zone.
func Describe(x ops.Incident, zone *time.Location) string {
	text := fmt.Sprintf("%s was down for %s: %s", x.Resource, FormatLength(x), describeCause(x))
	if x.Ongoing {
		text = fmt.Sprintf("%s has been down for %s: %s", x.Resource, FormatSeconds(x.Seconds), describeCause(x))
	}
	var phases []string
	for _, p := range x.Phases {
		phases = append(phases, p.Name+" "+FormatSeconds(p.Seconds))
	}
	if len(phases) > 1 {
		text += " (" + strings.Join(phases, ", ") + ")"
	}
	if from, to := x.Earliest.In(zone), x.Start.In(zone); to.Sub(from).Seconds() > exact {
		layout := "15:04:05.0"
		if from.Format(time.DateOnly) != to.Format(time.DateOnly) {
			layout = time.DateTime
		}
		text += fmt.Sprintf("; it went down between %s and %s", from.Format(layout), to.Format(layout))
	}
	return text
}

func describeCause(x ops.Incident) string {
	switch Cause(x.Cause) {
	case NodeLost:
		return "node " + x.Node + " was lost"
	case Failed:
		if x.Node == "" {
			return "it failed"
		}
		return fmt.Sprintf("it failed on %s (%s)", x.Node, x.Detail)
	case Dependency:
		return "interrupted after " + x.Detail
	case Rescheduled:
		return "the scheduler stopped or moved the resource although the configuration had not changed"
	case Ticket:
		return "it had to start after this site received its ticket"
	case FoundStopped:
		return "it was found stopped after an unobserved period"
	case Disabled:
		return "it was disabled"
	case Standby:
		return "node " + x.Node + " was put in standby"
	case Shutdown:
		return "node " + x.Node + " was shut down"
	case Configuration:
		if x.Detail == "" {
			return "the configuration was changed"
		}
		return "the configuration was changed by " + x.Detail
	}
	return x.Cause
}
