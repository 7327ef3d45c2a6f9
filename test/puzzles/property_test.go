package puzzles

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/insight"
	"mainstay/internal/cli"
	"mainstay/internal/plan"
	"mainstay/internal/pure/forecast/dryrun"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/status"
)

var clusters = flag.Int("clusters", 100, "number of clusters that TestGeneratedClusters generates")

// fault is something that was done to a healthy cluster.
type fault struct {
	named *regexp.Regexp // matches the text of an obstacle that names it
	undo  func(*cib.Elem) *cib.Elem
}

// generated is a random cluster with faults.
type generated struct {
	*scene
	random *rand.Rand
	log    []string
	plain  []string // primitives outside of clones
	tops   []string // resources that are in no other
	faults []fault
}

// tally counts the checks, so that a test that checks nothing fails.
type tally struct{ questions, causes, commands, withdrawn int }

// TestGeneratedClusters asks why a resource is not running, or not on a node, and checks that
//
//   - a resource that ran before the faults and is now stopped has a named cause;
//   - undoing the named causes, by the test's own means, has the outcome that was asked about;
//   - so has each printed command, once the cluster has settled.
func TestGeneratedClusters(t *testing.T) {
	var n tally
	seeds := []int{230, 506, 518, 588, 731, 751, 817, 823, 838, 900, 945, 1060, 1256} // these once lacked a cause or a command
	for seed := range *clusters {
		seeds = append(seeds, seed)
	}
	slices.Sort(seeds)
	for _, seed := range slices.Compact(seeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			g := &generated{scene: &scene{t: t, file: filepath.Join(t.TempDir(), "cib.xml")}, random: rand.New(rand.NewPCG(uint64(seed), 1))}
			g.build()
			healthy := g.root
			for range 1 + g.random.IntN(3) {
				g.addFault()
				g.root = settled(g.root)
			}
			for _, id := range g.plain {
				if on := activeOn(g.root, id); len(on) == 0 {
					g.check(id, "", len(activeOn(healthy, id)) > 0, &n)
				} else if node := g.node(); !slices.Contains(on, node) {
					g.check(id, node, false, &n)
				}
			}
			if t.Failed() {
				t.Log(strings.Join(g.log, "\n"))
			}
		})
	}
	t.Logf("%+v", n)
	if n.questions > 100 && (n.causes < n.questions/4 || n.commands < n.questions/2 || n.withdrawn > n.commands/50) {
		t.Errorf("too few causes or commands were checked: %+v", n)
	}
}

func (g *generated) pick(list ...string) string { return list[g.random.IntN(len(list))] }
func (g *generated) node() string               { return g.pick("n1", "n2", "n3") }

func (g *generated) do(format string, args ...any) {
	g.log = append(g.log, fmt.Sprintf(format, args...))
	g.befall(g.log[len(g.log)-1])
}

func (g *generated) build() {
	lines := []string{"property stonith-enabled=false", "rsc_defaults resource-stickiness=" + g.pick("0", "1", "100")}
	for i := range 4 + g.random.IntN(3) {
		id := fmt.Sprint("r", i)
		g.plain = append(g.plain, id)
		lines = append(lines, "primitive "+id+" ocf:heartbeat:Dummy meta migration-threshold=1 op monitor interval=10s"+g.pick("", "", "", "", " on-fail=stop", " on-fail=standby"))
	}
	g.tops = slices.Clone(g.plain)
	if g.random.IntN(2) == 0 {
		lines, g.tops = append(lines, "group g r0 r1"), append([]string{"g"}, g.plain[2:]...)
	}
	for i, id := range g.tops {
		if g.random.IntN(2) == 0 {
			lines = append(lines, fmt.Sprintf("location home-%s %s %s: %s", id, id, g.pick("50", "150", "500"), g.node()))
		}
		if i > 0 && g.random.IntN(2) == 0 {
			lines = append(lines, fmt.Sprintf(g.pick("colocation tie-%[1]s inf: %[1]s %s", "colocation tie-%[1]s -inf: %[1]s %[2]s", "order tie-%[1]s Mandatory: %[2]s %[1]s"), id, g.pick(g.tops[:i]...)))
		}
	}
	promotable := g.random.IntN(3) == 0
	if promotable {
		lines = append(lines, "primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s", "clone dbs db meta promotable=true",
			"colocation role inf: "+g.tops[0]+" dbs:"+g.pick("Promoted", "Promoted", "Unpromoted"))
		g.tops = append(g.tops, "dbs")
	}
	g.log = lines
	g.up(strings.Join(lines, "\n"))
	for _, node := range []string{"n1", "n2", "n3"} {
		if promotable {
			g.do("attribute %s master-db %d", node, 1+g.random.IntN(1000))
		}
	}
	g.root = settled(g.root)
}

