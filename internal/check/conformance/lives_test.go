package conformance

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"mainstay/cib"
)

var livesPeer = flag.String("lives.peer", "", "crm_simulate of Pacemaker 3, with whose plans ours are compared")

// lifeSeeds are the seeds of the random clusters.
func lifeSeeds() (seeds []string) {
	for i := range max(*differMany, 20) {
		seeds = append(seeds, strconv.FormatUint(*differFrom+i, 10))
	}
	return seeds
}

// TestRandomClustersHavePlans checks that every step of TestLives has a plan that can be executed.
func TestRandomClustersHavePlans(t *testing.T) {
	each(lifeSeeds(), func(seed string) {
		l := life{t, seed, t.TempDir()}
		l.steps() // reports each step that has none
	})
}

// livesFloor is the percentage of steps whose actions must equal Pacemaker 3's. It is 98 over
// thousands of steps, but one differing cluster can cost a run of 20 seeds five points.
const livesFloor = 90

// TestLives follows small random clusters through some events, and compares each plan with
// Pacemaker 3's. It writes the first differing step of each cluster to -out, minimized, as a
// case for testdata/printed.
func TestLives(t *testing.T) {
	if *livesPeer == "" {
		t.Skip("needs crm_simulate of Pacemaker 3: make lives PACEMAKER3=dir")
	}
	version, err := Peer{Program: *livesPeer}.run(t.Context(), []string{"--version"})
	if err != nil || !strings.HasPrefix(version, "Pacemaker 3.") {
		t.Fatalf("%s is not from Pacemaker 3: version %q, error %v", *livesPeer, version, err)
	}
	seeds := lifeSeeds()
	levels := []Level{Cur, DRaw, AText, BSet, EEdge, CText, Dot, BSeq, EAttr}
	var mu sync.Mutex
	steps, alike := 0, map[Level]int{}
	each(seeds, func(seed string) {
		l := life{t, seed, t.TempDir()}
		keep := *out != ""
		for _, root := range l.steps() {
			same := l.compare(root)
			if same == nil {
				continue
			}
			mu.Lock()
			steps++
			for _, level := range levels {
				if same[level] {
					alike[level]++
				}
			}
			mu.Unlock()
			for _, level := range levels {
				if keep && !same[level] {
					l.write(l.shrunk(root, level), level)
					keep = false
				}
			}
		}
	})
	if steps == 0 {
		t.Fatalf("%s has planned nothing", *livesPeer)
	}
	t.Logf("the peer carries out its plan in %d of %d steps", steps, lifeSteps*len(seeds))
	for _, level := range levels {
		t.Logf("%-7s %d of %d alike, %.1f %%", level, alike[level], steps, 100*float64(alike[level])/float64(steps))
	}
	if 100*alike[BSet] < livesFloor*steps {
		t.Errorf("only %d of %d steps have the same actions, want %d %%", alike[BSet], steps, livesFloor)
	}
}

const lifeSteps = 5

// life is one drawn cluster.
type life struct {
	t         *testing.T
	seed, dir string
}

// steps are the documents after each event. Between them our plans are carried out, some
// only up to an operation that fails.
func (l life) steps() (list []*cib.Elem) {
	seed, _ := strconv.ParseUint(l.seed, 10, 64)
	m := &mutator{Rand: rand.New(rand.NewPCG(seed, 0))}
	m.cluster()
	for range lifeSteps {
		m.root = OldNames(m.root).With("validate-with", "pacemaker-4.0").With("crm_feature_set", "3.20.0")
		list = append(list, m.root)
		if _, text := l.carriedOut(m.root); m.IntN(4) == 0 && operations.MatchString(text) {
			all := operations.FindAllStringSubmatch(text, -1)
			op := all[m.IntN(len(all))]
			m.root, _ = l.carriedOut(m.root, "-F", fmt.Sprintf("%s_%s_0@%s=1", op[1], op[2], op[3]))
			continue
		}
		for range 2 { // guests are probed by the second plan
			m.root, _ = l.carriedOut(m.root)
		}
		for range 1 + m.IntN(2) {
			m.happen(m.events())
		}
	}
	return list
}

