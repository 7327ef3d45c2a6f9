package nova_test

import (
	"strings"
	"testing"
	"time"

	"mainstay/internal/ra/nova/novatest"
)

const (
	failedSpawn = "in _do_rebuild_instance\nin _rebuild_default_impl\nin spawn"
	failedClaim = "in _error_out_instance_on_exception\n    raise error.inner_exception"
	failedSave  = "in _do_rebuild_instance\n    instance.save(expected_task_state=[task_states.REBUILD_SPAWNING])"
)

// newRetriedCloud has an instance whose evacuations to compute3 have failed. The scheduler prefers compute2.
func newRetriedCloud(tracebacks ...string) *novatest.Cloud {
	c := newFailedCloud(1, "compute2", "compute3")
	c.Instances[0].State = "error"
	for _, traceback := range tracebacks {
		c.Migrations = append(c.Migrations, &novatest.Migration{Instance: "compute1-1", Source: "compute1", Destination: "compute3",
			Status: "failed", Traceback: traceback, Created: time.Now(), Updated: time.Now()})
		age(c, 2*time.Minute)
	}
	return c
}

func TestRetryAfterFailedRebuild(t *testing.T) {
	for _, c := range []struct {
		tracebacks   []string
		fenced, want string
	}{
		{[]string{failedSpawn, failedClaim}, "compute1", "compute2"},
		{[]string{failedSave}, "compute1", "compute3"},
		{[]string{failedSave, failedClaim}, "compute1", "compute3"},
		{[]string{failedSpawn, ""}, "compute1", "compute3"}, // the event was not saved either
		{[]string{failedSpawn + "\nin _wait_for_boot"}, "compute1", "compute3"},
		{[]string{failedSave}, "compute1 compute3", "compute2"},
	} {
		cloud := newRetriedCloud(c.tracebacks...)
		evacuate(t, open(t, cloud), hoursAgo(1), "1 0 0 0", strings.Fields(c.fenced)...)
		cloud.Change(func() {
			if got := cloud.Migrations[len(c.tracebacks)].Destination; got != c.want {
				t.Errorf("%q: the retry went to %s", c, got)
			}
		})
	}
}

// The failed host must not return to an instance that may be running elsewhere.
func TestLeftoverGuestHoldsHost(t *testing.T) {
	for first, want := range map[string]string{failedSave: "0 1 1 0", failedSpawn: "0 0 0 1"} {
		cloud := newRetriedCloud(strings.Split(first+strings.Repeat("|"+failedClaim, 9), "|")...)
		evacuate(t, open(t, cloud), hoursAgo(1), want, "compute1")
	}
}

func TestRefusedRetryHoldsHost(t *testing.T) {
	c := newRetriedCloud(failedSave)
	c.Instances[0].Image = "broken"
	cloud := open(t, c)
	if p, err := cloud.Evacuate(t.Context(), describeFailure(t, cloud, hoursAgo(1), "compute1")); err == nil || p.Done() {
		t.Errorf("progress %+v, %v; want a pending instance and the refusal", p, err)
	}
}

func TestStatusOfPinnedRetry(t *testing.T) {
	for traceback, want := range map[string]string{failedSave: "may be running on compute3", failedSpawn: "may lack capacity"} {
		c := newRetriedCloud(traceback)
		c.Migrations[0].Updated = time.Now()
		cloud := open(t, c)
		p, err := cloud.Evacuate(t.Context(), describeFailure(t, cloud, hoursAgo(1), "compute1"))
		if err != nil || len(p.Stuck) != 1 || !strings.Contains(p.Stuck[0], want) {
			t.Errorf("progress %+v, %v; want %q", p, err, want)
		}
	}
}

func TestRetryAfterSecondFencing(t *testing.T) {
	for name, c := range map[string]struct {
		traceback, status, destination string // the last two describe another record
		age                            time.Duration
		want                           string
	}{
		"guest left":          {failedSave, "error", "", time.Minute, "compute3"},
		"no event":            {"", "error", "", time.Minute, "compute3"},
		"no guest left":       {failedSpawn, "error", "", time.Minute, "compute2"},
		"moved since":         {failedSave, "done", "compute3", time.Minute, "compute2"},
		"moved and cleaned":   {failedSave, "completed", "compute3", time.Minute, "compute2"},
		"moved before":        {failedSave, "completed", "compute3", time.Hour, "compute3"},
		"lost request closed": {failedSave, "completed", "", time.Minute, "compute3"},
	} {
		// Enough failures to end the attempts, if they still counted.
		cloud := newRetriedCloud(strings.Split(c.traceback+strings.Repeat("|"+failedClaim, 9), "|")...)
		cloud.Migrations = append(cloud.Migrations, &novatest.Migration{Instance: "compute1-1", Source: "compute1",
			Destination: c.destination, Status: c.status,
			Created: time.Now().Add(-c.age), Updated: time.Now().Add(-time.Minute)})
		evacuate(t, open(t, cloud), time.Now(), "1 0 0 0", "compute1")
		cloud.Change(func() {
			if got := cloud.Migrations[len(cloud.Migrations)-1].Destination; got != c.want {
				t.Errorf("%s: the retry went to %s, want %s", name, got, c.want)
			}
		})
	}
}

func TestLeftoverGuestIsNotAbandoned(t *testing.T) {
	for name, change := range map[string]func(*novatest.Cloud){
		"excluded":   func(c *novatest.Cloud) { c.Marked["large"] = true },
		"no host up": func(c *novatest.Cloud) { c.Patience = 0 },
	} {
		t.Run(name, func(t *testing.T) {
			for traceback, want := range map[string]string{failedSave: "1 0 0 0", failedSpawn: "0 0 0 1"} {
				c := newRetriedCloud(traceback)
				change(c)
				evacuate(t, open(t, c), time.Now(), want, "compute1")
			}
		})
	}
}
