package sim

import (
	"math/rand/v2"
	"time"

	"mainstay/engine"
	"mainstay/internal/host"
	"mainstay/internal/node"
)

// timedPlanner is a node.Planner whose results arrive after simulated time.
type timedPlanner struct {
	m     *Machine
	takes time.Duration
}

// plannerOf returns the planner for a machine's daemon; nil if planning takes no time.
func (c *Cluster) plannerOf(m *Machine) node.Planner {
	if c.opts.PlanTime == 0 {
		return nil
	}
	return timedPlanner{m, c.opts.PlanTime}
}

// Compute implements node.Planner.
func (p timedPlanner) Compute(x engine.Compute) { p.deliver(x.Run(nil)) }

// Foresee implements node.Planner.
func (p timedPlanner) Foresee(x engine.Foresee) { p.deliver(x.Plan()) }

// CancelPlan implements node.Planner. It always comes too late, so the engine must drop the result.
func (timedPlanner) CancelPlan() {}

func (p timedPlanner) deliver(result host.Completion) {
	m, life := p.m, p.m.life
	m.world.struck.when(m.planDelay > 0, PlannerSlow)
	m.after(p.takes+m.planDelay, func() {
		if m.life == life {
			m.feed(result)
		}
	})
}

// slowPlanners makes planning take time, and for a while much more. It has its own random
// numbers, so the other steps of a seed stay the same.
func (d *drawer) slowPlanners(s *Scenario, end time.Duration) {
	d.rng = rand.New(rand.NewPCG(s.Seed, 0x706c616e))
	s.Options.PlanTime = pick(d, 100*time.Microsecond, 2*time.Millisecond, 50*time.Millisecond)
	at, length := d.time(0, end), d.time(5*time.Second, time.Minute)
	for _, name := range d.nodes {
		s.Steps = append(s.Steps, Step{At: at, For: length, Fault: Fault{Kind: PlannerSlow, Node: name, By: d.time(100*time.Millisecond, 3*time.Second)}})
	}
}
