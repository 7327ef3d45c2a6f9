//go:build e2e

package shells

import (
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"mainstay/internal/lab/playground"
)

var (
	liveSeeds  = flag.Int("live.seeds", 4, "number of scenarios of TestLiveSeeds")
	liveFrom   = flag.Int("live.from", 1, "first seed of TestLiveSeeds")
	liveTries  = flag.Int("live.tries", 3, "how often each side may run a scenario before a difference counts")
	liveTraces = flag.String("live.traces", "", "directory that keeps the traces, so that a later run repeats only what has changed")
	liveRoot   = flag.String("live.root", "", "root file system with the Pacemaker to compare with (default: this machine's)")
)

// TestLiveSeeds runs generated scenarios on Corosync with Pacemaker and on Mainstay, and compares
// the calls of the agents, node attributes, fencing, fail counts and placement after every step.
func TestLiveSeeds(t *testing.T) {
	peer, ours := newSides(t)
	known := readKnownDifferences(t)
	for seed := *liveFrom; seed < *liveFrom+*liveSeeds; seed++ {
		if step, ok := known[seed]; ok && step == 0 {
			t.Logf("seed %d is left out; see testdata/live.different", seed)
			continue
		}
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			t.Parallel()
			s := newScenario(seed)
			s.Compared = known[seed]
			if _, differences := compareScenario(t, s, peer, ours); differences != nil {
				t.Errorf("%s\n%s", strings.Join(differences, "\n"), s.Config)
			}
		})
	}
}

// readKnownDifferences returns, by seed, the step in which a documented difference shows.
func readKnownDifferences(t *testing.T) map[int]int {
	t.Helper()
	text, err := os.ReadFile("testdata/live.different")
	if err != nil {
		t.Fatal(err)
	}
	known := map[int]int{}
	for line := range strings.Lines(string(text)) {
		if line[0] == '#' || line[0] == '\n' {
			continue
		}
		var seed, step int
		if _, err := fmt.Sscan(line, &seed, &step); err != nil {
			t.Fatalf("live.different: %q: %v", line, err)
		}
		known[seed] = step
	}
	return known
}

// side is one of the two cluster managers.
type side struct {
	name    string
	options playground.Options
	digest  string // of the program
}

func newSides(t *testing.T) (peer, ours side) {
	t.Helper()
	digest := func(path string) string {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return fmt.Sprintf("%x", sha256.Sum256(data))
	}
	o := playground.Options{Plain: true, Binary: build(t)}
	ours = side{"mainstay", o, digest(o.Binary)}
	o.Root = *liveRoot
	return side{"pacemaker", o, digest(filepath.Join(*liveRoot, "/usr/sbin/pacemakerd"))}, ours
}

// compareScenario returns Mainstay's trace of a scenario, or the differences. Neither cluster manager is
// deterministic: the choice of the DC and the order of concurrent results affect what happens.
// The scenario therefore passes if any run of Mainstay equals any run of Pacemaker.
func compareScenario(t *testing.T, s scenario, peer, ours side) ([]observation, []string) {
	t.Helper()
	var peerRuns, ourRuns [][]observation
	var differences []string
	for try := range *liveTries {
		peerRuns = append(peerRuns, peer.trace(t, s, try))
		ourRuns = append(ourRuns, ours.trace(t, s, try))
		for _, a := range peerRuns {
			for _, b := range ourRuns {
				if differences = compareTraces(s, a, b); differences == nil {
					t.Logf("%d steps agree in run %d", cmp.Or(s.Compared, len(a)), try+1)
					return b, nil
				}
			}
		}
		if try+1 < *liveTries {
			t.Logf("run %d differs:\n%s", try+1, strings.Join(differences, "\n"))
		}
	}
	return nil, differences
}

// trace runs a scenario, or returns the trace that an earlier test has kept of that run.
func (d side) trace(t *testing.T, s scenario, try int) []observation {
	t.Helper()
	name := strings.ReplaceAll(t.Name(), "/", "-") + "-" + d.name
	key := sha256.Sum256(fmt.Appendf(nil, "%s %s %s %s %#v", d.digest, liveAgent, liveFenceAgent, s.Config, s.Steps))
	file := filepath.Join(*liveTraces, fmt.Sprintf("%s-%x-%d.json.gz", name, key[:4], try+1))
	if *liveTraces != "" {
		trace, err := readTrace(file)
		if err == nil {
			return trace
		} else if !errors.Is(err, fs.ErrNotExist) {
			t.Fatalf("%s: %v", file, err)
		}
	}
	d.options.Dir = *dir + "-" + name
	trace, err := runScenario(t.Context(), s, d.options, d.name == "pacemaker")
	if err == nil && *liveTraces != "" {
		err = writeTrace(file, trace)
	}
	if err != nil {
		t.Fatalf("%s: %v", d.name, err)
	}
	return trace
}

func readTrace(file string) (trace []observation, err error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	r, err := gzip.NewReader(f)
	if err != nil {
		return nil, err
	}
	err = json.NewDecoder(r).Decode(&trace)
	return trace, err
}

func writeTrace(file string, trace []observation) error {
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	f, err := os.Create(file + ".new")
	if err != nil {
		return err
	}
	w, err := gzip.NewWriterLevel(f, gzip.BestSpeed)
	if err == nil {
		err = errors.Join(json.NewEncoder(w).Encode(trace), w.Close())
	}
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	return os.Rename(file+".new", file)
}
