package checkup

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/fence"
	"mainstay/internal/check/bustest"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/replicacheck"
)

// withGalera returns the test's CIB with an instance that has started on n1.
func withGalera(t *testing.T) *cib.Elem {
	root, err := cib.ParseString(strings.NewReplacer(
		`</resources>`, `<clone id="dbs"><primitive id="db" class="ocf" provider="mainstay" type="galera"/></clone></resources>`,
		`uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>`, `uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
<lrm id="1"><lrm_resources><lrm_resource id="db" class="ocf" provider="mainstay" type="galera">
<lrm_rsc_op id="db_last_0" operation="start" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="946684800"/>
</lrm_resource></lrm_resources></lrm></node_state>`).Replace(document))
	if err != nil {
		t.Fatal(err)
	}
	return root
}

func TestRefreshAwaitsAVerdictOnReplicas(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		root, view := withGalera(t), member.View{Ring: member.RingID{Seq: 1}, Members: []member.NodeID{1}}
		var s *Service
		var broken atomic.Bool
		var checks atomic.Int32
		ordered := make(chan []byte, 100)
		s = New(Config{Self: fence.Node{ID: 1, Name: "n1"}, Log: slog.New(slog.DiscardHandler), Background: func(work func()) { work() },
			Bus: bustest.NewBus(1, func(payload []byte) { ordered <- payload }),
			CheckReplica: func(_ context.Context, p replicacheck.Probe) ops.Replica {
				if checks.Add(1); broken.Load() {
					return p.Result(ops.ReplicaBroken, "detail")
				}
				return p.Result(ops.ReplicaCurrent, "")
			}})
		s.own.Report.Facts.Node = "n1"
		go func() {
			for {
				select {
				case payload := <-ordered:
					s.cfg.Bus.Deliver(1, payload)
					s.mu.Lock()
					s.checked, s.inspected = s.refresh, s.refresh // the other checks are done at once
					s.mu.Unlock()
				case <-t.Context().Done():
					return
				}
			}
		}()
		s.Follow(engine.State{CIB: root, View: view, Synced: true})
		go s.checkReplicas(t.Context())
		if sleep(t.Context(), 10*time.Minute, nil); checks.Load() > 11 {
			t.Errorf("%d checks in ten idle minutes", checks.Load())
		}
		for _, want := range []ops.ReplicaState{ops.ReplicaBroken, ops.ReplicaCurrent} {
			broken.Store(want == ops.ReplicaBroken)
			err := s.RepeatChecks(t.Context())
			got := s.Facts(&ops.State{CIB: root, View: view, Peers: []ops.Node{{ID: 1, Name: "n1"}}}).Replicas
			if err != nil || len(got) != 1 || got[0].State != want || got[0].Settling {
				t.Errorf("got %+v, %v; want %s", got, err, want)
			}
		}
	})
}

func TestProofsSurviveARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := Config{Self: fence.Node{ID: 1}, Log: slog.New(slog.DiscardHandler), Background: func(work func()) { work() },
			ProofFile: filepath.Join(t.TempDir(), "proven.json")}
		root, inspections := withGalera(t), map[string]ops.Inspection{"db": {Complete: true, Fingerprint: "a"}}
		first := newUnconnected(cfg)
		first.Follow(engine.State{CIB: root})
		stopped := root.Put(cib.New("status"))
		first.Follow(engine.State{CIB: stopped})
		keeper := first.loadProofs()
		keeper.observe()
		keeper.conclude(stopped, inspections)
		if got := newUnconnected(cfg).loadProofs().conclude(stopped, inspections); got["db"].Started != time.Now().Unix() {
			t.Errorf("proofs after a restart: %v", got)
		}
	})
}

func TestBaselines(t *testing.T) {
	for event, lasts := range map[string]bool{"restart": true, "ban": true, "reboot": false, "package": false,
		"undone edit": false} {
		synctest.Test(t, func(t *testing.T) {
			dir, root, probed := t.TempDir(), withGalera(t), time.Now().Add(time.Hour) // this node's clock is slow
			cfg := Config{Log: slog.New(slog.DiscardHandler), Background: func(work func()) { work() },
				BaselineFile: dir + "/baselines", PackageFiles: []string{dir + "/status"}}
			inspect := func(fingerprint string) int64 {
				return newUnconnected(cfg).loadBaselines().update(root, map[string]ops.Inspection{"db": {Fingerprint: fingerprint}})["db"]
			}
			inspect("a")
			cfg.Served = func() []ops.Served { return []ops.Served{{At: probed}} }
			switch event {
			case "ban":
				inspect("")
			case "reboot":
				cfg.Boot = "second"
			case "package":
				if err := os.WriteFile(cfg.PackageFiles[0], nil, 0o600); err != nil {
					t.Fatal(err)
				}
			case "undone edit":
				inspect("b")
			}
			if since := inspect("a"); since == 0 || since <= probed.Unix() != lasts {
				t.Errorf("%s: unchanged since %d, probed at %d; the proof should last: %t", event, since, probed.Unix(), lasts)
			}
		})
	}
}

func newUnconnected(cfg Config) *Service {
	cfg.Bus = bustest.NewBus(1, nil)
	return New(cfg)
}
