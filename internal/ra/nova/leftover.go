package nova

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/gophercloud/gophercloud/v2/openstack/compute/v2/instanceactions"
)

// actionLead is how long before its migration Nova may have recorded the action of an evacuation.
const actionLead = 30 * time.Second

// findLeftoverHost returns the host on which a failed evacuation may have left an instance running,
// or "". Nova does not destroy the guest if it cannot save the instance after starting it. A retry
// elsewhere would then give the disks two writers, but that host refuses it while it has the guest.
// The guest outlives another fencing of the source, so the whole history counts.
func (c *Cloud) findLeftoverHost(ctx context.Context, f Failure, history migrations, id string) string {
	failed := history.findUnresolvedFailures(f.Host, id)
	since := f.Since
	for _, m := range failed {
		if requested := m.created.Add(-actionLead); requested.Before(since) {
			since = requested
		}
	}
	alive := failed.filter(func(m migration) bool { return m.destination != "" && !slices.Contains(f.Fenced, m.destination) })
	if len(alive) == 0 || c.failedBeforeStart(ctx, id, since, len(failed)) {
		return ""
	}
	// All attempts after such a failure have gone to the same host.
	return slices.MaxFunc(alive, func(a, b migration) int { return a.updated.Compare(b.updated) }).destination
}

// failedBeforeStart is true only if an instance's events account for that many failed evacuations
// since a time, and show that none of them left a guest.
func (c *Cloud) failedBeforeStart(ctx context.Context, id string, since time.Time, failures int) bool {
	pages, err := instanceactions.List(c.compute, id, nil).AllPages(ctx)
	if err != nil {
		return false
	}
	actions, err := instanceactions.ExtractInstanceActions(pages)
	if err != nil {
		return false
	}
	for _, action := range actions {
		if action.Action != "evacuate" || action.StartTime.Before(since.Truncate(time.Second)) {
			continue
		}
		detail, err := instanceactions.Get(ctx, c.compute, id, action.RequestID).Extract()
		if err != nil || detail.Events == nil {
			return false
		}
		for _, event := range *detail.Events {
			if event.Event != "compute_rebuild_instance" || event.Result != "Error" {
				continue
			}
			if !leavesNoGuest(event.Traceback) {
				return false
			}
			failures--
		}
	}
	return failures <= 0
}

// leavesNoGuest recognizes a rebuild that was rolled back for lack of capacity or by a server group's
// policy, and a failed start, which the driver cleans up. Only the traceback distinguishes these.
func leavesNoGuest(traceback string) bool {
	return strings.Contains(traceback, "raise error.inner_exception") ||
		strings.Contains(traceback, "in _rebuild_default_impl") && !strings.Contains(traceback, "in _wait_for_boot")
}
