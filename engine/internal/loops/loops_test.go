package loops

import (
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/conf"
	"mainstay/control"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/message"
	"mainstay/internal/pure/fenceloop"
	"mainstay/protocol"
	"mainstay/replica"
)

func factsWith(t *testing.T) cluster.Facts {
	t.Helper()
	root, err := cib.Parse([]byte(`<cib><configuration><resources><primitive id="db"/>
		<primitive id="web"><meta_attributes id="m"><nvpair id="t" name="failure-timeout" value="1min"/>
		</meta_attributes></primitive></resources></configuration>
		<status><node_state id="2" uname="n2" expected="member"></node_state></status></cib>`))
	if err != nil {
		t.Fatal(err)
	}
	return cluster.Facts{CIB: root, Conf: &conf.Config{Nodes: []conf.Node{{ID: 2, Name: "n2"}}}, Wall: time.Unix(1e9, 0)}
}

func TestWhenResourceIsAssumedStopped(t *testing.T) {
	const unknown, stop = `operation="monitor" rc-code="1"`, `operation="stop" rc-code="1"`
	const probe = unknown + ` exit-reason="the instance has probably crashed"`
	for name, c := range map[string]struct {
		results  []string
		bootRing uint64
		want     fenceloop.State
	}{
		"failed probe":  {[]string{probe, stop}, 6, fenceloop.Assumed},
		"unknown error": {[]string{unknown, stop}, 6, fenceloop.Counted},
		"same boot":     {[]string{probe, stop}, 5, fenceloop.AwaitsReboot},
		"timeout":       {[]string{probe + ` op-status="2"`, stop}, 6, fenceloop.Counted},
		"found active":  {[]string{`operation="monitor" rc-code="0"`, stop}, 6, fenceloop.Counted},
		"started since": {[]string{probe, `operation="start" rc-code="1"`, stop}, 6, fenceloop.Counted},
	} {
		m, f := New(nil, 0, false), factsWith(t)
		f.View.Ring.Seq, m.bootRings["n2"] = 5, c.bootRing
		for _, op := range c.results {
			m.noteResult(f, replica.Record{Node: "n2", Rsc: "db", Last: "copy", Op: "<lrm_rsc_op " + op + "/>",
				Attrs: []cib.Attr{{Name: "type", Value: "pgsqlms"}}})
		}
		m.NoteCause(f, message.FencingCause{Node: "n2", Resource: "db:1"})
		m.countFencing(f, "n2")
		m.assumeStopped(f)
		if got := m.store.get(fenceloop.Key{Node: "n2", Resource: "db"}).State; got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestExpiry(t *testing.T) {
	m, f := New(nil, 0, false), factsWith(t)
	for _, c := range []struct {
		resource string
		state    fenceloop.State
		age      time.Duration
		want     bool
	}{
		{"db", fenceloop.Counted, time.Hour, true}, {"db", fenceloop.Banned, time.Hour, false},
		{"web", fenceloop.Banned, time.Minute, false}, {"web", fenceloop.Banned, time.Hour, true},
		{"web", fenceloop.Assumed, time.Hour, false}, {"deleted", fenceloop.Assumed, 0, true},
	} {
		key := fenceloop.Key{Node: "n2", Resource: c.resource}
		if m.isExpired(f, fenceloop.Record{Key: key, State: c.state, Last: f.Wall.Add(-c.age).Unix()}) != c.want {
			t.Errorf("wrong result for %v", c)
		}
	}
}

func TestOlderMembersAreToldNoCause(t *testing.T) {
	if out := AnnounceCause(factsWith(t), control.Fence{Target: "n2", Reason: "db failed there"}); out != nil {
		t.Errorf("got %v", out)
	}
}

func TestCrashLoopOnCorosync(t *testing.T) {
	m, f := New(nil, 0, false), factsWith(t)
	f.Caps = protocol.Capabilities{LoopLimits: true}
	for restarts := range maxRestarts + 1 {
		f.Now += 5 * time.Second
		f.View.Ring.Seq++
		m.noteJoined(f, 2, &replica.Head{SameBoot: true})
		if got := m.decideCrashState(f, 2, ""); (got == fenceloop.CrashesAlone) != (restarts == maxRestarts) {
			t.Errorf("after %d restarts: %q", restarts, got)
		}
	}
}

func TestKnownStateIsNotConfirmable(t *testing.T) {
	for code, want := range map[string]bool{"0": false, "7": false, "1": true} {
		m, f, key := New(nil, 0, false), factsWith(t), fenceloop.Key{Node: "n2", Resource: "db"}
		m.store.put(f.Now, fenceloop.Record{Key: key, State: fenceloop.Counted, Count: 1, Code: 1})
		op := `<lrm_rsc_op operation="monitor" rc-code="` + code + `"/>`
		m.noteResult(f, replica.Record{Node: "n2", Rsc: "db", Op: op})
		if r := m.store.get(key); r.IsConfirmable() != want || r.Count != 1 {
			t.Errorf("after exit code %s: %v", code, r)
		}
	}
}
