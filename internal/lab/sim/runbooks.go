package sim

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/ops"
)

// runbook is an operator's procedure.
type runbook struct {
	name    string
	remotes bool // its target can be a remote node
	steps   []action
}

// action is one step of a runbook.
type action struct {
	name     string
	run      func(s *site, target *Machine) error
	scope    actionScope
	harmless bool // it must not start, stop or fence anything
}

type actionScope int

const (
	onCluster actionScope = iota // doing it on all nodes at once means nothing, or destroys all data
	onTarget
	onEachNode // in turn
)

func runbooks() []runbook {
	var (
		standby   = action{"standby", setStandby("on"), onTarget, false}
		online    = action{"online", setStandby("off"), onTarget, false}
		unmanage  = action{"maintenance on", setMaintenance("true"), onTarget, true}
		manage    = action{"maintenance off", setMaintenance("false"), onTarget, false}
		stop      = action{"stop the daemon", (*site).stopDaemon, onTarget, false}
		start     = action{"start the host and daemon", (*site).startNode, onTarget, false}
		powerOff  = action{"power off", injecting(Fault{Kind: PowerLoss}), onTarget, false}
		unplug    = action{"unplug all links", injecting(Fault{Kind: Unplug, Link: AllLinks}), onTarget, false}
		plug      = action{"plug in", (*site).plugIn, onTarget, false}
		refresh   = action{"refresh", requesting(ops.Refresh{}), onTarget, true}
		cleanup   = action{"cleanup", requesting(ops.Cleanup{}), onTarget, true}
		password  = action{"change the password", (*site).changePassword, onCluster, true}
		reload    = action{"reload cluster.conf", (*site).reloadFile, onCluster, true}
		upgrade   = action{"replace the daemon", (*site).replaceDaemon, onEachNode, true}
		save      = action{"save the configuration", (*site).saveConfiguration, onCluster, true}
		remove    = action{"remove the node", (*site).removeNode, onCluster, false}
		reinstall = action{"reinstall and join", (*site).reinstall, onCluster, false}
		crash     = action{"kill the services", (*site).killServices, onTarget, false}
		patch     = ops.StartProcedure{Kind: ops.ProcedurePatch, Command: "update", Timeout: ops.InMillis(time.Minute)}
		drill     = ops.StartProcedure{Kind: ops.ProcedureDrill, Timeout: patch.Timeout}
	)
	return []runbook{
		{"node-maintenance", true, []action{standby, stop, powerOff, password, reload, start, online}},
		{"network-maintenance", true, []action{unmanage, stop, unplug, plug, refresh, start, manage}},
		{"recabling", false, []action{{"replace the first cable", (*site).replaceCable, onEachNode, false},
			{"mistype an address", (*site).mistypeAddress, onTarget, true}, reload}},
		{"replacement", false, []action{standby, stop, powerOff, remove, password, reinstall, start}},
		{"write-off", false, []action{{"lose the fence devices", (*site).breakDevices, onCluster, true},
			unplug, remove, powerOff, remove, plug, reinstall, start}},
		{"upgrade", true, []action{save, upgrade, refresh}},
		{"save-and-load", true, []action{save, standby, {"load the file", (*site).loadFile, onTarget, false}, crash, online}},
		{"rollback", true, []action{save, stop, {"roll back", (*site).rollBack, onTarget, false}, crash, start}},
		{"key-rotation", false, []action{{"rotate the key", requesting(ops.Rekey{}), onTarget, true}, password, upgrade}},
		{"repair", true, []action{crash, cleanup, refresh}},
		{"full-stop", false, []action{{"stop the cluster", requesting(ops.Stop{All: true}), onTarget, false},
			{"start", (*site).startNode, onEachNode, false}}},
		{"patch", false, []action{{"patch", requesting(patch), onTarget, false}, cleanup}},
		{"drill", false, []action{{"drill", requesting(drill), onTarget, false}, cleanup}},
		{"rolling-restart", false, []action{password, {"restart", (*site).restartInTurn, onTarget, false}}},
	}
}

