//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// agentCall is a line of test/agentcalls/testdata/faults.txt, which explains the classes.
type agentCall struct{ class, script string }

// agentCalls runs these lines on node1.
type agentCalls struct {
	*rig
	calls  []agentCall
	serial atomic.Int64
	quorum int
}

const agentCallScript = `export OCF_RESOURCE_INSTANCE=db OCF_RESKEY_CRM_meta_on_node=node1
export MAINSTAY_SOCKET=/run/mainstay/api.sock PATH=/run/mainstay/tools:$PATH
V=%d QUORUM=%d; BAN="<rsc_location id='ban$V' rsc='spare' node='node2' score='-INFINITY'/>"
(%s) >/dev/null 2>/tmp/$V.err; echo "$? $(cat /tmp/$V.err)"`

// repeatedPeerWrite changes nothing after its first run.
const repeatedPeerWrite = "crm_attribute -N node2 -l forever -n repeated -v DISCONNECT"

// check runs a call, and compares its exit code.
func (a *agentCalls) check(t *testing.T, c agentCall, want int) {
	ctx, cancel := context.WithTimeout(a.ctx, 45*time.Second)
	defer cancel()
	script := fmt.Sprintf(agentCallScript, 1000+a.serial.Add(1), a.quorum, c.script)
	out, err := a.Exec(ctx, "node1", "sh", "-c", script)
	if err != nil || !strings.HasPrefix(string(out), fmt.Sprint(want, " ")) {
		t.Errorf("%s: want exit code %d, got %s(%v)", c.script, want, out, err)
	}
}

// checkClasses runs the calls of the classes that have an expected exit code.
func (a *agentCalls) checkClasses(t *testing.T, want map[string]int) {
	for _, c := range a.calls {
		if code, ok := want[c.class]; ok && !t.Failed() {
			a.check(t, c, code)
		}
	}
}

func (a *agentCalls) awaitNode1(t *testing.T, what string, ok func(*ops.Status) bool) {
	t.Helper()
	bare{a.Room, t}.await("node1", what, ok)
}

func hasRejoined(s *ops.Status) bool {
	return members(3, true)(s) && s.Node.Coordinator != "" && allOnline(s)
}

func checkFaults(t *testing.T, results ...error) {
	t.Helper()
	if err := errors.Join(results...); err != nil {
		t.Fatal(err)
	}
}

// openAgentCalls starts three nodes with small disks, and runs every call once without a fault.
func openAgentCalls(t *testing.T) *agentCalls {
	room := openIn(t, *dir+"-"+strings.ToLower(t.Name()), playground.Options{Plain: true})
	a := &agentCalls{rig: &rig{Room: room, ctx: t.Context()}, quorum: 1}
	for line := range strings.Lines(source(t, "test/agentcalls/testdata/faults.txt")) {
		class, script, _ := strings.Cut(strings.TrimSpace(line), " ")
		if slices.Contains(strings.Fields("local status record peer proof alive fence"), class) {
			a.calls = append(a.calls, agentCall{class, script})
		} else if class != "" && class != "#" {
			t.Fatalf("unknown class in %q", line)
		}
	}
	for _, n := range []string{"node1", "node2"} {
		checkFaults(t, a.StopDaemon(n))
		a.sh(t, n, "d=/var/lib/mainstay; cp -a $d /run/s && mount -t tmpfs -o size=32m none $d && cp -a /run/s/. $d")
		checkFaults(t, a.StartDaemon(n))
		a.awaitNode1(t, "all members", hasRejoined)
	}
	a.sh(t, "node1", "mainstay cluster tolerance 10m")
	a.load(t, "primitive power stonith:fence_playground\nprimitive spare ocf:pacemaker:Dummy\n"+
		"primitive vm ocf:pacemaker:Dummy meta priority=1\nlocation home vm inf: node1\n")
	a.cluster(t, time.Minute, "vm to start", func(s *ops.Status) bool { return calm(s) && place(s, "vm") == "node1" })
	a.checkClasses(t, map[string]int{"local": 0, "status": 0, "record": 0, "peer": 0, "proof": 0, "alive": 0})
	return a
}

func TestAgentCalls(t *testing.T) {
	t.Parallel()
	a := openAgentCalls(t)
	_ = t.Run("suspect member", a.withSuspect) && t.Run("daemon restart", a.withOneRestart) &&
		t.Run("full disks", a.withFullDisks) && t.Run("failed write", a.withFailedWrite) &&
		t.Run("no quorum", a.withoutQuorum)
}

// TestAgentCallsDuringRestarts kills the daemon before every call.
func TestAgentCallsDuringRestarts(t *testing.T) {
	t.Parallel()
	a := openAgentCalls(t)
	for _, c := range a.calls {
		a.checkDuringRestart(t, c)
	}
}

func (a *agentCalls) checkDuringRestart(t *testing.T, c agentCall) {
	c.script = `kill -KILL $(pgrep -f "^/usr/sbin/mainstay run") || exit; ` + c.script
	a.awaitNode1(t, "all members", hasRejoined)
	a.check(t, c, 0)
}

func (a *agentCalls) withOneRestart(t *testing.T) {
	a.checkDuringRestart(t, agentCall{script: "crm_attribute -l forever -n restarted -v 1 & crm_master -l reboot -v 7 & " +
		"crm_node -q | grep -x 1 && cibadmin -Q | grep vm_start_0 && wait"})
	a.says(t, time.Minute, "node2", "1\n7",
		"crm_attribute -N node1 -n restarted -Gq; crm_attribute -N node1 -l reboot -n master-db -Gq")
}

