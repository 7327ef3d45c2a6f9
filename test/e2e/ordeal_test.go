//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/internal/check/chaos"
	"mainstay/internal/lab/playground"
)

var (
	ordealFor     = flag.Duration("ordeal", 0, "how long TestOrdeal starts new rounds; 0: one seed")
	ordealSeed    = flag.Uint64("seed", 0, "first seed of TestOrdeal; 0: a random one")
	ordealRounds  = flag.Int("ordeal-rounds", 8, "rounds of TestOrdeal for each seed")
	ordealSetup   = flag.String("ordeal-setup", "", "run only the seeds whose CLUSTER/WORKLOAD matches this pattern")
	ordealReplay  = flag.String("ordeal-replay", "", "script that TestOrdeal runs instead of seeds")
	ordealPackage = flag.String("ordeal-package", "", "Debian package for TestOrdeal (default: one of -program)")
)

// ordeal is a cluster that executes a script of package chaos.
type ordeal struct {
	*rig
	setup    chaos.Setup
	recipe   ordealRecipe
	disks    string // a small file system for each daemon's state is mounted below
	reports  string // directory for timelines and replay scripts
	client   *ordealClient
	observer *ordealObserver
}

// TestOrdeal is the chaos test. Each seed draws a cluster, a workload, an operator's tasks and the
// faults that overlap them.
func TestOrdeal(t *testing.T) {
	if *ordealReplay != "" {
		playWholeScript(t, readOrdealScript(t, *ordealReplay), findOrdealPackage(t))
		return
	}
	seed, _ := drawOrdealScript(t, cmp.Or(*ordealSeed, rand.Uint64N(1e9)))
	deb, begin := findOrdealPackage(t), time.Now()
	hasTime := func() bool { return time.Since(begin) < *ordealFor }
	for first := true; first || hasTime(); first, seed = false, seed+1 {
		var script chaos.Script
		seed, script = drawOrdealScript(t, seed)
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Logf("seed %d: %s", seed, script.Setup)
			openOrdeal(t, script.Setup, deb).play(t, script, func() bool { return *ordealFor == 0 || hasTime() })
		})
	}
	t.Logf("%.1f minutes of chaos", time.Since(begin).Minutes())
}

func findOrdealPackage(t *testing.T) string {
	if *ordealPackage != "" {
		return *ordealPackage
	}
	t.Log("building the package")
	return runOnHost(t, "../../packaging/deb/build", build(t), "v99.0", t.TempDir())
}

func playWholeScript(t *testing.T, script chaos.Script, deb string) {
	t.Log(script.Setup)
	openOrdeal(t, script.Setup, deb).play(t, script, func() bool { return true })
}

func readOrdealScript(t *testing.T, file string) chaos.Script {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	script, err := chaos.Parse(string(text))
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	if script.Cluster.Name == "" || len(script.Rounds) == 0 {
		t.Fatalf("%s needs a setup and a round", file)
	}
	return script
}

// drawOrdealScript returns the next seed that has a wanted setup.
func drawOrdealScript(t *testing.T, from uint64) (uint64, chaos.Script) {
	for seed := from; seed < from+2000; seed++ {
		script, err := chaos.Draw(seed, *ordealRounds)
		wanted, patternErr := regexp.MatchString(*ordealSetup, script.Setup.String())
		if err := errors.Join(err, patternErr); err != nil {
			t.Fatal(err)
		}
		if wanted {
			return seed, script
		}
	}
	t.Fatalf("no setup matches %q; docs/testing.md lists the clusters and workloads", *ordealSetup)
	return 0, chaos.Script{}
}

func runOnHost(t *testing.T, args ...string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %v\n%s", args, err, &stderr)
	}
	return strings.TrimSpace(string(out))
}

func mountStateDisks(t *testing.T, nodes int) string {
	disks := t.TempDir()
	for i := range nodes {
		disk := filepath.Join(disks, fmt.Sprint("node", i+1))
		err := errors.Join(os.Mkdir(disk, 0o755), unix.Mount("none", disk, "tmpfs", 0, "size=128m,mode=750"))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := unix.Unmount(disk, unix.MNT_DETACH); err != nil {
				t.Error(err)
			}
		})
	}
	return disks
}

// openOrdeal installs a package on new nodes, and starts the workload and its client. The random
// directory lets several runs share a host.
func openOrdeal(t *testing.T, setup chaos.Setup, deb string) *ordeal {
	nodes, unpacked := setup.Cluster.Members+setup.Cluster.Remotes, t.TempDir()
	runOnHost(t, "dpkg-deb", "--extract", deb, unpacked)
	g := &ordeal{setup: setup, recipe: findOrdealRecipe(t, setup), disks: mountStateDisks(t, nodes)}
	g.rig = &rig{ctx: t.Context(), patience: recoveryLimit}
	g.Room = openIn(t, fmt.Sprint(*dir, "-ordeal-", rand.Uint32()), playground.Options{
		Nodes: nodes, Remotes: setup.Cluster.Remotes, Plain: true, Systemd: true, States: g.disks,
		Binary: unpacked + "/usr/sbin/mainstay",
	})
	g.reports = filepath.Join(os.TempDir(), "mainstay-e2e-logs", t.Name(), filepath.Base(g.Dir()))
	t.Cleanup(func() { g.keepState(t) })
	runOnHost(t, "cp", deb, g.Dir()+"/san/mainstay.deb")
	g.mainstay(t, "cluster", "tolerance", chaos.StallTolerance.String())
	g.installPackage(t)
	for _, n := range g.Nodes() {
		prepareStack(t, g.rig, n)
	}
	if *ordealPackage == "" {
		g.tryClock(t)
	}
	if setup.Cluster.Witness {
		joinWitness(t, g.rig, "ffsplit", g.Dir()+"/san/witness")
	}
	g.startWorkload(t)
	return g
}