func (g *generated) addFault() {
	id, node := g.pick(slices.Concat(g.tops, g.plain)...), g.node()
	add := func(named string, undo func(*cib.Elem) *cib.Elem) {
		g.faults = append(g.faults, fault{regexp.MustCompile(named), undo})
	}
	switch kind := g.random.IntN(10); kind {
	case 0, 1, 2:
		name, value := []string{"target-role", "is-managed", "maintenance"}[kind], []string{"Stopped", "false", "true"}[kind]
		g.do("run crm_resource --meta -r %s -p %s -v %s --force", id, name, value)
		add("^"+id+" is .*\\("+name+"=", withoutPair("id", id, name))
	case 3:
		g.do("run mainstay node standby %s", node)
		add("^"+node+" is in standby$", withoutPair("node", node, "standby"))
	case 4:
		g.do("attribute %s standby on", node)
		add("^"+node+" is in standby until", withoutPair("node_state", node, "standby"))
	case 5:
		g.do("run crm_resource --ban -r %s -N %s", id, node)
	case 6:
		g.do("configure location only-%d %s rule -inf: #uname ne %s", len(g.log), id, node)
	case 7:
		g.do("run crm_resource --ban -r %s -N %s", id, node)
		g.do("run crm_resource --ban -r %s -N %s", id, g.node())
	case 8:
		id = g.pick(g.plain...)
		if on := activeOn(g.root, id); len(on) > 0 {
			g.do("inject -i %s_monitor_10000@%s=7", id, on[0])
			add("monitor of "+id+" failed", func(root *cib.Elem) *cib.Elem { return insight.Forget(root, id, "") })
		}
	case 9:
		g.do("off %s", node)
		add("^"+node+" is offline", func(root *cib.Elem) *cib.Elem { return insight.Return(root, node) })
	}
}

// withoutPair removes an attribute from a resource (kind "id"), a node or a node's state.
func withoutPair(kind, owner, name string) func(*cib.Elem) *cib.Elem {
	return func(root *cib.Elem) *cib.Elem {
		return rewrite(root, func(e *cib.Elem) *cib.Elem {
			if !(kind == "id" && e.ID() == owner || e.Name() == kind && e.Get("uname") == owner) {
				return e
			}
			return rewrite(e, func(set *cib.Elem) *cib.Elem {
				if is := func(nv *cib.Elem) bool { return nv.Get("name") == name }; slices.ContainsFunc(set.Kids(), is) {
					return set.Drop(is)
				}
				return set
			})
		})
	}
}

var namedConstraint = regexp.MustCompile(`(?:bans|keeps|must|starts after) .*\[([\w-]+)\]$`)

// undo removes the cause that a text names. It returns nil if the test does not know that cause.
func (g *generated) undo(root *cib.Elem, text string) *cib.Elem {
	var after *cib.Elem
	for _, f := range g.faults {
		if f.named.MatchString(text) {
			root = f.undo(root)
			after = root
		}
	}
	if m := namedConstraint.FindStringSubmatch(text); m != nil && after == nil && !strings.Contains(text, "must not run") {
		conf := root.Child("configuration")
		return root.Put(conf.Put(conf.Child("constraints").Drop(func(c *cib.Elem) bool { return c.ID() == m[1] })))
	}
	return after
}

// apply runs a command on a CIB file, and on a simulated node only if it needs a daemon.
func (g *generated) apply(root *cib.Elem, line string) *cib.Elem {
	if strings.Contains(line, " cleanup ") || strings.Contains(line, "--transient") {
		after, err := plan.Maker{Run: cli.Run}.Runner(g.t.Context(), nil, now)(root, line)
		if err != nil {
			g.t.Fatal(err)
		}
		return after
	}
	s := &scene{t: g.t, file: g.file, root: root}
	if said := s.runOnFile(line); said != "" {
		g.t.Fatalf("%s: %s", line, said)
	}
	return s.root
}

func (g *generated) check(id, node string, mustExplain bool, n *tally) {
	live := insight.Live{Run: plan.Maker{Run: cli.Run}.Runner(g.t.Context(), nil, now)}
	x, err := insight.Explain(sched.Input{CIB: g.root, Now: now}, id, node, live)
	if n.questions++; err != nil || x.Why == nil && mustExplain && len(x.Next) == 0 { // some configurations never settle
		g.t.Errorf("explain %s %s names no cause: %s (%v)", id, node, x.Answer, err)
	}
	if x.Why == nil || !strings.HasPrefix(x.Why.Question, "why it is not running") {
		return
	}
	expect := func(root *cib.Elem, what string) {
		if on := activeOn(settled(root), id); len(on) == 0 || node != "" && !slices.Contains(on, node) {
			g.t.Errorf("explain %s %s: %s\nbut after %s it is on %v", id, node, x.Answer, what, on)
		}
	}
	sets := [][]ops.Obstacle{x.Why.List}
	if !x.Why.All {
		sets = slices.Collect(slices.Chunk(x.Why.List, 1))
	}
	for _, set := range sets {
		undone, fixed, commands := g.root, g.root, []string{}
		for _, o := range set {
			if undone != nil {
				undone = g.undo(undone, o.Text)
			}
			if strings.Contains(o.Cure, "no command was found") {
				n.withdrawn++
				g.t.Logf("no command for: %s", o.Text)
			}
			if m := command.FindStringSubmatch("fix: " + o.Cure); fixed != nil && m != nil {
				fixed, commands = g.apply(fixed, m[1]), append(commands, m[1])
			} else if fixed != nil {
				fixed = g.undo(fixed, o.Text) // a manual step
			}
		}
		if undone != nil {
			n.causes++
			expect(undone, "undoing "+set[0].Text)
		}
		if fixed != nil && len(commands) > 0 {
			n.commands += len(commands)
			expect(fixed, strings.Join(commands, " && "))
		}
	}
}

// settled returns the CIB after the cluster has done all that it plans.
func settled(root *cib.Elem) *cib.Elem {
	for range 5 {
		in := sched.Input{CIB: root, Now: now}
		g := sched.Schedule(in).Graph
		if len(g.Work()) == 0 {
			break
		}
		root = dryrun.Outcome(in, g)
	}
	return root
}

func activeOn(root *cib.Elem, id string) []string {
	return sched.Unpack(sched.Input{CIB: root, Now: now}).Active(id, status.Role(""))
}
