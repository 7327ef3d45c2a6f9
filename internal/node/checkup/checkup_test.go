package checkup

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/doctor"
	"mainstay/engine"
	"mainstay/fence"
	"mainstay/internal/adapter/runner"
	"mainstay/internal/check/bustest"
	"mainstay/internal/node/platform"
	"mainstay/member"
	"mainstay/ops"
)

const document = `<cib epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1"><configuration><crm_config/>
<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/><node id="3" uname="n3"/></nodes>
<resources><primitive id="power" class="stonith" type="fence_x"/></resources><constraints/></configuration><status>
<node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>
<node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
<node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member"/></status></cib>`

type completeHost struct{}

func (completeHost) CheckAgent(agent.Call) (string, error) { return "", nil }
func (completeHost) CheckUnit(string) (bool, error)        { return false, nil }
func (completeHost) CheckSecret(_, _ string) error         { return nil }

// testCluster is three services that share a fence device with one session.
type testCluster struct {
	services []*Service
	stop     []context.CancelFunc

	mu               sync.Mutex
	inUse, rejecting bool
	logins, messages int
}

func startCluster(t *testing.T) *testCluster {
	root, err := cib.ParseString(document)
	if err != nil {
		t.Fatal(err)
	}
	c, view := &testCluster{}, member.View{Ring: member.RingID{Seq: 1}, Members: []member.NodeID{1, 2, 3}}
	peers := []ops.Node{{ID: 1, Name: "n1", Member: true}, {ID: 2, Name: "n2", Member: true}, {ID: 3, Name: "n3", Member: true}}
	ordered := make(chan func(), 1000)
	for _, n := range peers {
		c.services = append(c.services, New(Config{Self: fence.Node{ID: n.ID, Name: n.Name}, Log: slog.New(slog.DiscardHandler),
			Host: func() doctor.Host { return completeHost{} }, Describe: func(*ops.NodeFacts) {}, Background: func(work func()) { work() },
			FingerprintKey: func() []byte { return []byte(n.Name) },
			RunAgent:       func(ctx context.Context, call agent.Call) agent.Result { return c.logIn(ctx, t, call) },
			State: func() *ops.State {
				return &ops.State{Self: n.Name, CIB: root, View: view, Peers: peers, Quorum: ops.Quorum{Quorate: true}}
			},
			Bus: bustest.NewBus(n.ID, func(payload []byte) {
				ordered <- func() {
					c.locked(func() { c.messages++ })
					for _, s := range c.services {
						s.cfg.Bus.Deliver(n.ID, payload)
					}
				}
			})}))
	}
	go func() {
		for {
			select {
			case deliver := <-ordered:
				deliver()
			case <-t.Context().Done():
				return
			}
		}
	}()
	for _, s := range c.services {
		ctx, stop := context.WithCancel(t.Context())
		c.stop = append(c.stop, stop)
		s.Follow(engine.State{CIB: root, View: view, Synced: true})
		go s.Run(ctx)
	}
	return c
}

func (c *testCluster) locked(do func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	do()
}

func (c *testCluster) logIn(ctx context.Context, t *testing.T, call agent.Call) (result agent.Result) {
	if call.Op != "monitor" {
		return result
	}
	c.locked(func() {
		if c.inUse {
			t.Error("two nodes use the device at once")
		}
		if c.inUse, c.logins = true, c.logins+1; c.rejecting {
			result = agent.Result{RC: agent.GenericError, Reason: "login failed"}
		}
	})
	sleep(ctx, 2*time.Second, nil)
	c.locked(func() { c.inUse = false })
	return result
}

func (c *testCluster) findings() (ids []string) {
	for _, f := range c.services[0].Findings().Findings {
		ids = append(ids, f.ID)
	}
	return ids
}

func TestDeviceChecksAreFewAndNeverOverlap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startCluster(t)
		if got := c.findings(); !slices.Contains(got, "fencing-unverified:n1") {
			t.Errorf("before any check: %v", got)
		}
		sleep(t.Context(), 45*time.Minute, nil)
		c.locked(func() {
			if c.logins != 2 || c.messages > 50 {
				t.Errorf("an idle cluster took %d logins and %d messages", c.logins, c.messages)
			}
			c.rejecting, c.logins = true, 0
		})
		if got := c.findings(); got != nil {
			t.Errorf("a healthy cluster has %v", got)
		}
		sleep(t.Context(), 3*time.Hour, nil)
		if got := c.findings(); !slices.Contains(got, "unfenceable:n1") {
			t.Errorf("with a wrong password: %v", got)
		}
		c.locked(func() {
			if c.rejecting = false; c.logins > 3*2*10 {
				t.Errorf("%d failed logins in three hours", c.logins)
			}
		})
		if err := c.services[2].RepeatChecks(t.Context()); err != nil || c.findings() != nil {
			t.Errorf("after repeating the checks: %v, %v", err, c.findings())
		}
	})
}