// withSuspect checks that the calls which claim something about node2 do not succeed while it is frozen.
func (a *agentCalls) withSuspect(t *testing.T) {
	a.sh(t, "node1", "crm_attribute -n a -v 1")
	a.check(t, agentCall{script: repeatedPeerWrite + " && crm_attribute -N node2 -n repeated -Gq | grep DISCONNECT"}, 0)
	checkFaults(t, a.Freeze("node2"))
	a.awaitNode1(t, "a suspect", func(s *ops.Status) bool { return len(s.Node.Suspects) == 1 })
	a.checkClasses(t, map[string]int{"local": 0})
	a.check(t, agentCall{script: repeatedPeerWrite}, 0)
	var waiting sync.WaitGroup
	var thawed atomic.Bool
	for _, c := range a.calls {
		if c.class != "local" && c.class != "fence" {
			waiting.Go(func() {
				a.check(t, c, 0)
				if !thawed.Load() {
					t.Errorf("%s: returned while node2 was frozen", c.script)
				}
			})
		}
	}
	a.during(t, 2*time.Second, "nobody is fenced", func() bool { return a.Cuts() == 0 })
	a.check(t, agentCall{script: "crm_attribute -l reboot -n last -v 1"}, 0)
	thawed.Store(true)
	checkFaults(t, a.Thaw("node2"))
	waiting.Wait()
	a.says(t, time.Minute, "node2", "1", "crm_attribute -N node1 -l reboot -n last -Gq")
}

// fillDisk makes changes until the room that the node's files have reserved is used up.
func (a *agentCalls) fillDisk(t *testing.T, node string) {
	a.eventually(t, time.Minute, "the disk alarm of "+node, func() bool {
		a.sh(t, node, "cat /dev/zero >>/var/lib/mainstay/filler 2>/dev/null; true")
		a.check(t, agentCall{script: "crm_attribute -n ballast -v $V$(printf %0100000d 0)"}, 0)
		return slices.ContainsFunc(a.look(t).Node.Alarms, func(x ops.Alarm) bool {
			return x.Kind == "disk" && x.Source == node
		})
	})
}

func (a *agentCalls) withFullDisks(t *testing.T) {
	const operator = "unset OCF_RESOURCE_INSTANCE; "
	a.fillDisk(t, "node1")
	a.fillDisk(t, "node2")
	a.checkClasses(t, map[string]int{"local": 0, "status": 0, "record": 0, "peer": 0, "proof": 0, "alive": 0})
	a.check(t, agentCall{script: operator + "crm_attribute -n maintenance-mode -v true"}, 0)
	a.check(t, agentCall{script: operator + "crm_attribute -n maintenance-mode -D"}, 0)
	a.check(t, agentCall{script: operator + "mainstay resource stop spare"}, 70)
	a.check(t, agentCall{script: operator + "mainstay --force resource stop spare"}, 0)

	a.checkClasses(t, map[string]int{"fence": 0}) // node3 has the last disk that works
	a.awaitNode1(t, "two members", members(2, true))
	a.checkClasses(t, map[string]int{"status": 0, "record": 0, "peer": 70, "proof": 70})
	a.check(t, agentCall{script: repeatedPeerWrite}, 70)
	for _, n := range []string{"node1", "node2"} {
		a.sh(t, n, "rm /var/lib/mainstay/filler")
	}
	a.awaitNode1(t, "the end of the alarms", alarm("disk", false))
	a.sh(t, "node1", "crm_attribute -n ballast -D")
}

// withFailedWrite has a write about node2 reveal that the last disk is full, which leaves it applied.
func (a *agentCalls) withFailedWrite(t *testing.T) {
	for _, n := range []string{"node1", "node2"} {
		a.sh(t, n, "cat /dev/zero >>/var/lib/mainstay/filler 2>/dev/null; true")
	}
	a.check(t, agentCall{script: `for i in $(seq 20); do v=$(printf %0100000d 0); echo $i >/tmp/failed
		crm_attribute -N node2 -n failed$i -v $v || break; done
		crm_attribute -N node2 -n failed$i -v $v`}, 70)
	const read = "crm_attribute -N node2 -n failed$(cat /tmp/failed) -Gq | grep 000"
	a.check(t, agentCall{script: "unset OCF_RESOURCE_INSTANCE; " + read}, 0)
	a.check(t, agentCall{script: read}, 1)
	for _, n := range []string{"node1", "node2"} {
		a.sh(t, n, "rm /var/lib/mainstay/filler")
	}
	a.awaitNode1(t, "the end of the alarms", alarm("disk", false))
	a.check(t, agentCall{script: read}, 0)
}

func (a *agentCalls) withoutQuorum(t *testing.T) {
	checkFaults(t, a.StopDaemon("node2"))
	a.awaitNode1(t, "no quorum", members(1, false))
	a.quorum = 0
	a.checkClasses(t, map[string]int{"local": 0, "status": 0, "record": 0, "peer": 106, "proof": 106})
	a.check(t, agentCall{script: repeatedPeerWrite}, 106)
	a.check(t, agentCall{script: "! crmadmin -t 2000ms -S node2"}, 0)
	a.check(t, agentCall{script: "crm_attribute -l forever -n stopped -v last"}, 0)
	checkFaults(t, a.StartDaemon("node2"))
	a.says(t, time.Minute, "node2", "last", "crm_attribute -N node1 -n stopped -Gq")
}
