package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/ops"
)

// The resources that a history with daemon restarts adds. Each depends on something that a probe
// cannot tell a new daemon.
const (
	slowResource     = "slow"     // its operations last long enough to be interrupted
	unprobedResource = "unprobed" // no node probes it
	retunedResource  = "retuned"  // the operator changes its parameters
)

// restarts makes agents stepwise, and kills daemons while their agents work.
func (d *drawer) restarts(s *Scenario, end time.Duration) {
	d.rng = rand.New(rand.NewPCG(s.Seed, 0x72657374617274))
	s.Options.Stepwise = true
	d.addSlowResource(&s.Options)
	if d.rng.IntN(2) == 0 {
		// As under Pacemaker, these settings are unsafe if an operator discards a resource's history.
		s.Steps = slices.DeleteFunc(s.Steps, func(st Step) bool { return st.Wish.Kind == Cleanup || st.Wish.Kind == Maintenance })
		d.addUnprobedResource(&s.Options)
		s.Options.CIB = adding(s.Options.CIB, "resources", primitive(retunedResource, 5, volumeXML("first")))
		for i := range d.between(1, 3) {
			at := d.time(0, end)
			s.Steps = append(s.Steps, Step{At: at, Wish: Wish{Kind: Retune, By: pick(d, d.nodes...), Resource: retunedResource, Value: fmt.Sprint("volume", i)}})
			s.Steps = append(s.Steps, d.restartAround(s, at, ""))
		}
	}
	for range d.between(2, 6) {
		at, node := d.time(0, end), pick(d, slices.Concat(d.nodes, s.Options.Remotes)...)
		if d.rng.IntN(3) == 0 {
			s.Steps = append(s.Steps, Step{At: at, For: d.time(5*time.Second, 20*time.Second),
				Fault: Fault{Kind: OpFails, Resource: slowResource, Op: pick(d, "start", "stop", "stop"), Times: 1}})
		}
		s.Steps = append(s.Steps, d.cause(at), d.restartAround(s, at, node))
	}
}

// cause draws something that makes resources stop and start.
func (d *drawer) cause(at time.Duration) Step {
	if d.profile.NoWish || d.rng.IntN(3) == 0 {
		return Step{At: at, For: time.Millisecond, Fault: Fault{Kind: Crash, Resource: pick(d, slowResource, pick(d, d.all...))}}
	}
	return Step{At: at, Wish: Wish{Kind: Prefer, By: pick(d, d.nodes...), Node: pick(d, d.nodes...), Resource: pick(d, slowResource, pick(d, d.singles...))}}
}

// restartAround draws the death of a daemon soon after an event.
func (d *drawer) restartAround(s *Scenario, at time.Duration, node string) Step {
	if node == "" {
		node = pick(d, d.nodes...)
	}
	f := Fault{Kind: DaemonKill, Node: node}
	switch {
	case d.rng.IntN(8) == 0 && !predates(d.profile.UpgradeFrom, sinceJournal):
		f = Fault{Kind: JournalLost, Node: node, Times: d.between(0, 1)}
	case d.rng.IntN(4) == 0 && !slices.Contains(s.Options.Remotes, node):
		f = Fault{Kind: DaemonMid, Node: node, Op: pick(d, doesAgent, doesPacket), Times: d.between(0, 3)}
	}
	return Step{At: at + d.time(0, pick(d, 100*time.Millisecond, 2*time.Second, 8*time.Second)), Fault: f, For: d.time(time.Millisecond, pick(d, 300*time.Millisecond, 2500*time.Millisecond))}
}

func (d *drawer) addSlowResource(o *Options) {
	xml := primitive(slowResource, pick(d, 0, 5), pairs("meta_attributes", "slow-m", "resource-stickiness", "0", "failure-timeout", "0"))
	xml = strings.Replace(xml, `name="start"`, `name="start" start-delay="`+pick(d, "0s", "0s", "3s")+`"`, 1)
	if !d.profile.NoWish { // only an operator ends a block
		xml = strings.Replace(xml, `name="stop"`, `name="stop" on-fail="`+pick(d, "fence", "block")+`"`, 1)
	}
	o.CIB = adding(o.CIB, "resources", xml)
	o.Models[slowResource] = Model{Spread: 0.5, Took: map[string]time.Duration{"": 50 * time.Millisecond, "start": 3 * time.Second, "stop": 3 * time.Second}}
	d.singles = append(d.singles, slowResource)
}

// addUnprobedResource turns probes off for one resource, or for all. The recovery of a live
// migration and of a connection needs probes.
func (d *drawer) addUnprobedResource(o *Options) {
	o.CIB = adding(o.CIB, "resources", primitive(unprobedResource, 5, ""))
	d.singles = append(d.singles, unprobedResource)
	if d.alive == "" && !d.profile.Remotes && !d.profile.Guests && d.rng.IntN(2) == 0 {
		o.CIB = adding(o.CIB, "crm_config", pairs("cluster_property_set", "unprobed-settings", "enable-startup-probes", "false"))
		return
	}
	o.CIB = adding(o.CIB, "constraints", `<rsc_location id="unprobed-settings" rsc="`+unprobedResource+`" resource-discovery="never">`+
		`<rule id="unprobed-r" score="0"><expression id="unprobed-e" attribute="#uname" operation="defined"/></rule></rsc_location>`)
}

func volumeXML(volume string) string {
	return pairs("instance_attributes", retunedResource+"-p", volumeParameter, volume)
}

// retune changes the volume of a resource.
func (c *Cluster) retune(w Wish) {
	c.Edit(w.By, func(error) {}, edit(cib.OpModify, "resources", `<primitive id="`+w.Resource+`">`+volumeXML(w.Value)+`</primitive>`))
}

// enableProbes takes back the settings of addUnprobedResource.
func enableProbes() []cib.Edit {
	return []cib.Edit{edit(cib.OpDelete, "crm_config", `<cluster_property_set id="unprobed-settings"/>`),
		edit(cib.OpDelete, "constraints", `<rsc_location id="unprobed-settings"/>`)}
}

// repairStepwise is the operator after a history with stepwise agents: once all nodes are back, it
// enables probes again, and then ends the blocks with a cleanup.
func (c *Cluster) repairStepwise() {
	all := func() bool {
		return len(c.Running()) == len(c.Machines) && !slices.ContainsFunc(c.Machines, func(m *Machine) bool {
			s := c.state[m.Name]
			return s == nil || !s.Synced || len(s.View.Members) != len(c.Machines)
		})
	}
	c.RunWhile(func() bool { return !all() || !c.Quiet() }, c.Now+2*attended)
	by := c.Machines[0].Name
	c.Edit(by, func(error) {}, enableProbes()...)
	c.Run(c.Now + cleanupTime)
	c.Ask(by, ops.Cleanup{Resource: slowResource}, func(engine.Reply) {})
	c.Run(c.Now + time.Second) // the scenario may take that node away next
}
