package journal

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/lrm"
)

// daemon is an executor with its journal.
type daemon struct {
	t       *testing.T
	m       *lrm.Machine
	j       *Journal
	file    []byte
	runs    []lrm.Run
	answers []lrm.Answer
	orders  int
}

func start(t *testing.T, previous *Previous) *daemon {
	d := &daemon{t: t, m: lrm.New(lrm.Config{NodeID: "1", NodeName: "n1"})}
	d.j = Open("boot", previous, d.m, time.Second, 100)
	d.step(lrm.Tick{})
	return d
}

func (d *daemon) restart() *daemon { return start(d.t, &Previous{File: slices.Clone(d.file)}) }

func (d *daemon) step(in lrm.Input) {
	effects := d.m.Step(time.Second, in)
	if w, ok := d.j.Sync(); ok {
		d.file = w.Apply(d.file)
	}
	for _, x := range effects {
		switch x := x.(type) {
		case lrm.Run:
			d.runs = append(d.runs, x)
		case lrm.Answer:
			d.answers = append(d.answers, x)
		}
	}
}

func order(op, volume string) lrm.Order {
	return lrm.Order{Rsc: "db", Agent: agent.Name{Class: "lsb", Type: "db"}, Op: op, Params: []cib.Attr{{Name: "volume", Value: volume}}}
}

func (d *daemon) order(op, volume string) {
	o, want := order(op, volume), agent.OK
	if op == "monitor" {
		want = agent.NotRunning
	}
	d.orders++
	o.Key = fmt.Sprintf("1:%d:%d:dc", d.orders, want)
	d.step(o)
}

func (d *daemon) lastRun() agent.Call {
	d.t.Helper()
	if len(d.runs) == 0 {
		d.t.Fatal("no agent was run")
	}
	return d.runs[len(d.runs)-1].Call
}

func (d *daemon) finish(r agent.Result) {
	d.t.Helper()
	d.lastRun()
	d.step(lrm.Done{Tag: d.runs[len(d.runs)-1].Tag, Result: r})
}

func (d *daemon) do(op string, rc agent.Code) *daemon {
	d.order(op, "a")
	d.finish(agent.Result{RC: rc})
	return d
}

// want compares the last operation of db, as "operation status:rc".
func (d *daemon) want(last string) {
	d.t.Helper()
	got := ""
	if op := d.m.History().Child("lrm_resources").ChildID("lrm_resource", "db").ChildID("lrm_rsc_op", "db_last_0"); op != nil {
		got = op.Get("operation") + " " + op.Get("op-status") + ":" + op.Get("rc-code")
	}
	if got != last {
		d.t.Errorf("the last operation is %q, want %q", got, last)
	}
}

func TestHistoryIsRestored(t *testing.T) {
	d := start(t, nil).do("start", agent.OK).do("stop", agent.GenericError)
	next := d.restart().restart()
	if next.j.State() != Complete || len(next.runs) > 0 || next.m.History().String() != d.m.History().String() {
		t.Errorf("state %c, runs %v, history %s, want %s", next.j.State(), next.runs, next.m.History(), d.m.History())
	}
	next.do("stop", agent.OK).step(lrm.Cleared{Rsc: "db"})
	next.restart().want("")
}

func TestStopUsesTheParametersOfTheStart(t *testing.T) {
	d := start(t, nil).do("start", agent.OK).restart()
	if d.order("stop", "b"); d.lastRun().Param("volume") != "a" {
		t.Errorf("the stop is %+v", d.lastRun())
	}
}

func TestRunningOperationIsCollected(t *testing.T) {
	for _, op := range []string{"start", "stop", "promote", "demote"} {
		for _, rc := range []agent.Code{agent.OK, agent.GenericError} {
			d := start(t, nil).do("start", agent.OK)
			d.order(op, "a")
			next := d.restart().restart()
			if c := next.lastRun(); !c.Collect || c.RunID == "" || c.RunID != d.lastRun().RunID || len(next.runs) != 1 {
				t.Fatalf("%s: the next daemon runs %+v", op, next.runs)
			}
			next.finish(agent.Result{RC: rc})
			next.want(fmt.Sprintf("%s 0:%d", op, rc))
		}
	}
}