// keepState saves the logs of a run that passed too, and the daemons' state after a failure.
func (g *ordeal) keepState(t *testing.T) {
	if keepLogs(t, g.Room); !t.Failed() {
		return
	}
	if out, err := exec.Command("cp", "-r", g.disks, filepath.Join(g.reports, "state")).CombinedOutput(); err != nil {
		t.Logf("save the daemons' state: %v: %s", err, out)
	}
}

func (g *ordeal) installPackage(t *testing.T) {
	install := chaos.Step{Tags: chaos.Tags{"limit=5m"},
		Command: "setsid --wait dpkg --force-unsafe-io --no-triggers -i /srv/san/mainstay.deb"}
	results := make(chan error, len(g.Nodes()))
	for _, n := range g.Nodes() {
		go func() { results <- checkExit(g.runStep(install, n)) }()
	}
	for range g.Nodes() {
		if err := <-results; err != nil {
			t.Fatal(err)
		}
	}
}

func (g *ordeal) listMembers() []string { return g.Nodes()[:g.setup.Cluster.Members] }

// tryClock fails if the daemons do not notice the steps of their clocks.
func (g *ordeal) tryClock(t *testing.T) {
	g.run(t, "node1", "ln", "-s", "1h", "/run/skew")
	g.cluster(t, time.Minute, "a clock to jump (the program needs the build tag skew)", alarm("clock jump", true))
	g.run(t, "node1", "rm", "/run/skew")
}

// play goes on after a violation, as long as the cluster recovers.
func (g *ordeal) play(t *testing.T, script chaos.Script, hasTime func() bool) {
	for i, round := range script.Rounds {
		if i > 0 && !hasTime() {
			break
		}
		r := g.beginRound(t, round)
		r.executeSteps()
		err := r.recoverCluster()
		record := r.finish()
		violations := record.Judge()
		if err != nil {
			violations = append(violations, fmt.Sprintf("no recovery: %v\n%s", err, g.describe()))
		}
		g.report(t, i+1, record, violations)
		if err != nil {
			return
		}
		if g.setup.Workload.Mount != "" { // the agents of replicated databases react to a stall themselves
			g.checkHarmlessStall(t, i)
		}
	}
	if err := g.await(3*time.Minute, g.checkNoAlarms); err != nil {
		t.Errorf("lasting alarm: %v", err)
	}
}

// checkHarmlessStall requires that a stall of an idle member causes no transition. A quarter of the
// tolerance is left for the time that this process needs to end the stall.
func (g *ordeal) checkHarmlessStall(t *testing.T, round int) {
	rng := rand.New(rand.NewPCG(uint64(round), 0))
	length := time.Duration(rng.Int64N(int64(g.look(t).Node.StallTolerance * 3 / 4)))
	g.stall(t, g.listMembers()[rng.IntN(g.setup.Cluster.Members)], rng.IntN(2) == 0, length)
}

// report saves the timeline of every round, because a failure may have its cause in an earlier one.
func (g *ordeal) report(t *testing.T, number int, record *chaos.Record, violations []string) {
	name := filepath.Join(g.reports, fmt.Sprint("round-", number))
	script := chaos.Script{Setup: g.setup, Rounds: []chaos.Round{record.Round}}
	if err := errors.Join(os.MkdirAll(g.reports, 0o755),
		os.WriteFile(name+".script", []byte(script.String()), 0o644),
		os.WriteFile(name+".log", []byte(record.FormatTimeline()), 0o644)); err != nil {
		t.Error(err)
	}
	t.Logf("round %d: %s %v, %.0f s, %d fencings; the host delayed the test by up to %.1f s", number, record.Round.Task,
		record.Round.Tags, time.Since(record.Begin).Seconds(), len(record.Fencings), g.observer.takeDelay().Seconds())
	for _, a := range record.Actions {
		if a.IsUnknown() && *ordealPackage == "" { // another build may lack a command
			violations = append(violations, "unknown command: "+a.Command)
		}
	}
	if len(violations) > 0 {
		t.Errorf("VIOLATION %s\ntimeline: %s.log\nreplay: make ordeal PACKAGE=%s REPLAY=%[2]s.script",
			strings.Join(violations, "\nVIOLATION "), name, *ordealPackage)
	}
}

// pauseFor waits for a duration, or until a context ends.
func pauseFor(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// await repeats a check until it passes, and otherwise returns its last error.
func (g *ordeal) await(limit time.Duration, check func() error) error {
	for begin := time.Now(); ; pauseFor(g.ctx, min(200*time.Millisecond+time.Since(begin)/5, 2*time.Second)) {
		if err := check(); err == nil || time.Since(begin) > limit || g.ctx.Err() != nil {
			return err
		}
	}
}

// quietly runs a command in a node that may be off, or frozen.
func (g *rig) quietly(node string, args ...string) error {
	ctx, cancel := context.WithTimeout(g.ctx, 5*time.Second)
	defer cancel()
	out, err := g.Exec(ctx, node, args...)
	if err != nil {
		return fmt.Errorf("%w: %s", err, strings.TrimSpace(string(out)))
	}
	return nil
}
