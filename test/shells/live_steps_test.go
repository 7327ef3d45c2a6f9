//go:build e2e

package shells

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// The effects of a step on a node.
const (
	nodeShutdown = "shutdown"
	nodePowerCut = "power cut"
	nodeBoot     = "boot"
)

// liveStep is one event of a scenario. It is followed by a wait until the cluster is idle.
type liveStep struct {
	// Resource selects the node of the step: one where this primitive runs. If it runs nowhere,
	// or if Resource is empty, the node is Node. The command finds the node in $node.
	Resource string `json:",omitempty"`
	Node     string `json:",omitempty"`

	Fault   string        `json:",omitempty"` // "ACTION RC": the next such call for Resource fails
	State   string        `json:",omitempty"` // what monitors of Resource return from now on
	Command string        `json:",omitempty"`
	Power   string        `json:",omitempty"` // nodeShutdown, nodePowerCut or nodeBoot
	Fences  bool          `json:",omitempty"` // the command has the node fenced
	Hold    time.Duration `json:",omitempty"` // the minimum duration, for timers of the cluster
}

func (s liveStep) String() string {
	var parts []string
	for _, p := range [][2]string{{"resource ", s.Resource}, {"fault ", s.Fault}, {"state ", s.State}, {"", s.Power}, {"", s.Command}} {
		if p[1] != "" {
			parts = append(parts, p[0]+p[1])
		}
	}
	return strings.Join(parts, ", ")
}

// addSteps adds a few episodes. An episode's last step, which undoes it, may come after the next
// episode, so that faults also meet a cluster in standby or maintenance, or without a node.
func (g *generator) addSteps() {
	episodes := []func(*primitive) []liveStep{g.failure, g.failure, g.failure, g.nodeLoss, g.nodeLoss,
		g.resourceCommand, g.resourceCommand, g.nodeCommand, g.reconfiguration, g.reconfiguration, g.relocation}
	var postponed []liveStep
	for i := 0; len(g.Steps) < 5; i++ {
		episode := episodes[g.IntN(len(episodes))]
		if g.locks && i == 0 {
			episode = g.lockedShutdown
		}
		p := g.primitives[g.IntN(len(g.primitives))]
		steps, undo := episode(p), postponed
		for j := range steps {
			steps[j].Node = cmp.Or(steps[j].Node, g.node())
		}
		postponed = nil
		if last := len(steps) - 1; last == 1 && g.chance(50) {
			steps, postponed = steps[:last], steps[last:]
		}
		g.Steps = append(append(g.Steps, steps...), undo...)
	}
	g.Steps = append(g.Steps, postponed...)
}

func commandStep(format string, args ...any) liveStep {
	return liveStep{Command: fmt.Sprintf(format, args...)}
}

// on makes a step concern the node on which a primitive runs.
func (s liveStep) on(p *primitive) liveStep {
	s.Resource = p.id
	return s
}

// toggleMeta sets a meta-attribute and deletes it again.
func toggleMeta(id, name, value string) []liveStep {
	return []liveStep{commandStep("crm_resource -r %s --meta -p %s -v %s", id, name, value), commandStep("crm_resource -r %s --meta -d %s", id, name)}
}

// failure makes a monitor fail, and perhaps an action of the recovery too.
func (g *generator) failure(p *primitive) []liveStep {
	fail := liveStep{Resource: p.id, State: g.pick("7", "7", "7", "1", "1", "1", "2", "5", "6")}
	if g.chance(12) {
		fail.State = "7"
		timeout := toggleMeta(p.id, "failure-timeout", "6s")
		timeout[0].Hold, fail.Hold = 5*time.Second, 12*time.Second
		return []liveStep{timeout[0], fail, timeout[1]}
	}
	fail.Fault = g.maybe(45, "start 1", "start 1", "start 5", "start 6", "start hang", "stop 1", "stop 1")
	if p.top.promotable && g.chance(50) {
		fail.State, fail.Fault = g.pick("9", "9", "0", "7"), g.maybe(60, "promote 1", "demote 1", "notify 1")
	}
	if g.chance(10) && !p.top.clone {
		fail = commandStep("crm_resource --fail -r %s -N $node", p.id).on(p)
	}
	if g.chance(30) {
		return []liveStep{fail}
	}
	return []liveStep{fail, commandStep("crm_resource %s", g.pick("--cleanup", "--cleanup -r "+p.id, "--cleanup -r "+p.top.id, "--refresh -r "+p.id))}
}

// nodeLoss takes a node away and brings it back.
func (g *generator) nodeLoss(p *primitive) []liveStep {
	loss := liveStep{Power: g.pick(nodeShutdown, nodePowerCut)}
	if g.fencing && g.chance(20) {
		loss = commandStep("%s", g.pick("stonith_admin --reboot $node", "stonith_admin --fence $node", "crm_attribute -N $node -l reboot -n terminate -v true"))
		loss.Fences = true
	}
	if g.chance(70) {
		loss = loss.on(p)
	}
	return []liveStep{loss, {Power: nodeBoot}}
}

// lockedShutdown shuts a node down under shutdown-lock, and perhaps ends the lock early.
func (g *generator) lockedShutdown(p *primitive) []liveStep {
	for _, other := range g.primitives {
		if p.top.clone {
			p = other
		}
	}
	steps := []liveStep{{Resource: p.id, Power: nodeShutdown}}
	switch g.IntN(4) {
	case 0:
		steps = append(steps, commandStep("crm_resource --refresh -r %s -N $down", p.id))
	case 1:
		steps = append(steps, commandStep("crm_attribute -n shutdown-lock-limit -v 1s"), commandStep("crm_attribute -n shutdown-lock-limit -D"))
	}
	return append(steps, liveStep{Power: nodeBoot})
}

