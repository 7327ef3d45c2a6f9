//go:build e2e && machines

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
	"mainstay/status"
)

// gfs2Cluster runs the example of docs/cluster-filesystems.md, with a writer on every node.
type gfs2Cluster struct {
	*rig
	stopWriters func()
	failures    int // of nodes
	fencings    int // by the power switch, that these failures justify
}

const (
	gfs2Fencing = "primitive power stonith:fence_playground\n"
	// promptDLM has DLM call its helper at once, even if a node has just joined.
	promptDLM = "post_join_delay=0\n"
	// gfs2Writer appends a record to a file that all nodes share, and creates a file of that name. It
	// acknowledges the record outside the machine when both are synced. Without the lock, appends from
	// two nodes can get the same offset.
	gfs2Writer = `d=/srv/data/records n=0
while sleep 1; do
  n=$((n + 1)); id=$0-$1-$n
  [ -d $d ] && { flock 9 && echo $id >&9; } 9>>$d/log && echo $id >$d/$id && sync $d/log $d/$id && echo $id >>/srv/san/acked.$0
done`
)

// gfs2Example returns the manual's code block that begins with a text, with times for emulation.
func gfs2Example(t *testing.T, start string) string {
	t.Helper()
	for block := range strings.SplitSeq(source(t, "docs/cluster-filesystems.md"), "```\n") {
		if strings.HasPrefix(block, start) {
			return strings.NewReplacer("timeout=120", "timeout=600", "interval=30", "interval=300",
				"property ", "property stonith-enabled=true stonith-timeout=300 ").Replace(block)
		}
	}
	t.Fatalf("the manual has no example that begins with %q", start)
	return ""
}

// openGFS2 follows the manual on three machines, with the controld agent that ships in the program.
func openGFS2(t *testing.T, o playground.Options, dlmConf string) *gfs2Cluster {
	t.Helper()
	o.Plain = true
	return setUpGFS2(t, openMachines(t, o), dlmConf)
}

func setUpGFS2(t *testing.T, machines *rig, dlmConf string) *gfs2Cluster {
	t.Helper()
	g := &gfs2Cluster{rig: machines}
	g.configureDLM(t, "protocol=sctp\n"+dlmConf)
	g.onAll(t, "rm -f /usr/lib/ocf/resource.d/pacemaker/controld; mainstay install-agents /usr/lib/ocf/resource.d")
	g.load(t, gfs2Fencing+gfs2Example(t, "primitive dlm"))
	g.awaitEverywhere(t, "lvmlockd")
	g.does(t, "node1", gfs2Example(t, "vgcreate"))
	g.load(t, gfs2Example(t, "primitive volume"))
	g.awaitEverywhere(t, "files")
	g.startWriters(t)
	return g
}

// configureDLM also has the state of DLM saved with the logs of a failed test.
func (g *gfs2Cluster) configureDLM(t *testing.T, dlmConf string) {
	t.Helper()
	g.onAll(t, "mkdir -p /etc/dlm /srv/data; echo '"+dlmConf+"' >/etc/dlm/dlm.conf")
	t.Cleanup(func() {
		if !t.Failed() {
			return
		}
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		for _, n := range g.Nodes() {
			if _, err := g.Exec(ctx, n, "sh", "-c", "exec >/var/log/mainstay/dlm.txt 2>&1; dmesg; dlm_tool ls; dlm_tool status; dlm_tool dump"); err != nil {
				t.Log(err)
			}
		}
	})
}

// onAll runs a shell command on all machines at once.
func (g *gfs2Cluster) onAll(t *testing.T, command string) {
	t.Helper()
	var all sync.WaitGroup
	for _, n := range g.Nodes() {
		all.Go(func() {
			if out, err := g.tries(n, command); err != nil {
				t.Errorf("%v\n%s", err, out)
			}
		})
	}
	if all.Wait(); t.Failed() {
		t.FailNow()
	}
}

