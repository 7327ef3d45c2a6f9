package engine

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/agent"
	"mainstay/engine/internal/peers"
	"mainstay/fence"
	"mainstay/lrm"
	"mainstay/member"
	"mainstay/ops"
)

// restartAll replaces all engines. Each reads the given content of its FencingFile.
func (r *rig) restartAll(files map[member.NodeID]fence.Remember) {
	r.queue = nil
	for _, id := range r.ids {
		n := r.nodes[id]
		text, err := json.Marshal(files[id])
		if err != nil {
			r.t.Fatal(err)
		}
		cfg := n.e.cfg
		cfg.Incarnation, cfg.UUID, cfg.RingSeq = cfg.Incarnation+1, cfg.UUID+"+", 1000
		if cfg.Fencing, err = DecodeFencing(text); err != nil {
			r.t.Fatal(err)
		}
		if n.e, err = New(cfg, r.at()); err != nil {
			r.t.Fatal(err)
		}
		n.dead, n.active = false, map[string]bool{}
	}
	for _, id := range r.ids {
		r.step(id, Tick{})
	}
	r.run(5 * time.Second)
}

// The history survives on any one disk, whichever node becomes the DC, and proves nothing.
func TestFencingHistorySurvives(t *testing.T) {
	for _, keeper := range []member.NodeID{1, 2, 3} {
		r := newRig(t)
		victim := r.owner()
		r.kill(victim)
		r.run(5 * time.Second)
		saved := r.nodes[r.other(victim)].fencing
		if len(saved.Events) != 1 || saved.Events[0].State != "success" {
			t.Fatalf("saved %+v", saved)
		}
		file := fence.Remember{Events: append(slices.Clone(saved.Events), fence.Event{ID: "old", Target: "n1", Action: "off", State: "pending"})}
		r.restartAll(map[member.NodeID]fence.Remember{keeper: file})
		for _, id := range r.ids {
			if got := r.nodes[id].e.State().Fencing; !slices.Equal(got, saved.Events) {
				t.Errorf("kept by n%s: n%s has %+v", keeper, id, got)
			}
		}
		if r.owner() != victim {
			t.Fatalf("db runs on n%s, want n%s again", r.owner(), victim)
		}
		r.fence = func(string) bool { return false }
		r.kill(victim)
		if r.run(5 * time.Second); r.owner() != 0 {
			t.Errorf("db was recovered on the strength of an old fencing")
		}
	}
}

func TestClearedFencingHistoryStaysCleared(t *testing.T) {
	r := newRig(t)
	old := fence.Remember{Events: []fence.Event{{ID: "a", Target: "n2", Action: "off", State: "success", Completed: 100}}}
	r.step(1, Request{ID: 1, Body: ops.ForgetFencing{}})
	r.run(time.Second)
	r.restartAll(map[member.NodeID]fence.Remember{2: r.nodes[2].fencing, 3: old})
	for _, id := range r.ids {
		if got := r.nodes[id].e.State().Fencing; len(got) != 0 {
			t.Errorf("n%s has %+v", id, got)
		}
	}
}

func TestConfirmedFailoverIsMeasured(t *testing.T) {
	r := newRig(t)
	r.fence = func(string) bool { return false }
	victim := r.owner()
	died := r.at().Wall.Add(-time.Second)
	r.kill(victim)
	r.run(30 * time.Second)
	r.step(r.other(victim), Request{ID: 1, Body: ops.ConfirmOff{Node: "n" + victim.String()}})
	r.run(2 * time.Second)
	s := r.nodes[r.nodes[r.other(victim)].e.State().Coordinator].e.State()
	if f := s.Measured.Failovers; len(f) != 1 || f[0].Count != 1 || f[0].Fencing < 29*time.Second {
		t.Errorf("failovers: %+v", f)
	}
	if len(s.Absent) != 1 || !s.Absent[0].Since.Equal(died) || s.Absent[0].HostUp {
		t.Errorf("absent: %+v, want since %v", s.Absent, died)
	}
}

func TestFailedNotifyIsLogged(t *testing.T) {
	e := newRig(t).nodes[1].e
	for answer, want := range map[lrm.Answer]int{
		{Op: "notify", Status: agent.TimedOut}: 1, {Op: "notify", RC: agent.GenericError}: 1, {Op: "notify"}: 0, {Op: "notify", Status: agent.Cancelled}: 0,
	} {
		e.out = nil
		e.executed("n1", answer)
		warnings := slices.DeleteFunc(e.out, func(x Effect) bool {
			line, ok := x.(Log)
			return !ok || line.Level != Warning || !strings.Contains(line.Msg, "notify")
		})
		if len(warnings) != want {
			t.Errorf("%+v: logged %v", answer, warnings)
		}
	}
}

// The alarm pages an operator, so a failure that belongs to an earlier loss must not raise it.
func TestOldFencingFailureRaisesNoAlarm(t *testing.T) {
	for _, sawLoss := range []bool{true, false} {
		r := newRig(t)
		victim := r.owner()
		then := r.at().Wall.Add(-time.Hour).Unix()
		r.restartAll(map[member.NodeID]fence.Remember{1: {Events: []fence.Event{
			{ID: "old", Target: "n" + victim.String(), Action: "reboot", State: "failed", Asked: then, Completed: then}}}})
		r.late, r.fence = 10*time.Second, func(string) bool { return false }
		r.kill(victim)
		r.run(5 * time.Second)
		e := r.nodes[r.other(victim)].e
		if !sawLoss { // as in a daemon that started after the loss
			e.peers = peers.New(0, nil)
		}
		if got := e.fencing.Alarms(e.facts(), e.peers.LostSince); !e.facts().IsLost(victim) || len(got) != 0 {
			t.Errorf("saw the loss: %t; lost: %t; alarms during the first attempt: %+v", sawLoss, e.facts().IsLost(victim), got)
		}
		r.run(2 * time.Minute)
		if got := e.fencing.Alarms(e.facts(), e.peers.LostSince); len(got) != 1 || got[0].Since.Unix() == then {
			t.Errorf("saw the loss: %t; alarms after new failures: %+v", sawLoss, got)
		}
	}
}
