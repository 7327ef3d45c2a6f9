package chaos

import (
	_ "embed"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

//go:embed tasks.txt
var tasksText string

// StallTolerance is that of every cluster. A stall lasts at most half of it, which leaves the rest
// to a loaded host.
const StallTolerance = 10 * time.Second

type generator struct {
	*rand.Rand
	setup Setup
}

func pick[T any](g generator, list ...T) T { return list[g.IntN(len(list))] }

// Draw returns the script of a seed. More rounds extend the same script.
func Draw(seed uint64, rounds int) (Script, error) {
	catalog, err := parseTasks()
	if err != nil {
		return Script{}, fmt.Errorf("tasks.txt: %w", err)
	}
	g := generator{Rand: rand.New(rand.NewPCG(seed, 0))}
	g.setup = g.drawSetup()
	tasks := slices.DeleteFunc(catalog.Rounds, func(task Round) bool { return !g.setup.meets(task.Tags) })
	order := g.Perm(len(tasks))
	script := Script{Setup: g.setup}
	for i := range rounds {
		script.Rounds = append(script.Rounds, g.drawRound(tasks[order[i%len(order)]]))
	}
	return script, nil
}

func (g generator) drawSetup() Setup {
	cluster := listClusters()[0]
	if g.IntN(2) == 0 {
		cluster = pick(g, listClusters()[1:]...)
	}
	fitting := slices.DeleteFunc(listWorkloads(), func(w Workload) bool { return w.MinMembers > cluster.Members })
	return Setup{cluster, pick(g, fitting...)}
}

// drawRound leaves half of the rounds without further faults, because only those can refute most claims.
func (g generator) drawRound(task Round) Round {
	targets := task.Tags.List("node")
	if len(targets) == 0 {
		targets = listRoles()
	}
	r := Round{Task: task.Task, Steps: g.chooseForms(task.Steps)}
	r.Tags = task.Tags.without("node", "needs").with("node=" + pick(g, targets...))
	if g.IntN(3) == 0 {
		g.addSlip(&r)
	}
	if !r.Tags.Has("reverts") {
		mark := fmt.Sprint("mark", g.Uint32())
		tags := Tags{"stores=" + mark}
		if !r.Tags.Has("available") { // the task may have stopped the node's daemon
			tags = tags.with("may-fail")
		}
		g.insert(&r, Step{pick(g, "active", "standby"), tags, "crm_attribute -n mark -v " + mark})
	}
	faults := pick(g, 0, 0, 0, 0, 1, 1, 2, 4)
	if r.Task == "idle" {
		faults = max(faults, 1)
	}
	for range faults {
		g.insert(&r, g.drawFault())
	}
	if !g.owesService(r) {
		r.Steps = slices.DeleteFunc(r.Steps, func(s Step) bool { return s.Command == AwaitService })
	} else if r.Tags.Has("available") {
		r.Steps = append(r.Steps, Step{On: "peer", Command: AwaitService})
	}
	r.Steps = append(r.Steps, Step{On: "peer", Command: CheckStatus})
	if g.IntN(2) == 0 {
		r.Steps = append(r.Steps, Step{On: "peer", Command: Remedies})
	}
	return r
}

// chooseForms picks one of the alternatives of each step.
func (g generator) chooseForms(lines []Step) (steps []Step) {
	var groups [][]Step
	for _, line := range lines {
		if line.On != "or" {
			groups = append(groups, []Step{line})
			continue
		}
		forms := &groups[len(groups)-1]
		line.On = (*forms)[0].On
		*forms = append(*forms, line)
	}
	for _, forms := range groups {
		if forms = slices.DeleteFunc(forms, func(s Step) bool { return !g.setup.meets(s.Tags) }); len(forms) > 0 {
			step := pick(g, forms...)
			step.Tags = step.Tags.without("needs")
			steps = append(steps, step)
		}
	}
	return steps
}

// addSlip has the operator omit, repeat or interrupt one command, or run it on all members at once.
func (g generator) addSlip(r *Round) {
	i := g.IntN(len(r.Steps))
	step := &r.Steps[i]
	if !step.IsCommand() || step.Tags.Has("finally") {
		return
	}
	slip := pick(g, "omit", "repeat", "interrupt", "everywhere")
	switch slip {
	case "omit":
		r.Steps = slices.Delete(r.Steps, i, i+1)
	case "repeat":
		r.Steps = slices.Insert(r.Steps, i, *step)
	case "interrupt":
		step.Tags = step.Tags.with(g.drawDuration("interrupt", 2*time.Second))
	case "everywhere":
		step.On, step.Tags = "members", step.Tags.without("empty") // it may speak of each node itself
	}
	r.Tags = r.Tags.with("slip=" + slip)
	for j := i; j < len(r.Steps); j++ { // these claims depend on the steps before them
		r.Steps[j].Tags = r.Steps[j].Tags.without("touches", "serves", "stores")
	}
}

func (g generator) insert(r *Round, s Step) {
	r.Steps = slices.Insert(r.Steps, g.IntN(len(r.Steps)+1), s)
}

func (g generator) drawDuration(tag string, limit time.Duration) string {
	const unit = 50 * time.Millisecond
	return fmt.Sprintf("%s=%v", tag, unit*time.Duration(1+g.IntN(int(limit/unit))))
}

func (g generator) drawFault() Step {
	faults := slices.DeleteFunc(listFaults(), func(f Fault) bool {
		return f.Name == "witness-cut" && !g.setup.Cluster.Witness
	})
	if g.IntN(5) == 0 { // power cuts and partitions deserve more than their share
		faults = faults[:2]
	}
	f := pick(g, faults...)
	s := Step{pick(g, listRoles()...), Tags{g.drawDuration("after", 3*time.Second)}, "!" + f.Name}
	for _, choices := range f.arguments {
		s.Command += " " + pick(g, choices...)
	}
	switch {
	case f.Name == "stall":
		s.Tags = s.Tags.with(g.drawDuration("for", StallTolerance/2))
	case f.Begin != "" && f.End == "", f.Name == "database-kill", f.mayLast && g.IntN(2) == 0:
	default:
		s.Tags = s.Tags.with(g.drawDuration("for", 2*StallTolerance))
	}
	return s
}

// owesService reports whether the cluster must serve clients without help: the operator made no
// slip, and at most one node is down.
func (g generator) owesService(r Round) bool {
	harmful := slices.DeleteFunc(slices.Clone(r.Steps), func(s Step) bool { return s.effect() == Harmless })
	if r.Tags.Has("slip") || len(harmful) > 1 {
		return false
	}
	return len(harmful) == 0 || g.setup.survivesNodeLoss() && !g.leavesNoDisk(r) && !harmful[0].Tags.Has("for") &&
		slices.Contains([]string{"!power-cut", "!daemon-stop", "!crash-loop"}, harmful[0].Command)
}

// leavesNoDisk reports whether the survivor of a pair may be unable to store that its peer's data is outdated.
// pgsql must not acknowledge writes then: the peer could be promoted after a power failure.
func (g generator) leavesNoDisk(r Round) bool {
	staysFull := func(s Step) bool { return s.Command == "!full-disk" && !s.Tags.Has("for") }
	return g.setup.Workload.Name == "pgsql" && g.setup.Cluster.Members == 2 && slices.ContainsFunc(r.Steps, staysFull)
}
