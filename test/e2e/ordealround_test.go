//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mainstay/internal/check/chaos"
	"mainstay/ops"
)

// ordealRound executes the steps of a round, and records what happens.
type ordealRound struct {
	*ordeal
	bindings chaos.Bindings

	timed   sync.WaitGroup // faults that have yet to begin or to end
	lock    sync.Mutex
	record  chaos.Record
	lasting []func() error // these end the remaining faults
}

func (g *ordeal) beginRound(t *testing.T, round chaos.Round) *ordealRound {
	g.observer.takeSamples()
	bindings := g.setup.Bind(round, g.Nodes(), g.observer.sample(), g.coordinator(t))
	return &ordealRound{ordeal: g, bindings: bindings,
		record: chaos.Record{Setup: g.setup, Round: round, Begin: time.Now()}}
}

func (r *ordealRound) note(a chaos.Action) {
	r.lock.Lock()
	defer r.lock.Unlock()
	r.record.Actions = append(r.record.Actions, a)
}

func (r *ordealRound) noteResult(step chaos.Step, node string, begin time.Time, err error) {
	a := chaos.Action{Step: step, Node: node, Begin: begin, End: time.Now()}
	if err != nil {
		a.Code, a.Output = -1, err.Error()
	}
	r.note(a)
}

func (r *ordealRound) finish() *chaos.Record {
	r.record.Samples = r.observer.takeSamples()
	for _, f := range r.ListFencings() {
		if f.At.After(r.record.Begin) {
			r.record.Fencings = append(r.record.Fencings, chaos.Fencing(f))
		}
	}
	if r.record.Stored == nil {
		r.record.Writes = r.client.listWrites()
	} else {
		r.client.forgetLost(&r.record)
	}
	return &r.record
}

func (r *ordealRound) executeSteps() {
	for _, step := range r.record.Round.Steps {
		step = r.bindings.Apply(step)
		var nodes sync.WaitGroup
		for _, node := range r.bindings.ListNodes(step) {
			nodes.Go(func() { r.execute(step, node) })
		}
		nodes.Wait()
	}
	r.timed.Wait()
}

func (r *ordealRound) execute(step chaos.Step, node string) {
	if fault, ok := step.FindFault(); ok {
		r.scheduleFault(fault, step, node)
		return
	}
	switch begin := time.Now(); step.Command {
	case chaos.Settle:
		r.noteResult(step, node, begin, r.awaitIdle(30*time.Second))
	case chaos.AwaitService:
		r.timed.Wait()
		r.noteResult(step, node, begin, r.awaitWrite(3*time.Minute))
	case chaos.CheckStatus:
		r.timed.Wait()
		r.noteResult(step, node, begin, r.await(90*time.Second, r.checkStatus))
	case chaos.Remedies:
		r.followRemedies()
	default:
		r.operate(step, node)
	}
}

// operate runs an operator's command, and waits for the evidence that its claims need.
func (r *ordealRound) operate(step chaos.Step, node string) {
	wasIdle := r.checkIdle() == nil
	if step.Tags.Has("touches") {
		wasIdle = r.awaitIdle(10*time.Second) == nil
	}
	r.observer.sample()
	a := r.runStep(step, node)
	a.End = r.observer.sample().At
	if a.ClaimsService() {
		_ = r.awaitWrite(chaos.ServiceDelay) // the verdict reads the client's log
	}
	if wasIdle && (a.ClaimsLimitedEffect() || step.Tags.Has("remedy")) {
		_ = r.awaitIdle(20 * time.Second) // a cluster that stays busy is judged by what it has done
		a.Settled = r.observer.sample().At
	}
	r.note(a)
}

