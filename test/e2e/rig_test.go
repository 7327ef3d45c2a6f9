//go:build e2e

// Package e2e does to a real cluster what happens to machines, and looks from
// outside at what becomes of its services: who answers for the addresses, which rows
// the database has, which processes are alive.
package e2e

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/examples"
	"mainstay/internal/lab/playground"
	"mainstay/ops"
	"mainstay/status"
)

var (
	program = flag.String("program", "", "mainstay program to test (default: build it)")
	dir     = flag.String("dir", "/var/tmp/mainstay-e2e", "directory of the playground")
	provide = flag.String("engine", "ring", "who does membership and messages: ring or corosync")
	verbose = flag.Bool("progress", false, "print the playground's progress")
)

func TestMain(m *testing.M) {
	if code, handled := playground.Entry(os.Args); handled {
		os.Exit(code)
	}
	if filepath.Base(os.Args[0]) == cloudName {
		serveCloud(os.Args[1], os.Args[2:])
		return
	}
	flag.Parse()
	if *scenarios == "" {
		os.Exit(m.Run())
	}
	if err := runScenarios(m); err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

// extra is what the tests need besides the example: two resources that go wrong on
// request.
const extra = `
primitive f1 ocf:playground:faulty op monitor interval="1" timeout="2" op start interval="0" timeout="5" op stop interval="0" timeout="3" meta migration-threshold="2" failure-timeout="1h"
primitive f2 ocf:playground:faulty op monitor interval="2" timeout="5" op start interval="0" timeout="10" op stop interval="0" timeout="5"
`

// The example's addresses.
var (
	publicVIP     = netip.MustParseAddr("172.18.94.46")
	managementVIP = netip.MustParseAddr("10.107.2.254")
)

// rig is a cluster under test with its observers.
type rig struct {
	*playground.Room
	ctx        context.Context
	public     *playground.Probe
	management *playground.Probe
	writer     *playground.Writer
	patience   time.Duration // for one command, if more than a minute

	stop  context.CancelFunc
	watch sync.WaitGroup
	mu    sync.Mutex
	twice []string // moments at which a thing that may run once ran twice
}

// build makes the program under test.
func build(t *testing.T) string {
	t.Helper()
	if *program != "" {
		return *program
	}
	out := filepath.Join(t.TempDir(), "mainstay")
	c := exec.Command("go", "build", "-o", out, "mainstay/cmd/mainstay")
	c.Env = append(os.Environ(), "CGO_ENABLED=0")
	if text, err := c.CombinedOutput(); err != nil {
		t.Fatalf("build: %v\n%s", err, text)
	}
	return out
}

// source reads a file of the repository.
func source(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile("../../" + file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// open makes a playground that ends with the test.
func open(t *testing.T, o playground.Options) *playground.Room {
	t.Helper()
	return openIn(t, *dir, o)
}

// openRoom makes a playground whose nodes are off. The caller closes it.
func openRoom(t *testing.T, dir string, o playground.Options) *playground.Room {
	t.Helper()
	if o.Dir = dir; o.Binary == "" {
		o.Binary = build(t)
	}
	if o.Engine == "" {
		o.Engine = *provide
	}
	if *verbose {
		o.Out = os.Stdout
	}
	r, err := playground.Open(o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// openIn is open with a directory of its own, beside others.
func openIn(t *testing.T, dir string, o playground.Options) *playground.Room {
	t.Helper()
	r := openRoom(t, dir, o)
	t.Cleanup(func() {
		if checkNoPanic(t, r); t.Failed() {
			keepLogs(t, r)
		}
		if err := r.Close(); err != nil {
			t.Errorf("close the playground: %v", err)
		}
	})
	if err := r.Bring(t.Context()); err != nil {
		t.Fatal(err)
	}
	return r
}

// checkNoPanic searches the nodes' logs, because a cluster hides the crash of a helper process or
// of a daemon that is restarted.
func checkNoPanic(t *testing.T, r *playground.Room) {
	t.Helper()
	for _, n := range r.Nodes() {
		logs := filepath.Join(r.Dir(), n, "upper/root/var/log")
		out, _ := exec.Command("grep", "-raoE", "-m1", "(panic: runtime error|fatal error: concurrent map)[ -~]*", logs+"/mainstay", logs+"/journal").Output() // fails without a match
		if len(out) > 0 {
			t.Errorf("a process crashed on %s: %s", n, out)
		}
	}
}

// keepLogs copies the daemons' logs and what they have on disk to where that
// survives the playground.
func keepLogs(t *testing.T, r *playground.Room) {
	to := filepath.Join(os.TempDir(), "mainstay-e2e-logs", t.Name(), filepath.Base(r.Dir()))
	for _, n := range r.Nodes() {
		for what, path := range map[string]string{"log": "log/mainstay", "lib": "lib/mainstay", "system": "log"} {
			from := filepath.Join(r.Dir(), n, "upper/root/var", path)
			if err := os.MkdirAll(filepath.Join(to, n, what), 0o755); err != nil {
				t.Log(err)
				return
			}
			if out, err := exec.Command("cp", "-rT", from, filepath.Join(to, n, what)).CombinedOutput(); err != nil {
				t.Logf("%s of %s: %v %s", what, n, err, out)
			}
		}
	}
	t.Logf("the daemons' logs are in %s", to)
}

// newRig brings the example up on such a playground, and watches it: addresses at
// every step, rows at every second one, processes at every tenth.
func newRig(t *testing.T, o playground.Options, step time.Duration) *rig {
	t.Helper()
	o.Token, o.Text = time.Second, append(examples.Controllers, extra...)
	r := open(t, o)
	ctx, stop := context.WithCancel(context.Background())
	g := &rig{Room: r, ctx: ctx, stop: stop}
	nets := playground.Networks()
	var err error
	if g.management, err = r.StartProbe(nets[0], managementVIP, step); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(g.management.Stop)
	if g.public, err = r.StartProbe(nets[1], publicVIP, step); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(g.public.Stop)
	if g.writer, err = r.StartWriter(netip.AddrPortFrom(publicVIP, 3306), 2*step); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(g.writer.Stop)
	g.watch.Go(func() { g.watchOwners(10 * step) })
	t.Cleanup(func() { stop(); g.watch.Wait() })
	return g
}

// watchOwners looks all the time whether something that may run once runs twice.
func (g *rig) watchOwners(step time.Duration) {
	tick := time.NewTicker(step)
	defer tick.Stop()
	for {
		select {
		case <-g.ctx.Done():
			return
		case <-tick.C:
		}
		db, f1 := g.owners(g.Nodes(), g.Nodes())
		if len(db) > 1 || len(f1) > 1 { // a slow look may see the old owner and then the new one
			db, f1 = g.owners(db, f1)
		}
		if len(db) > 1 || len(f1) > 1 {
			g.mu.Lock()
			g.twice = append(g.twice, fmt.Sprintf("%s: database on %v, f1 on %v", time.Now().Format("15:04:05.000"), db, f1))
			g.mu.Unlock()
		}
	}
}

// owners lists on which of some nodes the database and f1 run, one look after the other.
func (g *rig) owners(forDB, forF1 []string) (db, f1 []string) {
	for _, n := range forDB {
		if g.hasProcess(n, "mariadbd") {
			db = append(db, n)
		}
	}
	for _, n := range forF1 {
		if g.faultyRuns(n, "f1") {
			f1 = append(f1, n)
		}
	}
	return db, f1
}

// hasProcess looks into the node's own /proc, which costs a fraction of what Processes does.
func (g *rig) hasProcess(node, comm string) bool {
	proc, err := g.Path(node, "/proc")
	if err != nil {
		return false
	}
	entries, _ := os.ReadDir(proc) // none if the node has just lost its power
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool {
		if e.Name()[0] > '9' {
			return false
		}
		name, _ := os.ReadFile(filepath.Join(proc, e.Name(), "comm"))
		return string(name) == comm+"\n"
	})
}

func (g *rig) faultyRuns(node, rsc string) bool {
	p, err := g.Path(node, "/run/faulty/"+rsc+".running")
	if err != nil {
		return false
	}
	_, err = os.Stat(p)
	return err == nil
}

// run executes a command in a node and fails the test if that fails.
func (g *rig) run(t *testing.T, node string, args ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(g.ctx, max(g.patience, time.Minute))
	defer cancel()
	out, err := g.Exec(ctx, node, args...)
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return string(out)
}

// mainstay gives a command at any node that is alive.
func (g *rig) mainstay(t *testing.T, args ...string) string {
	t.Helper()
	return g.run(t, g.coordinator(t), append([]string{"mainstay"}, args...)...)
}

// look is the state of the cluster.
func (g *rig) look(t *testing.T) *ops.Status {
	t.Helper()
	s, err := g.Look(g.ctx)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func (g *rig) coordinator(t *testing.T) string {
	t.Helper()
	return g.look(t).Node.Coordinator
}

// others lists the nodes but some.
func (g *rig) others(but ...string) []string {
	var out []string
	for _, n := range g.Nodes() {
		if !strings.Contains(" "+strings.Join(but, " ")+" ", " "+n+" ") {
			out = append(out, n)
		}
	}
	return out
}

// find returns a resource of the cluster's state by id, also one inside of another.
func find(list []*status.Resource, id string) *status.Resource {
	for _, r := range list {
		if r.ID == id {
			return r
		}
		if c := find(r.Children, id); c != nil {
			return c
		}
	}
	return nil
}

// place names the node that a primitive runs on, "" if none.
func place(s *ops.Status, id string) string {
	r := find(s.Cluster.Resources, id)
	if r == nil || len(r.Places) != 1 || r.Pending != "" {
		return ""
	}
	return r.Places[0].Node
}

// eventually waits until something is so.
func (g *rig) eventually(t *testing.T, limit time.Duration, what string, ok func() bool) {
	t.Helper()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	end := time.After(limit)
	for !ok() {
		select {
		case <-end:
			t.Fatalf("waited %v in vain: %s\n%s", limit, what, g.describe())
		case <-tick.C:
		}
	}
}

// during checks that something stays so.
func (g *rig) during(t *testing.T, span time.Duration, what string, ok func() bool) {
	t.Helper()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	end := time.After(span)
	for {
		if !ok() {
			t.Fatalf("did not stay so: %s\n%s", what, g.describe())
		}
		select {
		case <-end:
			return
		case <-tick.C:
		}
	}
}

// cluster waits for a state of the cluster.
func (g *rig) cluster(t *testing.T, limit time.Duration, what string, ok func(*ops.Status) bool) {
	t.Helper()
	if err := g.WaitFor(g.ctx, limit, what, ok); err != nil {
		t.Fatalf("%v\n%s", err, g.describe())
	}
}

// describe shows the cluster as an operator would see it.
func (g *rig) describe() string {
	out := ""
	for _, n := range g.Nodes() {
		ctx, cancel := context.WithTimeout(g.ctx, 5*time.Second)
		text, err := g.Exec(ctx, n, "mainstay", "status")
		cancel()
		if out += "--- " + n + "\n" + string(text); err != nil {
			out += err.Error() + "\n"
		}
	}
	return out
}

// whole mends everything and waits until all nodes are back and at rest.
func (g *rig) whole(t *testing.T) {
	t.Helper()
	g.FailFencing(0, 0)
	if err := g.Heal(""); err != nil {
		t.Fatal(err)
	}
	for _, n := range g.Nodes() {
		h, err := g.HealthOf(n)
		if err == nil && h.Frozen {
			err = g.Thaw(n)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := g.PowerOn(); err != nil {
		t.Fatal(err)
	}
	g.cluster(t, 40*time.Second, "all nodes to be back and at rest", g.rested)
}

// rested tells whether all nodes are there and everything runs.
func (g *rig) rested(s *ops.Status) bool {
	if !s.Cluster.Quorate || s.Node.Transition.Busy {
		return false
	}
	for _, n := range s.Cluster.Nodes {
		if !n.Online || n.Pending || n.Unclean {
			return false
		}
	}
	for _, id := range []string{"power", "vip__public_old", "vip__management_old", "p_mysql", "f1", "f2"} {
		if place(s, id) == "" {
			return false
		}
	}
	c := find(s.Cluster.Resources, "clone_p_haproxy")
	active := 0
	for _, i := range c.Children {
		if i.Pending != "" {
			return false
		}
		active += len(i.Places)
	}
	return active == len(s.Cluster.Nodes)
}

// kill ends a node's processes of that name as one: they are stopped first, so that
// none acts upon the end of another. A database that lost its senders but not yet
// itself tells its agent that no replica follows.
func (g *rig) kill(t *testing.T, node, comm string) {
	t.Helper()
	if len(g.Processes(node, comm)) == 0 {
		t.Fatalf("no %s runs on %s", comm, node)
	}
	if err := g.killAtOnce(node, comm); err != nil {
		t.Fatal(err)
	}
}

func (g *rig) killAtOnce(node, comm string) error {
	// The second time round also stops what was born in the first.
	for _, sig := range []unix.Signal{unix.SIGSTOP, unix.SIGSTOP, unix.SIGKILL} {
		for _, p := range g.Processes(node, comm) {
			if err := unix.Kill(p, sig); err != nil && !errors.Is(err, unix.ESRCH) {
				return err
			}
		}
	}
	return nil
}

// misbehave tells the faulty agent of a node what to do with an operation; "" is to
// behave.
func (g *rig) misbehave(t *testing.T, node, rsc, op, what string) {
	t.Helper()
	p, err := g.Path(node, "/run/faulty")
	if err == nil {
		err = os.MkdirAll(p, 0o755)
	}
	if err != nil {
		t.Fatal(err)
	}
	name := filepath.Join(p, rsc+"."+op)
	if what == "" {
		err = os.Remove(name)
	} else {
		err = os.WriteFile(name, []byte(what+"\n"), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
}
