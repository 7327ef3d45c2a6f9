package control

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"mainstay/agent"
	"mainstay/cib"
)

func (s *stage) allowMigration() {
	s.edit(cib.OpModify, "resources", `<primitive id="vip"><meta_attributes id="vm" score="INFINITY">
		<nvpair id="vm1" name="allow-migrate" value="true"/></meta_attributes></primitive>`)
}

// addFollower runs a resource with vip. Its name makes obeyBeside list all its actions.
func (s *stage) addFollower() {
	s.edit(cib.OpCreate, "constraints", `<rsc_order id="o2" first="vip" then="vip_stats"/>`)
	s.edit(cib.OpCreate, "constraints", `<rsc_colocation id="c2" rsc="vip_stats" with-rsc="vip" score="INFINITY"/>`)
	s.edit(cib.OpCreate, "resources", `<primitive id="vip_stats" class="ocf" provider="sim" type="Dummy"/>`)
}

// addGuest runs a migratable vip on n1, without constraints on other resources.
func (s *stage) addGuest() {
	s.edit(cib.OpCreate, "constraints", `<rsc_location id="l1" rsc="vip" node="n1" score="100"/>`)
	s.edit(cib.OpCreate, "resources", `<primitive id="vip" class="ocf" provider="sim" type="Dummy"/>`)
	s.allowMigration()
}

// beginPromotion leaves a slow promotion running on n2, and orders vip after it.
func (s *stage) beginPromotion() Order {
	slowPromotion := strings.Replace(slowApp, `name="start"`, `name="promote"`, 1)
	s.edit(cib.OpCreate, "resources", cloneWith("c", "promotable", "true", slowPromotion))
	s.obey(nil)
	s.setOn("n2", "master-app", "100")
	promote := s.take("app_promote_0")
	s.answer(promote, agent.Pending, agent.Unknown)
	s.edit(cib.OpCreate, "constraints", `<rsc_order id="o1" first="c" first-action="promote" then="vip"
		then-action="start"/>`)
	return promote
}

func (s *stage) expectStopAfterShutdownDelay(running *Order) {
	s.t.Helper()
	minutes, got := 0, s.obeyBeside(running)
	for ; minutes < 20 && got == ""; minutes++ {
		s.wait(time.Minute)
		got = s.obeyBeside(running)
	}
	if minutes != 5 || got != "vip_stop_0 n1" {
		s.t.Errorf("after %d minutes: %q, want only a stop after 5", minutes, got)
	}
}

func TestFollowerOfMigrationWaitsAndKeepsRunning(t *testing.T) {
	s := newStage(t, "", "")
	s.sync(false, 1, 2)
	s.addAddress(true)
	s.allowMigration()
	s.addFollower()
	start := s.beginJoin(cloneWith("c", "notify", "false", slowApp))
	s.moveAddress("n2")
	if got := s.obeyBeside(&start); got != "" {
		t.Errorf("during the start: %s", got)
	}
	s.answer(start, agent.Done, agent.OK)
	if got := s.obeyBeside(nil); !strings.Contains(got, "vip_migrate_to_0") {
		t.Errorf("after the start: %q", got)
	}
}

func TestOverdueShutdownStopsInsteadOfMigrating(t *testing.T) {
	s := newStage(t, "", "")
	s.sync(false, 1, 2)
	s.addAddress(true)
	s.allowMigration()
	start := s.beginJoin(cloneWith("c", "notify", "false", slowApp))
	s.requestShutdown("n1")
	s.expectStopAfterShutdownDelay(&start)
	s.answer(start, agent.Done, agent.OK)
	s.replaceDC() // the last transition ends when n1 leaves
	if got := s.obeyBeside(nil); got != "vip_start_0 n2" {
		t.Errorf("after the start: %q", got)
	}
}

func TestMigrationWaitsForPromotion(t *testing.T) {
	s := newStage(t, "", "")
	s.sync(false, 1, 2)
	s.addGuest()
	s.addFollower()
	promote := s.beginPromotion()
	s.moveAddress("n2")
	s.replaceDC()
	if got := s.obeyBeside(&promote); got != "" {
		t.Errorf("during the promotion: %s", got)
	}
	s.answer(promote, agent.Done, agent.OK)
	if got := s.obeyBeside(nil); !strings.Contains(got, "vip_migrate_to_0") {
		t.Errorf("after the promotion: %q", got)
	}
}

func TestPromotionDelaysShutdownForLimitedTime(t *testing.T) {
	s := newStage(t, "", "")
	s.sync(false, 1, 2)
	s.addGuest()
	promote := s.beginPromotion()
	s.requestShutdown("n1")
	s.replaceDC()
	s.expectStopAfterShutdownDelay(&promote)
}

func TestIndirectlyWaitingMigrationDelaysShutdownForLimitedTime(t *testing.T) {
	s := newStage(t, "", "")
	s.sync(false, 1, 2)
	s.edit(cib.OpCreate, "constraints", `<rsc_order id="o1" first="c" then="fs"/>`)
	s.edit(cib.OpCreate, "constraints", `<rsc_order id="o2" first="fs" then="vip" symmetrical="false"/>`)
	s.edit(cib.OpCreate, "constraints", `<rsc_location id="l2" rsc="fs" node="n1" score="100"/>`)
	s.edit(cib.OpCreate, "resources", `<primitive id="fs" class="ocf" provider="sim" type="Dummy"/>`)
	s.addGuest()
	start := s.beginJoin(cloneWith("c", "notify", "false", slowApp))
	s.requestShutdown("n1")
	s.expectStopAfterShutdownDelay(&start)
}