var operations = regexp.MustCompile(`Resource action: ([^ :]+)\S* +(start|stop|promote|demote|migrate_to|migrate_from) on (\S+)`)

// carriedOut is a document after our plan for it, and what crm_simulate says.
func (l life) carriedOut(root *cib.Elem, args ...string) (*cib.Elem, string) {
	file := l.file(root)
	text := tool(append(args, "-x", file, "-S", "-O", file))
	after, err := Load(file)
	if err != nil || !strings.Contains(text, "Revised") {
		l.t.Errorf("seed %s has no plan (%v): %s", l.seed, err, text)
		return root, text
	}
	return after, text
}

func (l life) file(root *cib.Elem) string {
	name := filepath.Join(l.dir, "cib.xml")
	if err := os.WriteFile(name, root.AppendXML(nil, true), 0o600); err != nil {
		l.t.Error(err)
	}
	return name
}

// compare tells at which levels both plan alike; nil if the peer has no plan that it can carry out.
func (l life) compare(root *cib.Elem) map[Level]bool {
	graph, dot := filepath.Join(l.dir, "graph"), filepath.Join(l.dir, "dot")
	args := []string{"-x", l.file(root), "-S", "-s", "-G", graph, "-D", dot}
	ours := apart(tool(args), content(graph), content(dot))
	text, err := l.ask(args...)
	if err != nil {
		return nil
	}
	return Compare(apart(text, content(graph), content(dot)), ours)
}

func (l life) ask(args ...string) (string, error) {
	return Peer{Program: *livesPeer, Scratch: l.dir}.run(l.t.Context(), args)
}

// apart takes the scores out of an answer.
func apart(text, graph, dot string) Outputs {
	o := Outputs{Exp: graph, Dot: dot}
	for line := range strings.Lines(text) {
		if strings.Contains(line, " score ") {
			o.Scores += strings.TrimPrefix(line, "  * ")
		} else if !strings.HasSuffix(line, " Scores:\n") {
			o.Summary += line
		}
	}
	return o
}

// shrunk is a document without the resources, nodes and settings that a difference does not need.
// Histories go only with their resource or node, so the state stays one that a cluster can be in.
func (l life) shrunk(root *cib.Elem, level Level) *cib.Elem {
	for _, kinds := range [][]string{{"clone", "bundle", "group", "primitive"}, {"rsc_colocation", "rsc_order", "rsc_location", "rsc_ticket", "node"}, {"nvpair"}} {
		for _, e := range (&mutator{root: root}).all([]string{"configuration"}, kinds...) {
			smaller := lacking(root, e)
			essential := e.ID() == "fence" || e.ID() == "1" || e.Name() == "primitive" && strings.HasSuffix(e.ID(), "0") || e.Get("name") == "promotable" || e.Get("value") == "host"
			if essential || smaller == root {
				continue
			}
			if same := l.compare(smaller); same != nil && !same[level] {
				root = smaller
			}
		}
	}
	return root
}

// lacking is a document without an element, and without what is named after it.
func lacking(root, gone *cib.Elem) *cib.Elem {
	m := &mutator{root: root}
	m.forget(gone.ID())
	return replace(m.root, func(e *cib.Elem) *cib.Elem {
		if e.ID() != "fence" && strings.HasPrefix(e.ID(), gone.ID()) && slices.Contains([]string{gone.Name(), "lrm_resource", "node_state"}, e.Name()) {
			return nil
		}
		return e
	})
}

// write keeps a document with the peer's answer.
func (l life) write(root *cib.Elem, level Level) {
	name := filepath.Join(*out, fmt.Sprint(level, "-", l.seed))
	text, err := l.ask("-x", l.file(root), "-S", "-s", "-D", name+".dot")
	for _, err := range []error{err, os.WriteFile(name+".xml", root.AppendXML(nil, true), 0o644), os.WriteFile(name+".expected", []byte(text), 0o644)} {
		if err != nil {
			l.t.Error(err)
		}
	}
}