// The ways in which an operator departs from one step of a runbook.
const (
	omitted      = "omit"
	repeated     = "repeat"
	interrupted  = "interrupt" // a daemon is killed during the step, and the operator goes no further
	simultaneous = "all-nodes"
)

// follow works through a runbook, and judges the cluster as the operator has left it. The operator
// then takes back what is left of the work.
func (s *site) follow(w Wish) {
	books := runbooks()
	book := books[slices.IndexFunc(books, func(b runbook) bool { return b.name == w.Name })]
	deviation, at, _ := strings.Cut(w.Value, ":")
	for i, a := range book.steps {
		if i+1 != number(at, 0) {
			s.perform(a, s.Machine(w.Node))
		} else if s.deviate(a, deviation, w); deviation == interrupted {
			break
		}
	}
	s.judge()
	if s.tidyUp() {
		s.judge()
	}
}

func (s *site) deviate(a action, deviation string, w Wish) {
	switch target := s.Machine(w.Node); {
	case deviation == omitted:
	case deviation == interrupted:
		s.after(w.After, func() { _ = s.replaceDaemon(s.Machine(w.By)) })
		s.perform(a, target)
	case deviation == simultaneous && a.scope != onCluster:
		s.performAtOnce(a, s.Machines)
	default:
		s.perform(a, target)
		s.perform(a, target)
	}
}

func (s *site) perform(a action, target *Machine) {
	targets := []*Machine{target}
	if a.scope == onEachNode {
		targets = s.Physical()
	}
	for _, m := range targets {
		s.performAtOnce(a, []*Machine{m})
	}
}

// performAtOnce waits until the step has ended on all targets, and the cluster has reacted.
func (s *site) performAtOnce(a action, targets []*Machine) {
	began, calm, pending := s.Now, a.harmless && s.isCalm(), len(targets)
	for _, m := range targets {
		s.desk.Go(func() {
			s.tell("operator: %s (%s)", a.name, m.Name)
			if err := a.run(s, m); err != nil {
				s.tell("operator: %s (%s) fails: %v", a.name, m.Name, err)
			}
			pending--
		})
	}
	s.after(0, func() {}) // tasks run after an event
	if !s.RunWhile(func() bool { return pending > 0 }, s.Now+quietLimit) && !s.stopped() {
		s.breakLaw("it ends", "%q does not return", a.name)
	}
	s.Run(s.Now + 4*time.Second)
	s.RunWhile(s.isDisrupting, s.Now+quietLimit)
	s.Settle(20 * time.Second)
	if calm && s.faultsUntil < began {
		s.checkUndisturbed(began, fmt.Sprintf("after %q", a.name))
	}
}

// tidyUp undoes what a runbook has left behind, and reports whether there was anything.
func (s *site) tidyUp() (untidy bool) {
	fix := func(needed bool, name string, run func(*site, *Machine) error, m *Machine) {
		if needed {
			untidy = true
			s.perform(action{name: name, run: run}, m)
		}
	}
	for _, m := range s.Physical() {
		if !s.isGone(m) {
			s.Agents.MendDevice(deviceOf(m))
		}
		fix(len(m.unplugged) > 0, "plug in", (*site).plugIn, m)
		fix(m.features != 0, "replace the daemon", (*site).replaceDaemon, m)
	}
	for _, m := range s.Physical() {
		fix(m.daemon == nil && !m.dead && !s.keepsCrashing(m), "start", (*site).startNode, m)
	}
	for _, m := range s.Machines {
		fix(s.removed[m] && !s.isGone(m), "reinstall and join", (*site).reinstall, m)
		fix(m.daemon == nil && !m.dead && !s.keepsCrashing(m), "start", (*site).startNode, m)
	}
	if view := s.findQuorate(); view != nil {
		fix(isInMaintenance(view.cib()), "maintenance off", setMaintenance("false"), view.machine)
		for _, n := range s.unpack(view).Nodes {
			fix(n.Standby, "online", setStandby("off"), s.Machine(n.Name))
		}
	}
	return untidy
}