// A result from before the device broke must not vouch for it until the next regular check.
func TestFailureElsewhereInvalidatesAPassedCheck(t *testing.T) {
	if testing.Short() {
		t.Skip("too slow for -short: polls the findings until the next periodic check")
	}
	synctest.Test(t, func(t *testing.T) {
		c := startCluster(t)
		sleep(t.Context(), time.Minute, nil)
		c.locked(func() { c.rejecting = true })
		failing := func(id string) bool { return strings.HasPrefix(id, "fence-device-failing:") }
		for !slices.ContainsFunc(c.findings(), failing) {
			sleep(t.Context(), time.Second/2, nil)
		}
		sleep(t.Context(), time.Second, nil) // less than a check takes
		for _, node := range []string{"n1", "n2", "n3"} {
			if got := c.findings(); !slices.Contains(got, "unfenceable:"+node) && !slices.Contains(got, "fencing-unverified:"+node) {
				t.Errorf("%s still counts as fenceable: %v", node, got)
			}
		}
		sleep(t.Context(), 30*time.Second, nil)
		if got := c.findings(); !slices.Contains(got, "unfenceable:n1") || !slices.Contains(got, "unfenceable:n2") || !slices.Contains(got, "unfenceable:n3") {
			t.Errorf("after all nodes had time to check: %v", got)
		}
	})
}

// Another partition may need the device to fence this one.
func TestReservedDevicesAreNotChecked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startCluster(t)
		sleep(t.Context(), time.Minute, nil)
		for _, reserved := range []bool{true, false} {
			c.locked(func() { c.logins = 0 })
			for _, s := range c.services {
				state := s.state
				state.Reserved = reserved
				s.Follow(state)
			}
			if err := c.services[0].RepeatChecks(t.Context()); err != nil {
				t.Errorf("reserved %t: %v", reserved, err)
			}
			c.locked(func() {
				if (c.logins == 0) != reserved {
					t.Errorf("reserved %t: %d logins", reserved, c.logins)
				}
			})
		}
	})
}

func TestReportsExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startCluster(t)
		sleep(t.Context(), time.Minute, nil)
		c.stop[1]()
		if err := c.services[0].RepeatChecks(t.Context()); err == nil || !strings.Contains(err.Error(), "running on n2") {
			t.Errorf("repeating the checks without n2: %v", err)
		}
		sleep(t.Context(), reportLifetime+repeatInterval, nil)
		if got := c.findings(); !slices.Equal(got, []string{"not-checked:n2"}) {
			t.Errorf("findings %v, want only that n2 is not checked", got)
		}
	})
}

func TestStalls(t *testing.T) {
	var s stalls
	start := time.Unix(1000, 0)
	calm, suspecting, next := engine.State{}, engine.State{Suspects: []member.NodeID{2}}, engine.State{View: member.View{Ring: member.RingID{Seq: 2}}}
	s.follow(calm, suspecting, start)
	s.follow(suspecting, calm, start.Add(3*time.Second))
	s.follow(calm, suspecting, start.Add(time.Minute))
	s.follow(suspecting, calm, start.Add(time.Minute+8*time.Second))
	s.follow(calm, next, start.Add(time.Minute+9*time.Second))
	if got := s.longest(start.Add(time.Hour)); got != 3*time.Second {
		t.Errorf("longest stall %v, want 3s: a node that failed did not stall", got)
	}
	paused := next
	paused.Measured.Pauses.Add(2 * time.Second)
	s.follow(next, paused, start.Add(2*time.Hour))
	if got := s.longest(start.Add(25 * time.Hour)); got != 2*time.Second {
		t.Errorf("longest stall %v a day later, want 2s", got)
	}
}

func TestCheckUnit(t *testing.T) {
	root := t.TempDir()
	for path, target := range map[string]string{
		"usr/lib/systemd/system/db.service": "", "usr/lib/systemd/system/web@.service": "", "usr/lib/systemd/system/old.service": "",
		"usr/lib/systemd/system/alias.service": "db.service", "etc/systemd/system/old.service": os.DevNull,
		"etc/systemd/system/multi-user.target.wants/db.service": "/usr/lib/systemd/system/db.service",
	} {
		path = filepath.Join(root, path)
		err := os.MkdirAll(filepath.Dir(path), 0o755)
		if err == nil && target == "" {
			err = os.WriteFile(path, []byte("[Service]\n"), 0o644)
		} else if err == nil {
			err = os.Symlink(target, path)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	h := NewHost(runner.Config{}, nil, root)
	for unit, want := range map[string]string{"db.service": "enabled", "alias.service": "enabled", "web@a.service": "disabled",
		"old.service": "unit old.service is masked", "new.service": "unit new.service is not installed"} {
		enabled, err := h.CheckUnit(unit)
		got := map[bool]string{true: "enabled", false: "disabled"}[enabled]
		if err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%s: %s, want %s", unit, got, want)
		}
	}
}

func sleep(ctx context.Context, d time.Duration, wake platform.Signal) bool {
	return platform.Sleep(ctx, platform.Real{}, d, wake)
}
