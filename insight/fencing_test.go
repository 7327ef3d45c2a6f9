package insight

import (
	"testing"
	"time"

	"mainstay/ops"
	"mainstay/sched"
)

func TestFailedAttemptBelongsToThisLoss(t *testing.T) {
	now := time.Date(2026, 11, 21, 3, 2, 0, 0, time.UTC)
	yesterday := now.Add(-24 * time.Hour)
	ended := func(action string, at time.Time, ok bool) ops.Fencing {
		return ops.Fencing{Node: "n2", Action: action, Ended: at, Done: true, OK: ok, Output: "refused"}
	}
	failed, old := ended("reboot", now, false), ended("reboot", yesterday, false)
	for _, c := range []struct {
		name, want string
		live       Live
	}{
		{"retrying", "; the last attempt failed at 03:02:00: refused", Live{Fencing: []ops.Fencing{{Node: "n2", Action: "reboot"}, failed},
			History: []ops.Transition{{Outcome: "stopped", Ended: now}, {Outcome: "complete", Ended: yesterday}}}},
		{"unresolved since yesterday", "; the last attempt failed at 2026-11-20 03:02:00: refused", Live{Fencing: []ops.Fencing{old}}},
		{"fenced since", "", Live{Fencing: []ops.Fencing{ended("reboot", yesterday.Add(time.Minute), true), old}}},
		{"returned since", "", Live{Fencing: []ops.Fencing{old}, History: []ops.Transition{{Outcome: "complete", Ended: yesterday.Add(time.Hour)}}}},
		{"unfencing", "", Live{Fencing: []ops.Fencing{ended("on", now, false)}}},
	} {
		x := explainer{in: sched.Input{Now: now}, live: c.live}
		if got := x.describeFailedAttempt("n2"); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestLastFencing(t *testing.T) {
	now := time.Date(2026, 11, 21, 3, 2, 0, 0, time.UTC)
	fenced := ops.Fencing{Node: "n2", Action: "reboot", Device: "pdu", Client: "admin", Origin: "n1", Started: now, Ended: now, Done: true, OK: true}
	unfenced := fenced
	unfenced.Action, unfenced.Device = "on", "scsi"
	transition := func(offset time.Duration, why string) ops.Transition {
		return ops.Transition{Started: now.Add(offset), Ended: now.Add(offset + time.Second/2), Summary: []string{"Fence (reboot) n2 '" + why + "'"}}
	}
	old := transition(-time.Hour, "db failed there")
	const text = "; it was fenced at 03:02:00 by pdu at the request of admin on n1"
	for _, c := range []struct {
		name, want string
		live       Live
	}{
		{"unfenced since", text, Live{Fencing: []ops.Fencing{unfenced, fenced}}},
		{"by hand, after an earlier fencing", text, Live{Fencing: []ops.Fencing{fenced}, History: []ops.Transition{old}}},
		{"by a transition in the same second", text + ", because web failed there, and recovering it requires fencing",
			Live{Fencing: []ops.Fencing{fenced}, History: []ops.Transition{transition(time.Second/4, "web failed there"), old}}},
	} {
		x := explainer{in: sched.Input{Now: now}, live: c.live}
		if got := x.lastFencing("n2"); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
