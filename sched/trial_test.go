package sched

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

const trialTime = 1700000000

// failures are the attributes of an operation that last failed some seconds ago.
func failures(node, op, count string, ago int) string {
	return fmt.Sprintf("attr %s fail-count-app#%s %s\nattr %[1]s last-failure-app#%[2]s %[4]d\n",
		node, op, count, trialTime-ago)
}

type trialCase struct{ name, story, want string }

func checkTrials(t *testing.T, cases []trialCase) {
	for _, c := range cases {
		in := Input{CIB: tell("option stonith-enabled false\nnodes a b\n" + c.story), Now: time.Unix(trialTime, 0)}
		var planner Planner
		for _, res := range []*Result{Schedule(in), planner.Schedule(in), planner.Schedule(in)} {
			var work []string
			for _, a := range res.Graph.Work() {
				if a.Task == "start" || a.Task == "promote" || a.Task == "clear_failcount" {
					work = append(work, a.Task+" "+a.Rsc.ID+" "+a.Node)
				}
			}
			slices.Sort(work)
			if got := strings.Join(work, ", "); got != c.want {
				t.Errorf("%s: got %q, want %q", c.name, got, c.want)
				break
			}
		}
	}
}

const primaryOnA = "rsc db\nclone dbs db promotable=true\nran db a promote 0\nran db b start 0\n" +
	"attr a master-db 10\nattr b master-db 5\ncolocation c app dbs INFINITY with-rsc-role=Promoted\n"

func TestMoveAfterFailures(t *testing.T) {
	const (
		app     = "rsc app mon=10s move-after-failures=3 resource-stickiness=100\n"
		crashed = "ran app a start 0\nran app a monitor 7 10000\n"
		ip      = "rsc ip resource-stickiness=100\nran ip a start 0\n"
		home    = "location l app a INFINITY\n"
		monitor = "monitor_10000"
	)
	third := failures("a", monitor, "3", 0)
	loop := app + crashed + third
	checkTrials(t, []trialCase{
		{"second failure", app + crashed + failures("a", monitor, "2", 0), "start app a"},
		{"third failure", loop, "start app b"},
		{"not set", "rsc app mon=10s\n" + crashed + third, "start app a"},
		{"overridden", loop + "set app migration-threshold=5", "start app a"},
		{"preferred node", loop + home, "start app b"},
		{"between stop and start", loop + home + "ran app a stop 0", "start app b"},
		{"no early return", app + third + home + "ran app b start 0", ""},
		{"later return", app + failures("a", monitor, "3", 600) + home + "ran app b start 0", "start app a"},
		{"recovered in place", app + third + "ran app a start 0", ""},
		{"last node", loop + "standby b", "start app a"},
		{"frozen", loop + "noquorum\noption no-quorum-policy freeze", "start app a"},
		{"fails everywhere", loop + failures("b", monitor, "3", 30), "start app a"},
		{"failed elsewhere long ago", loop + failures("b", monitor, "300", 600), "start app b"},
		{"failed stop", loop + "ran app a stop 1", ""},
		{"group", loop + ip + "group g ip app", "start app b, start ip b"},
		{"confined group", loop + ip + "group g ip app\nlocation l ip b -INFINITY", "start app a"},
		{"confined dependent", loop + ip + "colocation c ip app INFINITY\nlocation l ip b -INFINITY", "start app a"},
		{"beside a primary", loop + primaryOnA, "start app a"},
		{"address of a clone", loop + ip + "ran app b start 0\nclone apps app\ncolocation c ip apps INFINITY",
			"start app a, start ip b"},
	})
}

func TestRetryStartAfter(t *testing.T) {
	const app, ip = "rsc app retry-start-after=60s\n", "rsc ip resource-stickiness=100\nran ip a start 0\n"
	failed := func(node string, code, ago int) string {
		return fmt.Sprintf("ran app %s start %d\nran app %[1]s stop 0\n", node, code) +
			failures(node, "start_0", "INFINITY", ago)
	}
	down := failed("a", 1, 60) + failed("b", 1, 90)
	checkTrials(t, []trialCase{
		{"oldest first", app + down, "clear_failcount app b"},
		{"not set", "rsc app\n" + down, ""},
		{"overridden", app + down + "set app failure-timeout=0", ""},
		{"too early", app + failed("a", 1, 59) + failed("b", 1, 90), ""},
		{"running elsewhere", app + failed("a", 1, 90) + "ran app b start 0", ""},
		{"disabled", app + down + "set app target-role=Stopped", ""},
		{"maintenance", app + down + "option maintenance-mode true", ""},
		{"no quorum", app + down + "noquorum", ""},
		{"hard error", app + failed("a", 1, 60) + failed("b", 5, 90), "clear_failcount app a"},
		{"fatal error", app + failed("a", 1, 60) + failed("b", 6, 90), ""},
		{"on-fail=stop", "rsc app retry-start-after=60s on-fail:start=stop\n" + down, ""},
		{"failed stop", app + down + "ran app a stop 1\n" + failures("a", "stop_0", "INFINITY", 60), ""},
		{"its address moves", app + down + "rsc ip ocf:heartbeat:IPaddr2\nran ip a start 0\ngroup g ip app",
			"clear_failcount app b"},
		{"another service stays", app + down + ip + "group g ip app", "clear_failcount app a"},
		{"its primary stays", app + down + primaryOnA, "clear_failcount app a"},
		{"clone", app + down + "clone apps app", "clear_failcount app b"},
		{"replicas", app + down + "clone apps app promotable=true", ""},
		{"peers", "rsc app ocf:mainstay:galera retry-start-after=60s\n" + down + "clone apps app", ""},
	})
}