func TestOperationWithoutProcess(t *testing.T) {
	none := agent.Result{Status: agent.ExecError, RC: agent.GenericError, NoProcess: true}
	d := start(t, nil)
	d.order("start", "a")
	d = d.restart()
	d.finish(none)
	d.want("start 4:1")

	d.order("stop", "a")
	d = d.restart()
	if d.finish(none); len(d.runs) != 2 || d.lastRun().Collect {
		t.Fatalf("the stop is not repeated: %+v", d.runs)
	}
	d.finish(agent.Result{})
	d.want("stop 0:0")
}

func TestInactiveResourcesAreNotWritten(t *testing.T) {
	if d := start(t, nil).do("monitor", agent.NotRunning); len(d.file) != headerSize {
		t.Errorf("the journal is %s", d.file)
	}
}

func TestCompaction(t *testing.T) {
	d := start(t, nil)
	for range 500 {
		d.do("stop", agent.OK).do("start", agent.OK)
	}
	if len(d.file) > 2*minCompaction {
		t.Errorf("the journal has grown to %d bytes", len(d.file))
	}
	d.restart().want("start 0:0")
}

func TestEveryDamageIsNoticed(t *testing.T) {
	file := start(t, nil).do("start", agent.OK).do("stop", agent.GenericError).file
	damaged := [][]byte{nil, Open("another", nil, lrm.New(lrm.Config{}), 0, 0).Reset().Apply(nil)}
	for i := range file {
		if i > headerSize && i%17 != 0 && file[i] != '\n' && file[i-1] != '\n' { // within a line, a sample is enough
			continue
		}
		flipped := slices.Clone(file)
		flipped[i] ^= 1
		damaged = append(damaged, file[:i], flipped)
	}
	for _, f := range damaged {
		d := start(t, &Previous{File: f})
		if d.j.State() != Lost || d.j.Problem() == nil || d.restart().j.State() != Lost {
			t.Fatalf("state %c after reading\n%s", d.j.State(), f)
		}
	}
}

func TestInterruptedAppendIsIgnored(t *testing.T) {
	d := start(t, nil).do("start", agent.OK)
	d.file = append(d.file, `0badc0de {"Rsc":"db","Hist`...)
	if d = d.restart(); d.j.State() != Complete {
		t.Errorf("state %c: %v", d.j.State(), d.j.Problem())
	}
	d.want("start 0:0")
}

// recall starts a daemon whose peers recorded what another one did.
func recall(before *daemon, previous *Previous) *daemon {
	d := start(before.t, previous)
	d.step(d.j.Recall(before.m.History().Child("lrm_resources"), config(d.t, "other", ""), true))
	return d
}

func config(t *testing.T, volume, discovery string) Config {
	root, err := cib.ParseString(`<cib><configuration><resources><group id="g"><primitive id="db" class="lsb" type="db"><instance_attributes id="p">` +
		`<nvpair id="v" name="volume" value="` + volume + `"/></instance_attributes></primitive></group></resources>` +
		`<constraints><rsc_location id="l" rsc="g" node="n1" score="1" resource-discovery="` + discovery + `"/></constraints></configuration></cib>`)
	if err != nil {
		t.Fatal(err)
	}
	return Config{CIB: root, Node: "n1"}
}

func TestLostParametersAreFoundInTheConfiguration(t *testing.T) {
	d := start(t, &Previous{})
	d.step(d.j.Recall(start(t, nil).do("start", agent.OK).m.History().Child("lrm_resources"), config(t, "a", ""), true))
	d = d.restart()
	if d.order("stop", "b"); d.lastRun().Param("volume") != "a" {
		t.Errorf("the stop is %+v", d.lastRun())
	}
}

func TestCleanShutdownKeepsOnlyUnprobedResources(t *testing.T) {
	for discovery, want := range map[string]string{"never": "start 0:0", "always": ""} {
		d := start(t, nil).do("start", agent.OK)
		start(t, &Previous{File: d.j.Leave(config(t, "a", discovery)).Apply(nil), Final: true}).want(want)
	}
}

