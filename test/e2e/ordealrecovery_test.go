//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"mainstay/internal/check/chaos"
	"mainstay/status"
)

const (
	recoveryLimit = 6 * time.Minute
	// stuckAfter is how long an idle cluster may stay unhealthy. Agents need a few monitors to score a replica.
	stuckAfter = 20 * time.Second
)

// undoOperatingState takes back what an unfinished task may have left.
const undoOperatingState = `exec >/dev/null
(mainstay patch cancel --kill || mainstay patch cancel; mainstay drill cancel) 2>&1
set -e
crm_attribute -n maintenance-mode -D
for n in $all; do crm_attribute -N $n -n maintenance -D; crm_attribute -N $n -n standby -D; done
for r in $service $db $ip stack solo; do
  crm_resource -r $r --meta -d is-managed; crm_resource -r $r --meta -d target-role; mainstay resource clear $r
done
mainstay resource cleanup`

// dropSuperseded needs all nodes online, because a node reports its superseded changes when it joins.
const dropSuperseded = `set -e
for name in $(mainstay configure lost | awk '/changed on/ {print $1}')
do mainstay configure lost $name --drop; done`

// recoverCluster ends the faults, does what the manual leaves to an operator, and reads the data back.
func (r *ordealRound) recoverCluster() error {
	for _, end := range r.lasting {
		_ = end() // a node that has rebooted no longer has the fault
	}
	undo := r.bindings.Apply(chaos.Step{Command: undoOperatingState}).Command
	for _, stage := range []struct {
		name string
		try  func() error
	}{
		{"finish the task", func() error { return errors.Join(r.startNodes(), r.finishTask()) }},
		{"undo the operating state", func() error { return errors.Join(r.startNodes(), r.runShell("node1", undo)) }},
		{"repair the workload", r.repairIfStuck},
		{"drop superseded changes", func() error { return r.runShell("node1", dropSuperseded) }},
		{"compare the CIBs", r.readCIB},
		{"read the data", r.readData},
	} {
		begin := time.Now()
		err := r.await(recoveryLimit, stage.try)
		if r.noteResult(chaos.Step{Command: stage.name}, "recovery", begin, err); err != nil {
			return fmt.Errorf("%s: %w", stage.name, err)
		}
	}
	return nil
}

func (g *ordeal) startNodes() error {
	errs := []error{g.PowerOn()}
	for _, n := range g.others(g.observer.sample().Locate(chaos.Daemon)...) {
		errs = append(errs, g.runShell(n, "systemctl --no-block enable --now $daemon"))
	}
	return errors.Join(errs...)
}

func (r *ordealRound) finishTask() (err error) {
	for _, step := range r.record.Round.Steps {
		if step.Tags.Has("finally") {
			for _, n := range r.bindings.ListNodes(step) {
				err = errors.Join(err, r.runShell(n, r.bindings.Apply(step).Command))
			}
		}
	}
	return err
}

// repairIfStuck gives the cluster time to recover by itself, and then repairs the database.
func (r *ordealRound) repairIfStuck() error {
	var err error
	for begin := time.Now(); time.Since(begin) < stuckAfter; pauseFor(r.ctx, time.Second) {
		if err = errors.Join(r.startNodes(), r.checkHealthy()); err == nil || r.checkIdle() != nil {
			return err
		}
	}
	repair := func(node, command string) {
		if command != "" {
			r.note(r.runStep(r.bindings.Apply(chaos.Step{Tags: chaos.Tags{"limit=3m"}, Command: command}), node))
		}
	}
	now := r.observer.sample()
	primary := now.Locate(r.setup.Workload.Address)
	for _, n := range r.listMembers() {
		switch {
		case len(primary) == 0 && now.Nodes[n][r.setup.Workload.Server] == "":
			if n == r.observer.findLastPrimary() {
				repair(n, r.recipe.revive)
			}
		case len(primary) == 1 && n != primary[0] && r.recipe.rebuild != "" && r.runShell(n, r.recipe.follows) != nil:
			repair(n, "mainstay resource ban $service "+n+" --wait; ("+r.recipe.rebuild+"); "+
				"mainstay resource refresh $db --node "+n+" --wait; mainstay resource clear $service "+n)
		}
	}
	repair("node1", "mainstay status; mainstay resource refresh app; mainstay resource cleanup")
	return err
}

// checkRunning requires that all nodes are online, and that everything runs as the status says.
func (g *ordeal) checkRunning() error {
	s, err := g.queryDC()
	if err != nil {
		return err
	}
	if !calm(s) || !allOnline(s) || len(s.Cluster.Nodes) != len(g.Nodes()) {
		return errors.New("the cluster is busy or incomplete")
	}
	now, w := g.observer.sample(), g.setup.Workload
	for _, id := range g.setup.ListSingles() {
		if on := now.Locate(id); !slices.Equal(on, []string{place(s, id)}) {
			return fmt.Errorf("%s is active on %v, and shown on %q", id, on, place(s, id))
		}
	}
	if w.Mount != "" {
		return nil
	}
	shown := slices.Concat(in(s, w.Server, status.Promoted), in(s, w.Server, status.Unpromoted))
	if on := now.Locate(w.Server); len(on) != g.setup.Cluster.Members || len(shown) != len(on) {
		return fmt.Errorf("%s is active on %v, and shown on %v", w.Server, on, shown)
	}
	for _, n := range g.listMembers() {
		if n != place(s, w.Address) {
			err = errors.Join(err, g.runShell(n, g.recipe.follows))
		}
	}
	return err
}

func (g *ordeal) checkHealthy() error {
	if err := g.client.checkServedSince(time.Now().Add(-time.Second)); err != nil {
		return err
	}
	return g.checkRunning()
}

func (r *ordealRound) readCIB() error {
	var copies []string
	for _, n := range r.listMembers() {
		a := r.runStep(chaos.Step{Command: "cibadmin --query"}, n)
		if err := checkExit(a); err != nil {
			return err
		}
		copies = append(copies, a.Output)
	}
	if len(slices.Compact(copies)) != 1 {
		return errors.New("the members have different CIBs")
	}
	r.record.CIB = copies[0]
	return nil
}

func (r *ordealRound) readData() (err error) {
	r.record.Writes = r.client.listWrites()
	r.record.Stored, err = r.client.readStored()
	return err
}

func (g *ordeal) checkNoAlarms() error {
	for _, n := range g.listMembers() {
		s, err := g.StatusOf(g.ctx, n)
		if err != nil {
			return err
		}
		if len(s.Node.Alarms) > 0 {
			return fmt.Errorf("%s: %s", n, s.Node.Alarms[0].Text)
		}
	}
	return nil
}
