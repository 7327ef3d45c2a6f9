package transit

import (
	"mainstay/agent"
	"mainstay/graph"
)

// A probe that finds its resource running refutes the plan, and the next plan has to wait for
// all other probes: thousands after a refresh. But it refutes only the part for the resource's
// island. So until the last probe has answered, services still start on those islands where
// every probe has confirmed the plan. Nothing is stopped or moved any more.

// discovery is the state of a run in which a probe has found its resource running.
type discovery struct {
	abort   int // the priority of the abort that follows the last probe
	why     string
	islands map[string]int // by resource
	open    map[int]int    // by island: probes that have not confirmed the plan
	parked  map[int][]int  // by island: steps that wait for them
}

// Discovered reports whether the action is a probe that worked, and only found the resource in
// another state than the plan assumed.
func (f Failed) Discovered() bool {
	return isProbe(f.Action) && agent.Judge("monitor", true, f.Status, f.RC, agent.Code(f.Action.TargetRC())) == agent.None
}

// Describe says what happened to the action.
func (f Failed) Describe() string {
	a := f.Action
	switch {
	case !f.Discovered():
		return "action " + a.Key + onNode(a) + " failed"
	case f.RC == agent.NotRunning:
		return "probe " + a.Key + onNode(a) + " found the resource stopped"
	}
	return "probe " + a.Key + onNode(a) + " found the resource running"
}

// refute aborts the graph for a failed action: at once or, for a discovery, after the last probe.
func (r *run) refute(f Failed, priority int, why string) {
	running := isProbe(f.Action) && f.Status == agent.Done && (f.RC == agent.OK || f.RC == agent.RunningPromoted)
	if running && r.found == nil && r.abort == 0 && r.islands != nil {
		r.found = r.newDiscovery(r.islands())
	}
	switch d := r.found; {
	case !running || d == nil:
		r.abortAt(priority, why)
	case priority > d.abort:
		d.abort, d.why = priority, why
	}
}

// newDiscovery returns nil if there are no islands.
func (r *run) newDiscovery(islands map[string]int) *discovery {
	if islands == nil {
		return nil
	}
	d := &discovery{islands: islands, open: map[int]int{}, parked: map[int][]int{}}
	for i, a := range r.g.Actions {
		if isProbe(a) && r.steps[i].state != done {
			d.open[d.island(a)]++
		}
	}
	return d
}

func (d *discovery) island(a *graph.Action) int { return d.islands[instanceOf(a)] }

// admits tells whether a ready step may begin. It parks one that may when its island is confirmed.
func (d *discovery) admits(i int, a *graph.Action) bool {
	if a.Kind == graph.Pseudo || a.Priority >= d.abort { // the latter survive the abort
		return true
	}
	if a.Kind != graph.Resource || !agent.BringsUp(a.Task) {
		return false
	}
	island := d.island(a)
	if d.open[island] > 0 {
		d.parked[island] = append(d.parked[island], i)
	}
	return d.open[island] == 0
}

// confirm counts a probe that ended as planned, and returns the steps that waited for it.
func (d *discovery) confirm(probe *graph.Action) []int {
	island := d.island(probe)
	if d.open[island]--; d.open[island] > 0 {
		return nil
	}
	return d.parked[island]
}
