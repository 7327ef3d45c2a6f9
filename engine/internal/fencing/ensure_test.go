package fencing

import (
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/cluster/clustertest"
	"mainstay/engine/internal/effect"
	"mainstay/fence"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/replica"
	"mainstay/ring"
)

// dlmStory is what n1 sees of n3.
type dlmStory struct {
	*Machine
	fencer  *fencer
	f       cluster.Facts
	failed  int64
	noLocks bool
}

func (s *dlmStory) sync(head replica.Head) {
	s.Synced(s.f, replica.InSync{View: s.f.View, Heads: map[member.NodeID]*replica.Head{1: {Joined: 1}, 2: {Joined: 1}, 3: &head}})
}

func (s *dlmStory) join(head replica.Head) {
	s.f.View.Ring.Seq++
	s.f.View.Members = []member.NodeID{1, 2, 3}
	s.Install(s.f, ring.Install{View: s.f.View, Joined: []member.NodeID{3}})
	clustertest.SetState(&s.f, "3", "expected", "member")
	s.sync(head)
}

func (s *dlmStory) ask() string {
	out := s.Ensure(s.f, 1, ops.EnsureFenced{NodeID: 3, FailedAt: s.failed}, s.noLocks, Race{})
	switch requests := clustertest.Find[effect.Multicast](out); {
	case len(requests) > 0:
		return "request"
	case clustertest.Find[effect.Reply](out)[0].Body.(ops.FencedSince).Fenced:
		return "fenced"
	}
	return "wait"
}

func (s *dlmStory) play(t *testing.T, step string) {
	down := func() { clustertest.SetState(&s.f, "3", "expected", "down") }
	steps := map[string]func(){
		"STAMP":         func() { s.failed = s.f.Unix() },
		"leaves":        func() { clustertest.Remove(&s.f, 3); s.sync(replica.Head{}) },
		"n2-leaves":     func() { clustertest.Remove(&s.f, 2); s.sync(replica.Head{}) },
		"goodbye":       down,
		"fenced":        func() { down(); s.Recorded(s.f, "n3") },
		"void-record":   func() { s.Recorded(s.f, "n3") },
		"boots":         func() { s.join(replica.Head{Fresh: true}) },
		"boots-alone":   func() { s.join(replica.Head{Joined: s.f.View.Ring.Seq}) },
		"restarts":      func() { s.join(replica.Head{Fresh: true, SameBoot: true}) },
		"merges":        func() { s.join(replica.Head{Joined: 1}) },
		"seen-by-other": func() { clustertest.SetState(&s.f, "3", "expected", "member"); s.sync(replica.Head{}) },
		"no-locks":      func() { s.noLocks = true },
		"corosync-up":   func() { s.CorosyncChanged(s.f, []member.NodeID{1, 2, 3}) },
		"corosync-down": func() { s.CorosyncChanged(s.f, []member.NodeID{1, 2}) },
		"pending":       func() { s.fencer.events = []fence.Event{{Target: "n3", Action: "off", State: "pending"}} },
		"self-pending":  func() { s.fencer.events = []fence.Event{{Target: "n1", Action: "off", State: "pending"}} },
		"fast-clock": func() {
			s.fencer.events = []fence.Event{{Target: "n3", Action: "off", State: "success", Completed: s.f.Unix() + 3600}}
		},
		"succeeds":      func() { s.Ended(s.f, fence.Outcome{Target: "n3", Action: "off", OK: true}) },
		"fails":         func() { s.Ended(s.f, fence.Outcome{Target: "n3", Action: "off"}) },
		"clock-back":    func() { s.f.Wall = s.f.Wall.Add(-time.Hour) },
		"clock-forward": func() { s.f.Wall = s.f.Wall.Add(time.Hour) },
		"unsynced":      func() { s.f.Synced = false },
		"quorate":       func() { s.f.Votes.Quorate = true },
		"wakes": func() {
			s.Install(s.f, ring.Install{View: s.f.View, Left: []member.NodeID{2, 3}, Joined: []member.NodeID{2, 3}})
		},
		"starts-dlm": func() {
			dlm := cib.New("lrm_resource").With("type", "controld").Append(cib.New("lrm_rsc_op").With("op-status", "-1"))
			clustertest.PutState(&s.f, cib.NodeState(s.f.CIB, "n3").Append(cib.New("lrm").Append(cib.New("lrm_resources").Append(dlm))))
		},
		"asks": func() { s.ask() },
	}
	if d, err := time.ParseDuration(step); err == nil {
		clustertest.Advance(&s.f, d)
	} else if steps[step] == nil {
		t.Fatalf("unknown step %q", step)
	} else {
		steps[step]()
	}
}