func (g *gfs2Cluster) awaitEverywhere(t *testing.T, resource string) {
	t.Helper()
	g.reaches(t, resource+" to run on all nodes", func(s *ops.Status) bool {
		g.checkFencings(t)
		return calm(s) && allOnline(s) && slices.Equal(in(s, resource, status.Started), g.Nodes())
	})
	t.Logf("%s runs on all nodes", resource)
}

func (g *gfs2Cluster) checkFencings(t *testing.T) {
	t.Helper()
	if got := g.Cuts(); got != g.fencings {
		t.Fatalf("%d fencings, want %d\n%s", got, g.fencings, g.describe())
	}
}

func (g *gfs2Cluster) startWriters(t *testing.T) {
	t.Helper()
	g.onAll(t, "mountpoint /srv/data; mkdir -p /srv/data/records; sync") // the nodes' own files must survive power cuts too
	ctx, cancel := context.WithCancel(g.ctx)
	var writers sync.WaitGroup
	for _, n := range g.Nodes() {
		writers.Go(func() {
			tick := time.NewTicker(time.Second)
			defer tick.Stop()
			for run := 0; ctx.Err() == nil; run++ {
				_, _ = g.Exec(ctx, n, "sh", "-c", gfs2Writer, n, fmt.Sprint(run)) // it ends with its machine; awaitWrites notices other failures
				<-tick.C
			}
		})
	}
	g.stopWriters = func() { cancel(); writers.Wait() }
	t.Cleanup(g.stopWriters)
	g.awaitWrites(t, g.Nodes()...)
}

// sharedLines returns the complete lines of a file in /srv/san.
func (g *gfs2Cluster) sharedLines(t *testing.T, name string) []string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(g.Dir(), "san", name))
	if err != nil && !os.IsNotExist(err) {
		t.Fatal(err)
	}
	lines := strings.Split(string(text), "\n")
	return lines[:len(lines)-1]
}

// awaitWrites waits until each node has acknowledged a write that it began after the call.
func (g *gfs2Cluster) awaitWrites(t *testing.T, nodes ...string) {
	t.Helper()
	before := map[string]int{}
	for _, n := range nodes {
		before[n] = len(g.sharedLines(t, "acked."+n))
	}
	for _, n := range nodes {
		g.eventually(t, emulated, n+" to write", func() bool {
			return g.Cuts() > g.fencings || len(g.sharedLines(t, "acked."+n)) >= before[n]+2
		})
	}
	g.checkFencings(t)
}

// checkRecords reads every acknowledged record back on a node.
func (g *gfs2Cluster) checkRecords(t *testing.T, node string) {
	t.Helper()
	var acked []string
	for _, n := range g.Nodes() {
		acked = append(acked, g.sharedLines(t, "acked."+n)...)
	}
	for _, files := range []string{"node*", "log"} {
		// A write that was not synced may have left zeros.
		found := strings.Fields(strings.ReplaceAll(g.does(t, node, "cd /srv/data/records; cat "+files), "\x00", " "))
		if i := slices.IndexFunc(acked, func(id string) bool { return !slices.Contains(found, id) }); i >= 0 {
			t.Fatalf("the synced record %s is missing from %s, which has %v", acked[i], files, found)
		}
	}
	t.Logf("%s has all %d synced records after %d fencings", node, len(acked), g.fencings)
	g.checkFencings(t)
}

// survive applies a fault to a node that holds a lock for which another node waits. The node must
// be fenced once, before that lock is granted. It returns the time from the fault to the grant.
func (g *gfs2Cluster) survive(t *testing.T, victim string, fault func()) time.Duration {
	t.Helper()
	took := g.takeOverLock(t, victim, func(func() bool) { fault(); g.fencings++ })
	g.awaitWrites(t, g.others(victim)...)
	return took
}

