package errand

import (
	"fmt"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/intent"
	"mainstay/internal/pure/forecast"
	"mainstay/internal/pure/switchover"
	"mainstay/status"
)

// handoverBanID begins like the ban of an ordinary restart, which an older DC lifts after the stop.
const handoverBanID = intent.ErrandID + string(Restart) + "-handover."

// HandoverEdits returns the edits that must accompany a change that moves a promoted role. Some agents,
// such as SAP HANA's, leave a demoted server writable. Unless the demotion is known to be real, the old
// primary is therefore stopped until its successor is promoted.
func HandoverEdits(root *cib.Elem, change []cib.Edit, now time.Time, limit time.Duration) ([]cib.Edit, error) {
	if !HasPromotable(root, now) {
		return nil, nil
	}
	outcome, err := forecast.After(root, now, forecast.Edits(change))
	if err != nil {
		return nil, fmt.Errorf("predict the new roles: %w", err)
	}
	before, after := outcome.Plans[0].Status, outcome.Status
	config := resolve.New(root, now)
	var edits []cib.Edit
	for _, r := range before.Resources {
		from, to := before.Active(r.ID, status.Promoted), after.Active(r.ID, status.Promoted)
		if !r.Promotable || len(from) != 1 || len(to) != 1 || from[0] == to[0] ||
			!slices.Contains(after.Active(r.ID, ""), from[0]) || switchover.DemotesForReal(r, config) {
			continue
		}
		id := handoverBanID + r.ID
		banned, err := cib.Apply(root, append(slices.Clone(change), banEdit(id, r.ID, from[0], now.Add(time.Hour))))
		if err != nil {
			return nil, fmt.Errorf("plan the stop of %s on %s: %w", r.ID, from[0], err)
		}
		edits = append(edits, banEdit(id, r.ID, from[0], now.Add(limit+sumTimeouts(forecast.Next(banned, now)))))
	}
	return edits, nil
}

// HasPromotable is a quick test for a promotable clone.
func HasPromotable(root *cib.Elem, now time.Time) bool {
	return slices.ContainsFunc(resolve.New(root, now).Resources(), func(r *resolve.Resource) bool {
		return r.Elem().Name() == "master" || r.Elem().Name() == "clone" && option.Promotable.Get(r.Meta())
	})
}

// awaitsHandover keeps the ban of an old primary until the cluster is at rest, because the scheduler
// starts instances before it promotes one. A move outlasts the ban, to see whether the role would return.
func (e Errand) awaitsHandover(list []Errand, in Input) bool {
	if e.ofHandover {
		return in.Rest == Busy
	}
	return e.Kind == Move && slices.ContainsFunc(list, func(other Errand) bool { return other.ofHandover })
}