// STAMP is the moment at which dlm_controld reads its clock.
func TestEnsure(t *testing.T) {
	for story, want := range map[string]string{
		"leaves STAMP 5ms fenced":             "fenced",
		"leaves fenced 3s STAMP":              "fenced",
		"leaves fenced 24h STAMP":             "fenced",
		"fenced 2s leaves STAMP":              "fenced",
		"leaves fenced 2s STAMP 9s boots 10s": "fenced",
		"leaves STAMP fenced unsynced":        "wait",
		"leaves STAMP void-record 5s":         "request",
		"goodbye leaves STAMP 5s":             "request",
		"fast-clock leaves STAMP 5s":          "request",

		"leaves STAMP fenced 9s boots 9s leaves":                  "fenced",
		"leaves fenced 9s boots 900ms leaves STAMP 5s":            "request",
		"leaves fenced 9s boots 9s clock-back leaves STAMP 5s":    "request",
		"leaves fenced 9s boots 9s leaves STAMP clock-forward 5s": "request",
		"leaves fenced 9s seen-by-other STAMP 5s":                 "request",

		"corosync-up corosync-down leaves fenced 3s STAMP":    "fenced",
		"corosync-up leaves STAMP fenced":                     "fenced",
		"corosync-up leaves fenced 9s corosync-down STAMP":    "request",
		"leaves fenced 9s corosync-up 9s corosync-down STAMP": "request",

		"leaves STAMP 9s boots no-locks 10s":       "fenced",
		"leaves STAMP 9s boots-alone no-locks 10s": "fenced",
		"boots 2s STAMP no-locks 10s":              "fenced",
		"boots 2s STAMP":                           "wait",
		"boots 2s STAMP 1m":                        "request",
		"boots 20s STAMP no-locks":                 "request",
		"STAMP no-locks":                           "request",
		"leaves STAMP 2s restarts no-locks":        "request",
		"leaves STAMP 2s merges no-locks":          "request",

		"leaves STAMP fenced 9s boots 9s":             "wait",
		"leaves STAMP fenced 9s boots starts-dlm 2m":  "wait",
		"leaves n2-leaves STAMP 2m merges quorate 1h": "wait",
		"wakes 20s STAMP 1h":                          "wait",
		"wakes STAMP leaves 5s":                       "request",
		"wakes 1h STAMP":                              "request",

		"leaves STAMP 4s":             "wait",
		"leaves STAMP pending 1h":     "wait",
		"leaves STAMP 9s succeeds 5s": "wait",
		"leaves STAMP 9s asks":        "wait",
		"leaves STAMP 9s fails 4s":    "wait",
		"leaves STAMP 9s fails 5s":    "request",
		"leaves n2-leaves STAMP 1h":   "wait",
		"STAMP self-pending":          "wait",
	} {
		s := &dlmStory{fencer: &fencer{}, f: clustertest.Facts(3)}
		s.Machine = New(Config{Fencer: s.fencer})
		s.sync(replica.Head{Fresh: true})
		for step := range strings.FieldsSeq(story) {
			s.play(t, step)
		}
		if got := s.ask(); got != want {
			t.Errorf("%s: got %s, want %s", story, got, want)
		}
	}
}

func TestEnsureRequestIsVoidAfterASuccess(t *testing.T) {
	m, _, f := afterLoss()
	r := sent(t, m.Ensure(f, 1, ops.EnsureFenced{NodeID: 3, FailedAt: f.Unix()}, false, Race{}))
	m.Confirmed(f, "n3")
	if out := m.Delivered(f, r); len(out) > 0 {
		t.Errorf("the node is fenced again: %+v", out)
	}
}

func TestEnsureDistrustsSelfFencingOfAStoppedDaemonOnCorosync(t *testing.T) {
	for story, stopped := range map[string]bool{"goodbye leaves STAMP 9s": true, "leaves STAMP 9s": false} {
		for _, onRing := range []bool{false, true} {
			s := &dlmStory{Machine: New(Config{Fencer: &fencer{}}), f: clustertest.Facts(3)}
			s.f.Caps.OwnQuorum = onRing
			for step := range strings.FieldsSeq(story) {
				s.play(t, step)
			}
			out := s.Ensure(s.f, 1, ops.EnsureFenced{NodeID: 3, FailedAt: s.failed}, false, Race{})
			if got := clustertest.Find[effect.Multicast](out)[0].Message.Fence.Unguarded; got != (stopped && !onRing) {
				t.Errorf("%s, ring %t: unguarded is %t", story, onRing, got)
			}
		}
	}
}