func TestWaitingMigrationDoesNotDelayPromotion(t *testing.T) {
	s := newTriple(t)
	s.setOn("n1", "master-app", "100")
	s.setOn("n3", "master-app", "10")
	s.edit(cib.OpCreate, "constraints", `<rsc_location id="l3" rsc="vip" node="n3" score="-INFINITY"/>`)
	s.addAddress(true)
	s.allowMigration()
	start := s.beginJoin(cloneWith("c", "promotable", "true", slowApp))
	s.setOn("n1", "standby", "on")
	if got := s.obeyBeside(&start); got != "vip_stop_0 n1" {
		t.Errorf("during the start: %q, want only a stop", got)
	}
	if got := lastOperation(s.root, operation{node: "n3", rsc: "app"}).Get("operation"); got != "promote" {
		t.Errorf("the last operation on n3 is %s, want promote", got)
	}
}

func TestWaitingMigrationDoesNotDelayRecovery(t *testing.T) {
	s := newStage(t, "", "")
	s.sync(false, 1, 2)
	s.addAddress(true)
	s.allowMigration()
	start := s.beginJoin(cloneWith("c", "notify", "false", slowApp))
	s.setOn("n1", "standby", "on")
	s.fail("n1", "app")
	if got := s.obeyBeside(&start); got != "vip_stop_0 n1" {
		t.Errorf("during the start: %q, want only a stop", got)
	}
}

// awaitOrder answers the orders until one has the given task, and reports that one as running.
func (s *stage) awaitOrder(task string) (found Order) {
	s.t.Helper()
	for range 3 {
		s.wait(overtime)
		s.obey(func(o Order) bool {
			if o.Action.Task == task && o.Action.Rsc.ID == "vip" {
				found = o
			}
			return o.Action.Rsc == nil || isJoiner(o) || o.Action == found.Action
		})
		if found.Action != nil {
			s.answer(found, agent.Pending, agent.Unknown)
			return found
		}
	}
	s.t.Fatalf("%s is not ordered", task)
	return found
}

func TestRunningMigrationIsNotReplacedByStop(t *testing.T) {
	s := newStage(t, "", "")
	s.sync(false, 1, 2)
	s.addGuest()
	s.edit(cib.OpModify, "resources", `<primitive id="vip"><operations>
		<op id="vo" name="migrate_to" interval="0" timeout="30min"/></operations></primitive>`)
	s.beginJoin(cloneWith("c", "notify", "false", slowApp))
	s.requestShutdown("n1")
	s.awaitOrder("migrate_to")
	s.edit(cib.OpCreate, "constraints", `<rsc_order id="o1" first="c" then="vip"/>`)
	s.replaceDC()
	for range 7 {
		s.wait(time.Minute)
		done := s.obey(func(o Order) bool { return o.Action.Rsc == nil || isJoiner(o) || o.Action.Task == "migrate_to" })
		if slices.Contains(done, "vip_stop_0 n1") {
			t.Fatal("vip was stopped during its migration")
		}
	}
}

func TestStoppingResourceIsNotMigrated(t *testing.T) {
	s := newStage(t, "", "")
	s.sync(false, 1, 2)
	s.addGuest()
	s.obey(nil)
	s.edit(cib.OpCreate, "constraints", `<rsc_location id="b1" rsc="vip" node="n1" score="-INFINITY"/>`)
	s.edit(cib.OpCreate, "constraints", `<rsc_location id="b2" rsc="vip" node="n2" score="-INFINITY"/>`)
	s.replaceDC() // plans with both bans
	stop := s.awaitOrder("stop")
	s.edit(cib.OpDelete, "constraints", `<rsc_location id="b2"/>`)
	s.edit(cib.OpCreate, "resources", `<primitive id="other" class="ocf" provider="sim" type="Dummy"/>`) // cannot wait
	if got := s.obeyBeside(&stop); got != "" {
		t.Errorf("during the stop: %s", got)
	}
	s.answer(stop, agent.Done, agent.OK)
	if got := s.obeyBeside(nil); got != "vip_start_0 n2" {
		t.Errorf("after the stop: %q", got)
	}
}

func TestFailureOnThirdNodeDoesNotStopWaitingMigration(t *testing.T) {
	for name, cause := range map[string]func(*stage){
		"move":    func(s *stage) { s.moveAddress("n2") },
		"standby": func(s *stage) { s.setOn("n1", "standby", "on") },
		"no restart": func(s *stage) { // only then does the scheduler still plan a migration
			s.moveAddress("n2")
			s.edit(cib.OpCreate, "constraints", `<rsc_location id="l4" rsc="c" node="n3" score="-INFINITY"/>`)
		},
	} {
		s := newTriple(t)
		s.edit(cib.OpCreate, "constraints", `<rsc_location id="l3" rsc="vip" node="n3" score="-INFINITY"/>`)
		s.addAddress(true)
		s.allowMigration()
		start := s.beginJoin(cloneWith("c", "interleave", "true", slowApp))
		cause(s)
		s.fail("n3", "app")
		if got := s.obeyBeside(&start); got != "" {
			t.Errorf("%s: during the start: %s", name, got)
		}
	}
}

func TestFollowerThatStartedWithShutdownKeepsRunning(t *testing.T) {
	s := newStage(t, "", "")
	s.sync(false, 1, 2)
	s.addAddress(true)
	s.allowMigration()
	s.addFollower()
	requested := strconv.FormatInt(s.at().Wall.Unix(), 10) // in the same second as the starts
	start := s.beginJoin(cloneWith("c", "notify", "false", slowApp))
	s.setOn("n1", "shutdown", requested)
	if got := s.obeyBeside(&start); got != "" {
		t.Errorf("during the start: %s", got)
	}
}
