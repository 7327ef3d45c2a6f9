package hang

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/internal/pure/forecast"
	"mainstay/sched"
	"mainstay/shell/crm"
)

// observe follows a service that has answered once, and then no more. It ends at the first hang.
func observe(d *Detector, samples int, change func(*Sample)) (c Condition) {
	s := Sample{Main: 7, Reply: Answered, Activity: Activity{Demand: time.Second}}
	d.Observe(s)
	for i := 0; i < samples && !c.IsHung(); i++ {
		s.At, s.Reply = s.At+Interval, Awaited
		change(&s)
		c = d.Observe(s)
	}
	return c
}

func TestConditions(t *testing.T) {
	stop := func(s *Sample) { s.Stopped.PID = 8 }
	sleep := func(s *Sample) { s.Demand += time.Millisecond }
	compute := func(s *Sample) { s.Demand += Interval }
	for name, c := range map[string]struct {
		samples int
		change  func(*Sample)
		want    Condition
	}{
		"stopped":                {5, stop, Stopped},
		"stopped briefly":        {4, stop, Unsuspected},
		"one worker stopped":     {5, func(s *Sample) { stop(s); s.Reply = Answered }, Stopped},
		"throttled with signals": {99, func(s *Sample) { stop(s); compute(s); s.Stopped.CPU++ }, Busy},
		"stopped, unkillable":    {999, func(s *Sample) { stop(s); s.InKernel = true }, InKernel},
		"the node stalls":        {9, func(s *Sample) { stop(s); s.At += time.Minute }, Unsuspected},
		"deadlocked":             {45, sleep, Deadlocked},
		"asleep for a while":     {44, sleep, Silent},
		"computing":              {500, compute, Busy},
		"computing endlessly":    {999, compute, Silent},
		"never scheduled":        {500, func(s *Sample) { s.Runnable = true }, Busy},
		"slow disk":              {999, func(s *Sample) { s.InKernel = s.At%(10*Interval) == 0 }, InKernel},
		"debugged":               {999, func(s *Sample) { s.Traced = true }, Traced},
		"no statistics":          {999, func(s *Sample) { s.Demand = 0 }, Silent},
		"still starting":         {999, func(s *Sample) { s.Main = 9 }, Unsuspected},
		"not listening":          {999, func(s *Sample) { s.Reply = Untested }, Unsuspected},
	} {
		if got := observe(&Detector{}, c.samples, c.change); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
	if got := observe(&Detector{Dependent: true}, 999, sleep); got != Silent {
		t.Errorf("a service that waits for another %s", got)
	}
}

func TestKillsEnd(t *testing.T) {
	var d Detector
	for range MaxKills {
		if d.IsExhausted() {
			t.Fatal("gave up too soon")
		}
		d.RecordKill()
	}
	for range 2 * forgiveAfter {
		d.Observe(Sample{Main: 7, Stopped: Progress{PID: 7}})
	}
	if !d.IsExhausted() {
		t.Error("time alone has renewed the kills")
	}
	if observe(&d, forgiveAfter, func(s *Sample) { s.Reply = Answered }); d.IsExhausted() {
		t.Error("the kills still count after a healthy hour")
	}
}

func TestReportNamesTheCulprit(t *testing.T) {
	api := Finding{Name: "api", Resources: []string{"api"}, Dependent: true, Condition: Silent}
	broker := Finding{Name: "mq", Resources: []string{"mq"}, Condition: Stopped}
	r := Report{api, broker}
	if r.String() != broker.String() || r.Excuse("api") != r.String() || r.Excuse("mq") != "" {
		t.Errorf("the report is %q, and the excuse %q", r, r.Excuse("api"))
	}
	if why := (Report{api}).Excuse("api"); why != "" {
		t.Errorf("silence without a cause is excused: %s", why)
	}
	if api.Condition = Busy; (Report{api}).Excuse("api") == "" {
		t.Error("a busy service has no excuse")
	}
}

func TestAdmit(t *testing.T) {
	const broker = "primitive mq systemd:mq op monitor interval=9"
	now := time.Unix(1_700_000_000, 0)
	load := func(root *cib.Elem, text string) *cib.Elem {
		root, _, problems := crm.Load(text, root, crm.Update)
		if cib.HasErrors(problems) {
			t.Fatal(problems)
		}
		return root
	}
	root := load(cib.Empty(), "node 1: n1\nproperty stonith-enabled=false\n"+broker+"\nclone mqs mq")
	started, err := forecast.After(root.With("have-quorum", "1").With("dc-uuid", "1"), now, forecast.NodeReturn("n1"))
	if err != nil {
		t.Fatal(err)
	}
	expect := func(root *cib.Elem, node, want string) {
		t.Helper()
		cluster := sched.Unpack(sched.Input{CIB: root, Now: now})
		_, err := Admit(cluster, resolve.New(root, now), node, []string{"x", "mq"})
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
	expect(started.CIB, "n1", "<nil>")
	expect(started.CIB, "n2", "has not started")
	expect(started.CIB.With("have-quorum", "0"), "n1", "no quorum")
	for change, want := range map[string]string{
		"property maintenance-mode=true":         "maintenance",
		"node 1: n1 attributes maintenance=true": "maintenance",
		"clone mqs mq meta is-managed=false":     "unmanaged",
		"clone mqs mq meta maintenance=true":     "unmanaged",
		broker + " on-fail=fence":                "on-fail=fence",
		broker + " enabled=false":                "no monitor",
	} {
		expect(load(started.CIB, change), "n1", want)
	}
}