// takeOverLock returns as soon as the lock is granted. The fault can check that it is still blocked.
func (g *gfs2Cluster) takeOverLock(t *testing.T, victim string, fault func(isBlocked func() bool)) time.Duration {
	t.Helper()
	g.failures++
	ctx, cancel := context.WithTimeout(g.ctx, emulated)
	var lockers sync.WaitGroup
	defer func() { cancel(); lockers.Wait() }()
	name := fmt.Sprint("lock", g.failures)
	await := func(step string) {
		g.eventually(t, emulated, "the lock to be "+step, func() bool { return slices.Contains(g.sharedLines(t, name+step), "yes") })
	}
	run := func(node, script string) {
		lockers.Go(func() { _, _ = g.Exec(ctx, node, "sh", "-ec", "exec 9>>/srv/data/$0; "+script, name) }) // await notices a failure
	}
	run(victim, "flock 9; echo yes >/srv/san/$0held; exec sleep infinity")
	await("held")
	run(g.others(victim)[0], "if flock -n 9; then exit 1; fi; echo yes >/srv/san/$0refused; flock 9; echo yes >/srv/san/$0granted")
	await("refused")
	g.checkFencings(t)
	began := time.Now()
	fault(func() bool { return len(g.sharedLines(t, name+"granted")) == 0 })
	await("granted")
	took := time.Since(began).Round(10 * time.Millisecond)
	g.checkFencings(t)
	t.Logf("failure %d: the lock of %s was granted after %v", g.failures, victim, took)
	return took
}

// cycle cuts the power of a node, and restores it when the others have recovered.
func (g *gfs2Cluster) cycle(t *testing.T, victim string) time.Duration {
	t.Helper()
	took := g.survive(t, victim, func() { g.cutPower(t, victim) })
	g.restorePower(t, victim)
	g.awaitWrites(t, victim)
	return took
}

// finish checks the records and the file system. Each failure can interrupt one writer's creation of a file.
func (g *gfs2Cluster) finish(t *testing.T, node string) {
	t.Helper()
	if leaked := g.checkFileSystem(t, node); leaked > g.failures {
		t.Errorf("%d node failures have leaked %d blocks", g.failures, leaked)
	}
}

// What GFS2 leaves behind when a node fails, also under Pacemaker (see TestGFS2OnPacemaker).
const (
	// Linux allocates an inode's block, waits for its lock, and only then writes and links the inode
	// in later transactions. A directory entry for such a block would be a further finding.
	fsckLeakedBlocks = `(Found invalid inode at block N Block N was 'inode', should be free. The bitmap inconsistency was ignored. )+` +
		`((Block N bitmap says 3 \(inode\) but FSCK saw 0 \(free\) Bitmap at block N left inconsistent )+` +
		`(RG #N (free|Inode) count inconsistent: is \d+ should be \d+ ){2}Resource group counts left inconsistent )+`
	// Linux replays a journal's share of the totals that df shows without locking them.
	fsckWrongTotals = `The statfs file is wrong: (\w+ statfs values: (\w+: N ){3}){2}The statfs file was not fixed. `
)

// checkFileSystem checks the records, unmounts the file system everywhere, and checks its structure.
// It returns the number of blocks that are allocated to no file.
func (g *gfs2Cluster) checkFileSystem(t *testing.T, node string) (leaked int) {
	t.Helper()
	g.stopWriters()
	g.checkRecords(t, node)
	g.does(t, node, "crm_resource -r files --meta -p target-role -v Stopped; crm_resource --wait")
	out := g.does(t, node, "test ! -e /srv/data/records; set +e; fsck.gfs2 -n /dev/san/data >/run/fsck; echo exit $?")
	out = strings.Join(strings.Fields(out), " ")
	t.Log("fsck.gfs2:", out)
	accepted := "exit 0"
	if g.failures > 0 {
		accepted += fmt.Sprintf("|(%[1]s|%[2]s|%[1]s%[2]s)exit 4", fsckLeakedBlocks, fsckWrongTotals)
	}
	findings := regexp.MustCompile(`\d+ \(0x\w+\)`).ReplaceAllString(out, "N")
	if !regexp.MustCompile("^(" + accepted + ")$").MatchString(findings) {
		t.Errorf("the file system is damaged:\n%s", g.does(t, node, "cat /run/fsck"))
	}
	g.checkFencings(t)
	return strings.Count(findings, "but FSCK saw 0")
}
