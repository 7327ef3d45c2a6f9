package failures

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/internal/check/bustest"
	"mainstay/internal/host"
	"mainstay/internal/node/bus"
	"mainstay/ops"
	"mainstay/protocol"
)

func newRecorder() (*Recorder, chan ops.FailureRecord) {
	out := make(chan ops.FailureRecord, 100)
	return &Recorder{Now: func() time.Time { return time.Unix(1, 0) },
		Publish: func(f ops.FailureRecord) { out <- f }}, out
}

func TestWhatIsRecorded(t *testing.T) {
	r, out := newRecorder()
	probe, monitor := agent.Call{Rsc: "db", Op: "monitor"}, agent.Call{Rsc: "db", Op: "monitor", Interval: time.Second}
	stopped := monitor
	stopped.Params = []cib.Attr{{Name: "CRM_meta_role", Value: "Stopped"}}
	for i, x := range []struct {
		call           agent.Call
		code           agent.Code
		canceled, want bool
	}{
		{call: probe, code: agent.NotRunning},
		{call: probe, code: agent.NotInstalled},
		{call: stopped, code: agent.NotRunning},
		{call: monitor, code: agent.GenericError, canceled: true},
		{call: monitor, code: agent.NotRunning, want: true},
		{call: monitor, code: agent.NotRunning},
		{call: monitor, code: agent.RunningPromoted},
		{call: monitor, code: agent.NotRunning, want: true},
		{call: probe, code: agent.GenericError, want: true},
		{call: monitor, code: agent.NotRunning, want: true},
		{call: agent.Call{Name: agent.Name{Class: "stonith"}, Rsc: "pdu", Op: "off"}, code: agent.GenericError},
	} {
		before := len(out)
		if r.Observe(x.call, agent.Result{RC: x.code}, host.Exited{Canceled: x.canceled}); len(out) > before != x.want {
			t.Errorf("step %d: want recorded = %v", i, x.want)
		}
	}
}

func TestFloodLeavesRoomForStops(t *testing.T) {
	r, out := newRecorder()
	for _, op := range append(slices.Repeat([]string{"start"}, 50), "stop") {
		r.Observe(agent.Call{Rsc: "db", Op: op}, agent.Result{RC: agent.GenericError}, host.Exited{})
	}
	if len(out) != burst+1 {
		t.Errorf("%d records", len(out))
	}
}

func TestRecordIsRedactedAndBounded(t *testing.T) {
	r, out := newRecorder()
	lines := append(slices.Repeat([]string{strings.Repeat("long ", 999)}, 99), "\x1b[31mred\x1b]0;title\a",
		strings.Repeat("x", maxLine-12)+" Sesame and more", "login Sesame2", "mysql -pSesame3", "token=Sesame4")
	tree := slices.Clone(lines)
	slices.Reverse(tree)
	hang := make(chan struct{})
	r.Observe(agent.Call{Rsc: "db:1", Op: "start", Params: []cib.Attr{{Name: "passwd", Value: "Sesame and more"}}},
		agent.Result{RC: agent.GenericError}, host.Exited{Secrets: []string{"Sesame2"}, Evidence: &host.Evidence{
			Processes: tree, Complete: func() host.Evidence { <-hang; return host.Evidence{Journal: lines} }}})
	close(hang)
	for _, pending := range []bool{true, false} {
		f := <-out
		text := string(bus.Encode(f))
		if f.Pending != pending || f.Resource != "db" || !strings.Contains(text, "login ******") ||
			strings.Contains(text, "Sesam") || strings.Contains(text, `\u00`) || len(text) > 3*maxSection {
			t.Error(text)
		}
	}
}

func TestRecordsOutlastTheirNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, dir := bustest.NewNetwork(protocol.Latest, 1, 2, 3), t.TempDir()
		one, two, three := Open(n.Buses[1], t.TempDir()), Open(n.Buses[2], t.TempDir()), Open(n.Buses[3], dir)
		n.State.CIB = cib.New("nvpair").With("name", "passwd").With("value", "Sesame")
		n.Install(1, 2)
		f := ops.FailureRecord{At: time.Now(), Resource: "db", Pending: true}
		one.Publish("n1", f)
		synctest.Wait()
		f.Pending, f.Journal = false, []string{"why Sesame"}
		time.AfterFunc(time.Second, func() { one.Publish("n1", f) })
		require := func(who string, s *Store) {
			if list := s.List(t.Context()); len(list) != 1 || list[0].Node != "n1" ||
				!slices.Equal(list[0].Journal, []string{"why ******"}) {
				t.Errorf("%s has %+v", who, list)
			}
		}
		require("a member", two)
		n.Install(2, 3)
		<-time.After(time.Minute)
		require("a node that joins", three)
		if err := os.WriteFile(dir+"/damaged", []byte("{"), 0o600); err != nil {
			t.Fatal(err)
		}
		require("its next daemon", Open(bustest.NewBus(3, nil), dir))
		synctest.Wait()
	})
}

func TestRetention(t *testing.T) {
	s := Open(bustest.NewBus(1, func([]byte) {}), t.TempDir())
	for _, x := range []struct{ resources, want int }{{2, 2 * maxPerPlace}, {300, maxRecords}} {
		for i := range 300 {
			s.publish("n1", ops.FailureRecord{At: time.Now(), Resource: fmt.Sprint(i % x.resources)})
			s.disk.Wait(t.Context())
		}
		if files, _ := os.ReadDir(s.dir); len(files) != x.want || len(s.List(t.Context())) != x.want {
			t.Errorf("%d files and %d records, want %d", len(files), len(s.entries), x.want)
		}
	}
}