// runStep runs a shell command on a node that may be off or frozen. The node's timeout(1) signals
// the whole process group, as Ctrl-C does.
func (g *ordeal) runStep(step chaos.Step, node string) chaos.Action {
	limit := cmp.Or(step.Tags.Duration("interrupt"), step.Tags.Duration("limit"), time.Minute)
	unit := "mainstay"
	if !slices.Contains(g.listMembers(), node) {
		unit = "mainstay-remote"
	}
	ctx, cancel := context.WithTimeout(g.ctx, limit+time.Minute)
	defer cancel()
	a := chaos.Action{Step: step, Node: node, Begin: time.Now()}
	out, err := g.Exec(ctx, node, "timeout", "-s", "INT", "-k", "5", fmt.Sprint(limit.Seconds()), "sh", "-c",
		"exec 2>&1; export DEBIAN_FRONTEND=noninteractive; daemon="+unit+"; "+step.Command)
	a.End, a.Output = time.Now(), strings.TrimSpace(string(out))
	if exit := new(exec.ExitError); errors.As(err, &exit) {
		a.Code = exit.ExitCode()
	} else if err != nil {
		a.Code, a.Output = -1, err.Error()
	}
	return a
}

func checkExit(a chaos.Action) error {
	if a.Code != 0 {
		return fmt.Errorf("%s# %s: exit code %d: %s", a.Node, a.Command, a.Code, a.Output)
	}
	return nil
}

func (g *ordeal) runShell(node, command string) error {
	return checkExit(g.runStep(chaos.Step{Command: command}, node))
}

// followRemedies runs what the round's commands and the diagnostic commands suggest.
func (r *ordealRound) followRemedies() {
	r.timed.Wait() // a node that is confirmed off must stay off
	running := r.observer.sample().Locate(chaos.Daemon)
	if len(running) == 0 {
		return
	}
	r.note(r.runStep(r.bindings.Apply(chaos.Step{Command: "(mainstay status; mainstay doctor; mainstay explain $ip; " +
		"mainstay explain $db; mainstay explain app) | grep 'mainstay '"}), running[0]))
	var text strings.Builder
	for _, a := range r.record.Actions {
		text.WriteString(a.Output + "\n")
	}
	for _, step := range chaos.FindRemedies(text.String(), r.observer.sample()) {
		r.operate(step, running[0])
	}
}

// queryDC returns the status of the DC, because only that shows a running transition.
func (g *ordeal) queryDC() (*ops.Status, error) {
	for _, n := range g.listMembers() {
		if s, err := g.StatusOf(g.ctx, n); err == nil && s.Cluster.Quorate && s.Node.Transition.Known {
			return s, nil
		}
	}
	return nil, errors.New("no partition has quorum and a DC")
}

func (g *ordeal) checkIdle() error {
	s, err := g.queryDC()
	if err == nil && (!calm(s) || len(s.Node.Suspects) > 0) {
		err = errors.New("the cluster is busy")
	}
	return err
}

// awaitIdle looks twice, because a cluster is briefly idle before it reacts.
func (g *ordeal) awaitIdle(limit time.Duration) error {
	return g.await(limit, func() error {
		if err := g.checkIdle(); err != nil {
			return err
		}
		pauseFor(g.ctx, 500*time.Millisecond)
		return g.checkIdle()
	})
}

func (g *ordeal) awaitWrite(limit time.Duration) error {
	begin := time.Now()
	return g.await(limit, func() error { return g.client.checkServedSince(begin) })
}

// listFindings returns the IDs of doctor's findings on a node, or none if it does not answer.
func (g *ordeal) listFindings(node string) (ids []string) {
	var report ops.Findings
	ctx, cancel := context.WithTimeout(g.ctx, 30*time.Second)
	defer cancel()
	out, _ := g.Exec(ctx, node, "sh", "-c", "mainstay doctor -o json; true") // its exit code only grades the findings
	if json.Unmarshal(out, &report) != nil {
		return nil
	}
	for _, f := range report.Findings {
		ids = append(ids, f.ID)
	}
	return ids
}

// checkStatus compares the status of every member that has one with the nodes.
func (g *ordeal) checkStatus() error {
	for _, n := range g.listMembers() {
		if s, err := g.StatusOf(g.ctx, n); err == nil {
			now := g.observer.sample()
			differences := g.setup.CompareStatus(s.Cluster, nil, now)
			if len(differences) > 0 {
				differences = g.setup.CompareStatus(s.Cluster, g.listFindings(n), now)
			}
			if len(differences) > 0 {
				return fmt.Errorf("on %s, %s", n, strings.Join(differences, "; "))
			}
		}
	}
	return nil
}
