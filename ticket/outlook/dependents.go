package outlook

import (
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/internal/pure/forecast"
	"mainstay/sched"
	"mainstay/status"
)

// Dependents maps the primitives that need a ticket to whether they need it only to be promoted.
type Dependents map[string]bool

// FindDependents returns the primitives that must be stopped or demoted before a ticket is released.
func FindDependents(root *cib.Elem, now time.Time, ticket string) Dependents {
	dependencies := findDependencies(root, now, ticket)
	if len(dependencies) == 0 {
		return nil
	}
	cluster, out := sched.Unpack(sched.Input{CIB: root, Now: now}), Dependents{}
	for _, d := range dependencies {
		cluster.Within(d.Resource, func(r *status.Resource) {
			if r.Kind == status.Primitive {
				promotedOnly, seen := out[forecast.BaseID(r.ID)]
				out[forecast.BaseID(r.ID)] = d.PromotedOnly && (promotedOnly || !seen)
			}
		})
	}
	return out
}

func findDependencies(root *cib.Elem, now time.Time, ticket string) []resolve.TicketDependency {
	return slices.DeleteFunc(resolve.New(root, now).TicketDependencies(), func(d resolve.TicketDependency) bool {
		return d.Ticket != ticket || d.LossPolicy == "freeze"
	})
}

// Among returns the primitives whose start or promotion would need the ticket.
func (d Dependents) Among(starts, promotes []string) []string {
	var out []string
	for _, id := range starts {
		if promotedOnly, ok := d[forecast.BaseID(id)]; ok && !promotedOnly {
			out = append(out, forecast.BaseID(id))
		}
	}
	for _, id := range promotes {
		if _, ok := d[forecast.BaseID(id)]; ok {
			out = append(out, forecast.BaseID(id))
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// LongestStartDelay is an upper bound for the start-delay of any start, promotion or live
// migration. It includes values whose rules are not in effect.
func LongestStartDelay(root *cib.Elem) time.Duration {
	return longestStartDelayIn(root.Child("configuration"))
}

func longestStartDelayIn(e *cib.Elem) time.Duration {
	text := ""
	switch {
	case e.Name() == "op" && e.Get("name") == "monitor":
		return 0
	case e.Name() == "op":
		text = e.Get("start-delay")
	case e.Name() == "nvpair" && e.Get("name") == "start-delay":
		text = e.Get("value")
	}
	longest, _ := cib.ParseDuration(text) // the scheduler ignores an invalid value too
	for _, kid := range e.Kids() {
		longest = max(longest, longestStartDelayIn(kid))
	}
	return longest
}