func (g *generator) resourceCommand(p *primitive) []liveStep {
	id := g.pick(p.id, p.top.id)
	switch g.IntN(8) {
	case 0:
		return toggleMeta(id, "is-managed", "false")
	case 1:
		return toggleMeta(id, "maintenance", "true")
	case 2:
		return []liveStep{commandStep("crm_resource --restart -r %s --timeout 60s", p.top.id)}
	case 3:
		return []liveStep{commandStep("crm_resource --refresh%s", g.maybe(60, " -r "+id, " -N $node", " -r "+id+" -N $node")).on(p)}
	case 4:
		if !p.top.clone { // started behind the cluster's back, perhaps for the second time
			return []liveStep{commandStep("echo 0 >/run/resource-agents/live-%s; crm_resource --refresh -r %[1]s -N $(cat /etc/hostname)", p.id)}
		}
	case 5:
		if p.top.promotable {
			return toggleMeta(p.top.id, "target-role", "Unpromoted")
		}
	}
	return toggleMeta(id, "target-role", "Stopped")
}

func (g *generator) nodeCommand(p *primitive) []liveStep {
	node := g.node()
	pairs := [][2]string{
		{"crm_attribute -N NODE -n standby -v on", "crm_attribute -N NODE -n standby -D"},
		{"crm_attribute -N NODE -l reboot -n standby -v on", "crm_attribute -N NODE -l reboot -n standby -v off"},
		{"crm_attribute -N NODE -n maintenance -v true", "crm_attribute -N NODE -n maintenance -D"},
		{"crm_attribute -n maintenance-mode -v true", "crm_attribute -n maintenance-mode -v false"},
		{"crm_attribute -n stop-all-resources -v true", "crm_attribute -n stop-all-resources -D"},
		{"attrd_updater -N NODE -n link -U down", "attrd_updater -N NODE -n link -D"},
		{"attrd_updater -N NODE -n '#health-disk' -U red", "attrd_updater -N NODE -n '#health-disk' -U green"},
	}
	if p.top.promotable {
		score := "crm_attribute -N NODE -l reboot -n master-" + p.id
		pairs = append(pairs, [2]string{score + " -v 5000", score + " -v 1"}, [2]string{score + " -v 5000", score + " -D"})
	}
	pair := pairs[g.IntN(len(pairs))]
	return []liveStep{{Command: strings.ReplaceAll(pair[0], "NODE", node)}, {Command: strings.ReplaceAll(pair[1], "NODE", node)}}
}

// reconfiguration changes parameters and operations, and adds and deletes resources.
func (g *generator) reconfiguration(p *primitive) []liveStep {
	switch g.IntN(9) {
	case 0:
		return []liveStep{commandStep("crm_resource -r %s -p %s -v %s", p.id, g.pick("fixed", "password"), g.id())}
	case 1:
		return []liveStep{commandStep("crm_resource -r %s -d %s", p.id, g.pick("fixed", "tunable"))}
	case 2:
		return []liveStep{commandStep(`cibadmin --modify -X '<op id="%s-monitor-1s" %s/>'`, p.id, g.pick(`interval="800ms"`, `timeout="50s"`, `enabled="false"`))}
	case 3:
		id := g.id()
		op := fmt.Sprintf(`<op id="%s" name="monitor" interval="700ms">%s</op>`, id, g.set("instance_attributes", "OCF_CHECK_LEVEL=10"))
		return []liveStep{commandStep(`cibadmin --modify --allow-create -X '<primitive id="%s"><operations>%s</operations></primitive>'`, p.id, op),
			commandStep(`cibadmin --delete -X '<op id="%s"/>'`, id)}
	case 4:
		id := "new-" + g.id()
		return []liveStep{commandStep(`cibadmin --create -o resources -X '<primitive id="%s" class="ocf" provider="live" type="%s">%s`+
			`<operations><op id="%[1]s-monitor" name="monitor" interval="1s"/></operations></primitive>'`, id, g.pick("modern", "modern", "missing"), g.set("instance_attributes", "fixed=2")),
			commandStep(`cibadmin --delete -X '<primitive id="%s"/>'`, id)}
	case 5:
		if p.top.clone {
			return toggleMeta(p.top.id, "clone-max", "1")
		}
	}
	change := commandStep("crm_resource -r %s -p tunable -v %s", p.id, g.id()).on(p)
	change.Fault = g.maybe(25, "reload 1")
	return []liveStep{change}
}

// relocation moves a resource away, by live migration if it can.
func (g *generator) relocation(p *primitive) []liveStep {
	for _, other := range g.primitives {
		if other.migrates {
			p = other
		}
	}
	move := commandStep("crm_resource --ban -r %s -N $node", p.top.id).on(p)
	switch {
	case p.top.promotable:
		move.Command += g.maybe(60, " --promoted")
	case !p.top.clone && g.chance(50):
		move.Command = fmt.Sprintf("crm_resource --move -r %s -N %s", p.top.id, g.node())
	}
	if p.migrates {
		move.Fault = g.maybe(50, "migrate_to 1", "migrate_from 1")
	}
	return []liveStep{move, commandStep("crm_resource --clear -r %s", p.top.id)}
}
