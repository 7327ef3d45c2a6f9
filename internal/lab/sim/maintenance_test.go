package sim

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"mainstay/internal/pure/disruption"
	"mainstay/ops"
)

var overlaps = flag.Uint64("overlaps", 10, "how many histories TestSimMaintenance runs, starting at -from")

// TestSimMaintenance requests patches, drills and rolling restarts at random times, among faults.
// Routine work must lose nothing, and its claims must be true.
func TestSimMaintenance(t *testing.T) {
	first, count := *from, *overlaps
	if *seed != 0 {
		first, count = *seed, 1
	} else if testing.Short() {
		count = seedCount()
	}
	outcomes := map[string]int{}
	for n := first; n < first+count; n++ {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			h := &maintenanceHistory{maintainer: newMaintainer(t, n), rng: rand.New(rand.NewPCG(n, 0))}
			h.play()
			h.checkPromotions()
			h.checkAvailability()
			for _, report := range h.reports {
				outcomes[fmt.Sprint(report.Kind, " ", report.State)]++
				h.checkClaims(report)
			}
		})
	}
	t.Log(outcomes)
}

type maintenanceHistory struct {
	*maintainer
	rng   *rand.Rand
	began time.Duration

	powerLost, daemonKilled bool
}

func (h *maintenanceHistory) chooseNode(except ...string) string {
	nodes := slices.DeleteFunc([]string{"n1", "n2", "n3"}, func(n string) bool { return slices.Contains(except, n) })
	return nodes[h.rng.IntN(len(nodes))]
}

func (h *maintenanceHistory) play() {
	h.began = h.Now
	var faults []Fault
	switch h.rng.IntN(6) {
	case 0:
		h.stale = h.chooseNode(h.Agents.Promoted("db")...)
	case 1:
		h.unreachable = h.chooseNode(h.Agents.Owners("www")...)
	case 2:
		faults, h.daemonKilled = []Fault{{Kind: DaemonKill, Node: h.chooseNode()}}, true
	case 3, 4:
		faults, h.powerLost = []Fault{{Kind: PowerLoss, Node: h.chooseNode()}}, true
	}
	h.Agents.Break("api", "start", "", OpFault{Times: -1, Slow: time.Second})
	const rounds = 8
	faultRound := h.rng.IntN(rounds)
	for round := range rounds {
		h.request()
		h.pass(h.rng.IntN(16)) // with 0, two requests race
		if round == faultRound && len(faults) > 0 {
			h.Inject(faults[0])
			h.Run(h.Now + 50*time.Millisecond)
			if h.powerLost {
				h.pass(h.rng.IntN(60))
			}
			h.Repair(faults[0])
		}
	}
	h.pass(60)
	for end := h.Now + 10*time.Minute; len(h.listActive()) > 0; h.pass(1) {
		if h.Now > end {
			h.t.Fatalf("still in progress: %v", h.listActive())
		}
	}
	h.pass(20)
}

func (h *maintenanceHistory) request() {
	switch h.rng.IntN(4) {
	case 0:
		h.requestProcedure(ops.StartProcedure{Kind: ops.ProcedurePatch, Command: "update"})
	case 1:
		h.requestProcedure(ops.StartProcedure{Kind: ops.ProcedureDrill})
	case 2:
		h.requestRoll("apis")
	default:
		h.requestRoll("dbs", "apis")
	}
}

func (h *maintenanceHistory) listActive() []disruption.Operation {
	if dc, s := h.findDC(); dc != nil {
		return disruption.Active(s.CIB)
	}
	return nil
}

func (h *maintenanceHistory) pass(ticks int) {
	for range ticks {
		h.tick()
		if active := h.listActive(); len(active) > 1 {
			h.t.Fatalf("operations overlap: %v", active)
		}
	}
}

// checkPromotions demands that a new primary was a working replica when the previous one ended.
func (h *maintenanceHistory) checkPromotions() {
	roles := map[string]Role{}
	var heirs []string
	for _, x := range h.Changes(0) {
		if x.Service != "db" {
			continue
		}
		if roles[x.Machine] == Promoted {
			heirs = slices.DeleteFunc([]string{"n1", "n2", "n3"}, func(n string) bool { return roles[n] == Stopped })
		}
		roles[x.Machine] = x.Role
		if x.Role == Promoted && x.At > h.began && (x.Machine == h.stale || !slices.Contains(heirs, x.Machine)) {
			h.t.Errorf("%v: the stale replica on %s was promoted", x.At, x.Machine)
		}
	}
}

func (h *maintenanceHistory) checkAvailability() {
	if gaps := h.Counted("api", Started, h.began, func(n int) bool { return n < 2 }); len(gaps) > 0 && !h.powerLost {
		h.t.Errorf("two instances of api were down together: %v", gaps)
	}
	www, primaries := h.Agents.Owners("www"), h.Agents.Promoted("db")
	if len(www) != 1 || www[0] == h.unreachable || len(primaries) != 1 {
		h.t.Errorf("in the end, www runs on %v (unreachable: %q), and db is promoted on %v", www, h.unreachable, primaries)
	}
	if broken := h.Broken(); len(broken) > 0 {
		h.t.Error(broken)
	}
}

// checkClaims compares a report with what the resources did.
func (h *maintenanceHistory) checkClaims(report ops.Procedure) {
	if report.State != ops.ProgressPassed && h.unreachable == "" && !h.powerLost && !h.daemonKilled {
		h.t.Errorf("the %s of a healthy cluster did not pass: %s", report.Kind, report.Summary)
	}
	for _, step := range report.Steps {
		if step.State != ops.ProgressPassed {
			continue
		}
		if step.Kind == ops.StepSwitch && step.Node == h.unreachable && slices.Contains(step.Services, "www") {
			h.t.Errorf("the switch of www to %s passed, but no client was served", step.Node)
		}
		for _, claim := range step.Served {
			ran := slices.ContainsFunc(h.Changes(h.began), func(x Change) bool {
				return x.Service == claim.Resource && x.Machine == claim.Node && x.Role == Started
			})
			if claim.Resource == "www" && (!ran || claim.Node == h.unreachable) {
				h.t.Errorf("the %s claims that www served a client on %s", report.Kind, claim.Node)
			}
		}
	}
}
