//go:build browser

package browser

import (
	"sync/atomic"
	"testing"
	"time"

	"mainstay/ops"
)

// A running drill shows on the overview, and is canceled only after a confirmation. A report has
// each step's result and outage, and the command's output on demand.
func testProcedures(t *testing.T, browser *chromium) {
	ended := time.Now().Add(-time.Hour)
	patch := ops.Procedure{ID: "p1", Kind: ops.ProcedurePatch, State: ops.ProgressFailed, User: "root", Started: ended.Add(-5 * time.Minute), Ended: &ended, Reboot: true,
		Summary: "the command failed on node2", Steps: []ops.ProcedureStep{
			{Kind: ops.StepPatch, State: ops.ProgressPassed, Node: "node3", Outage: new(ops.Millis(2500)),
				Services: []string{"mail"}},
			{Kind: ops.StepPatch, State: ops.ProgressFailed, Node: "node2", Detail: "exit code 100", LogFile: "/var/log/mainstay/patch.log", Output: "E: dpkg was interrupted"},
		}}
	var canceled atomic.Bool
	s := raise(t, scene{config: shop, nodes: 3}.cluster(t))
	s.procedures = func(asked ops.Request) (any, error) {
		if cancel, ok := asked.(ops.CancelProcedure); ok {
			canceled.Store(cancel.ID == "d1")
			return nil, nil
		}
		drill := ops.Procedure{ID: "d1", Kind: ops.ProcedureDrill, State: ops.ProgressRunning, User: "root", Started: time.Now(), Summary: "switching front to node3", Steps: []ops.ProcedureStep{
			{Kind: ops.StepSwitch, State: ops.ProgressPassed, Node: "node2", Services: []string{"front"}, Expected: 2000, Outage: new(ops.Millis(1200)), VerifiedFrom: "node3", Verified: []string{"10.0.0.80:80"}},
			{Kind: ops.StepSwitch, State: ops.ProgressRunning, Node: "node3", Services: []string{"front"}, Expected: 2000},
			{Kind: ops.StepFence, State: ops.ProgressPlanned, Node: "node1", Devices: []string{"power"}},
		}}
		if canceled.Load() {
			drill.State = ops.ProgressCanceled
		}
		return []ops.Procedure{drill, patch}, nil
	}
	b := browser.open(t, s.link(t, "root", ops.ModeAll, ""), desk)
	b.click("Drill, 1 of 3 steps done: switching front to node3")
	b.see("Switch front to node2", "1.2 s", "Tested from node3", "Rolling maintenance: failed", "at most 2.5 s", "exit code 100")
	b.see("completed", "Not tested by a client: mail")
	b.gone("dpkg")
	b.click("Command output")
	b.see("E: dpkg was interrupted")
	b.click("Cancel …")
	b.see("is not interrupted")
	b.screens("procedures")
	if canceled.Load() {
		t.Error("the drill was canceled without a confirmation")
	}
	b.click("Cancel now")
	b.see("Drill: canceled")
}