func TestProbeDoesNotEraseRecalledFailure(t *testing.T) {
	d := recall(start(t, nil).do("start", agent.OK).do("stop", agent.GenericError), &Previous{Legacy: true})
	d.order("monitor", "a")
	if len(d.runs) > 0 || len(d.answers) != 1 || d.j.State() != Complete {
		t.Errorf("runs %v, answers %v, state %c", d.runs, d.answers, d.j.State())
	}
	d.restart().want("stop 0:1")
}

func TestStaleStopDoesNotEndABlock(t *testing.T) {
	d := recall(start(t, nil).do("start", agent.OK).do("stop", agent.GenericError), &Previous{Legacy: true, Started: []lrm.Order{order("start", "a")}})
	if d.order("stop", "a"); len(d.runs) > 0 {
		t.Errorf("it runs %v", d.runs)
	}
	d.want("stop 0:1")
}

func TestRecalledPendingOperationHasFailed(t *testing.T) {
	before := start(t, nil)
	before.order("start", "a")
	d := recall(before, &Previous{})
	if d.want("start 4:1"); !strings.Contains(d.m.History().String(), "db_last_failure_0") {
		t.Error("a cleanup would not find the failure")
	}
	if s := d.restart().j.State(); s != Unverified {
		t.Errorf("state %c", s)
	}
}

func TestStopFailsIfItsParametersAreLost(t *testing.T) {
	before := start(t, nil).do("start", agent.OK)
	d := recall(before, &Previous{})
	d.order("stop", "b")
	d.want("stop 0:1")
	recall(before, &Previous{}).do("stop", agent.OK).want("stop 0:0")
}

func TestUpgrade(t *testing.T) {
	old := start(t, nil).do("start", agent.OK).do("promote", agent.OK)
	d := start(t, &Previous{Legacy: true, History: old.m.History(), Started: []lrm.Order{order("start", "a")}})
	if d = d.restart(); d.j.State() != Complete {
		t.Errorf("state %c", d.j.State())
	}
	d.want("promote 0:0")
	if d.order("stop", "b"); d.lastRun().Param("volume") != "a" {
		t.Errorf("the stop is %+v", d.lastRun())
	}

	d = start(t, &Previous{Legacy: true, Started: []lrm.Order{order("start", "a")}})
	if d = d.restart(); d.j.State() != Inherited {
		t.Errorf("state %c without a history", d.j.State())
	}
	d.want("monitor 0:0")
}

func TestMergePrefersNewerOperations(t *testing.T) {
	recorded := start(t, nil).do("start", agent.OK).m.History()
	for _, x := range []struct {
		own  *daemon
		want string
	}{{start(t, nil), "start"}, {start(t, nil).do("monitor", agent.NotRunning), "start"}, {start(t, nil).do("stop", agent.OK), "stop"}} {
		if got := Merge(x.own.m.History(), recorded).String(); strings.Count(got, "<lrm_rsc_op") != 1 || !strings.Contains(got, `operation="`+x.want+`"`) {
			t.Errorf("want %s: %s", x.want, got)
		}
	}
}

func FuzzOpen(f *testing.F) {
	f.Add([]byte(`{"Rsc":"db","History":"<lrm_resource id=\"db\"><lrm_rsc_op id=\"db_last_0\" op-status=\"-1\"/></lrm_resource>","Active":{"Rsc":"db","Op":"stop","RunID":"x"}}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		line := seal(text)
		for _, file := range [][]byte{text, append(encodeHeader("boot", Complete, headerSize+len(line)), line...)} {
			d := start(t, &Previous{File: file})
			if _, _, err := decode(d.file, "boot"); err != nil {
				t.Errorf("its own journal is unreadable: %v", err)
			}
		}
	})
}

func TestRepeatedStartKeepsItsParameters(t *testing.T) {
	d := start(t, nil).do("start", agent.OK).restart()
	if d.order("start", "b"); d.lastRun().Param("volume") != "a" {
		t.Errorf("a second instance is started: %+v", d.lastRun())
	}
	d.finish(agent.Result{})
	if d.do("stop", agent.OK).order("start", "b"); d.lastRun().Param("volume") != "b" {
		t.Errorf("after a stop: %+v", d.lastRun())
	}
}
