package outages

import (
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/check/bustest"
	"mainstay/internal/node/workqueue"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/quorum"
)

const running = `<cib have-quorum="1"><configuration><nodes><node id="1" uname="n1"/></nodes><resources><primitive id="db" class="ocf" provider="p" type="D"/></resources></configuration>
<status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"><lrm><lrm_resources><lrm_resource id="db" class="ocf" provider="p" type="D">
<lrm_rsc_op id="db_last_0" operation="start" interval="0" call-id="1" op-status="0" rc-code="0" transition-key="1:1:0:u"/></lrm_resource></lrm_resources></lrm></node_state></status></cib>`

// cluster connects services. Its mutex stands for the event loops.
type cluster struct {
	mu       sync.Mutex
	state    engine.State
	services map[member.NodeID]*Service
}

func (c *cluster) start(id member.NodeID, dir string) *Service {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.services[id] = Start(Config{Dir: dir, Self: id, Log: slog.New(slog.DiscardHandler), Now: time.Now, Queue: new(workqueue.Queue),
		LossTimeout: func() time.Duration { return time.Second }, Background: func(work func()) { work() },
		Poll: func(done func()) {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.services[id].Sample(c.state)
			done()
		},
		Bus: bustest.NewBus(id, func(payload []byte) {
			c.mu.Lock()
			defer c.mu.Unlock()
			for _, s := range c.services {
				s.cfg.Bus.Deliver(id, payload)
			}
		})})
	c.services[id].Follow(c.state)
	return c.services[id]
}

func pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

func TestSamplesAreThinnedWhenTheConfigurationGrows(t *testing.T) {
	group := cib.New("group").WithKids(slices.Repeat([]*cib.Elem{cib.New("primitive")}, 5))
	root := cib.New("cib").Append(cib.New("configuration").Append(cib.New("resources").WithKids(slices.Repeat([]*cib.Elem{group}, 400))))
	samples := make([]sample, maxBatch)
	samples[maxBatch-1].root = root
	w := &worker{Service: &Service{limit: maxBatch}}
	if kept := w.fitBatch(samples); len(kept) > minBatch+1 || kept[len(kept)-1].root != root || w.limit != minBatch {
		t.Errorf("%d samples are unpacked, and the limit is %d", len(kept), w.limit)
	}
}

func TestRecordSurvivesAndSpreads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		root, err := cib.Parse([]byte(running))
		if err != nil {
			t.Fatal(err)
		}
		c := &cluster{services: map[member.NodeID]*Service{},
			state: engine.State{CIB: root, Synced: true, Quorum: quorum.State{Quorate: true}, View: member.View{Members: []member.NodeID{1, 2}}}}
		dir, afterPowerCut := t.TempDir(), t.TempDir()
		first := c.start(1, dir)
		pass(10*time.Minute + 10*time.Second)
		if err := os.CopyFS(afterPowerCut, os.DirFS(dir)); err != nil {
			t.Fatal(err)
		}
		first.Close()
		pass(time.Hour)
		corrupt := t.TempDir()
		if err := os.WriteFile(filepath.Join(corrupt, logFile), []byte("{"), 0o600); err != nil {
			t.Fatal(err)
		}
		services := []*Service{c.start(1, afterPowerCut), c.start(2, corrupt)}
		pass(time.Minute)
		for _, s := range services {
			report, err := s.Read(t.Context(), ops.ReadAvailability{})
			if err != nil || len(report.Resources) != 1 || report.Resources[0].UptimeSeconds != 660 || report.Resources[0].UnobservedSeconds != 3610 {
				t.Errorf("node %s: %+v, %v", s.cfg.Self, report, err)
			}
		}
		for _, q := range []ops.ReadAvailability{{From: "yesterday"}, {To: "x"}, {From: "2999-01-01T00:00:00Z"}} {
			if _, err := services[0].Read(t.Context(), q); err == nil {
				t.Errorf("%+v is accepted", q)
			}
		}
		for _, s := range services {
			s.Close()
		}
		synctest.Wait() // for the last writes, before the directories are removed
	})
}
