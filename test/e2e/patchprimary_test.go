//go:build e2e

package e2e

import (
	"encoding/base64"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// patchedService is a workload with a client outside the cluster.
type patchedService interface {
	// address names the resource that runs on the primary.
	address() string
	// successes returns the times at which the client was served.
	successes() []time.Time
	// checkData fails if the primary lacks an acknowledged row.
	checkData(t *testing.T, primary string)
	// isRedundant reports whether all other nodes could take over from the primary.
	isRedundant(primary string) bool
	// repair does what the manual asks for after a failover, if anything.
	repair(t *testing.T, primary string)
}

// patchTrial patches a cluster repeatedly, and judges by the service's client.
type patchTrial struct {
	*rig
	service patchedService
}

func TestPatchPrimaryPostgres2(t *testing.T) { runPatchTrial(t, 2, startPatchedPostgres) }
func TestPatchPrimaryPostgres3(t *testing.T) { runPatchTrial(t, 3, startPatchedPostgres) }
func TestPatchPrimaryMariaDB2(t *testing.T)  { runPatchTrial(t, 2, startPatchedMariaDB) }
func TestPatchPrimaryMariaDB3(t *testing.T)  { runPatchTrial(t, 3, startPatchedMariaDB) }
func TestPatchPrimaryNginx2(t *testing.T)    { runPatchTrial(t, 2, startPatchedNginx) }
func TestPatchPrimaryNginx3(t *testing.T)    { runPatchTrial(t, 3, startPatchedNginx) }

// slowClone prolongs the drain and the return of each node, so that a power cut can hit them.
const slowClone = `
primitive slow ocf:heartbeat:Delay params startdelay=3 stopdelay=3 mondelay=0 \
  op start timeout=60 interval=0 op stop timeout=60 interval=0
clone slow-clone slow
`

// runPatchTrial compares the reported outage with the client's, and then cuts the primary's power in each phase.
func runPatchTrial(t *testing.T, nodes int, start func(*testing.T, *rig) patchedService) {
	t.Parallel()
	options := playground.Options{Nodes: nodes, Plain: true, Systemd: true}
	g := &rig{Room: openIn(t, *dir+"-"+strings.ToLower(t.Name()), options), ctx: t.Context()}
	trial := patchTrial{g, start(t, g)}
	trial.recover(t)
	t.Run("no fault", trial.compareOutage)
	g.load(t, slowClone)
	for _, phase := range []string{"check", "drain", "run", "reboot", "verify"} {
		if !t.Run(phase, func(t *testing.T) { trial.cutPrimary(t, phase, false) }) {
			return
		}
	}
	t.Run("own drain", func(t *testing.T) { trial.cutPrimary(t, "drain", true) })
}

// poll is like eventually, for conditions that start processes.
func (p patchTrial) poll(t *testing.T, what string, ok func() bool) {
	t.Helper()
	pace := time.NewTicker(500 * time.Millisecond)
	defer pace.Stop()
	p.eventually(t, procedureLimit, what, func() bool { <-pace.C; return ok() })
}

// awaitService waits until the client is served, checks its data, and returns the primary.
func (p patchTrial) awaitService(t *testing.T) (primary string) {
	t.Helper()
	before := len(p.service.successes())
	p.poll(t, "the client to be served", func() bool {
		if len(p.service.successes()) < before+10 {
			return false
		}
		primary = p.findPrimary()
		return primary != ""
	})
	p.service.checkData(t, primary)
	return primary
}

// findPrimary returns "" while the cluster is busy.
func (p patchTrial) findPrimary() string {
	if s, err := p.Look(p.ctx); err == nil && calm(s) {
		return place(s, p.service.address())
	}
	return ""
}

// recover waits until the service is redundant and no procedure runs.
func (p patchTrial) recover(t *testing.T) (primary string) {
	t.Helper()
	p.poll(t, "redundancy and the end of the patch", func() bool {
		if primary = p.findPrimary(); primary == "" {
			return false
		}
		p.service.repair(t, primary)
		record, err := p.readRecord(primary)
		return err == nil && record.State != ops.ProgressRunning && p.service.isRedundant(primary)
	})
	return p.awaitService(t)
}

type patchRecord struct {
	ops.Procedure
	Cursor struct{ Phase string }
}

// readRecord decodes the procedure's record, because no command shows its phase.
func (p patchTrial) readRecord(node string) (record patchRecord, err error) {
	out, err := p.Exec(p.ctx, node, "cibadmin", "--query", "--scope", "crm_config")
	match := regexp.MustCompile(`"(eyJ[^"]+)"`).FindSubmatch(out)
	if err != nil || match == nil {
		return record, err
	}
	text, err := base64.RawURLEncoding.DecodeString(string(match[1]))
	if err != nil {
		return record, err
	}
	return record, json.Unmarshal(text, &record)
}

// begin starts the patch of one node. A synchronous pair needs --force, because commits will block.
func (p patchTrial) begin(t *testing.T, node string) {
	t.Helper()
	command := "mainstay patch -y --wait=false --reboot -c 'sleep 3' --node " + node
	if len(p.Nodes()) == 2 {
		command += " --force"
	}
	var refusal string
	p.poll(t, "the patch to be admitted", func() bool {
		out, err := p.Exec(p.ctx, node, "sh", "-c", command+" 2>&1")
		if err != nil && string(out) != refusal {
			refusal = string(out)
			t.Log(refusal)
		}
		return err == nil
	})
}

func (p patchTrial) report(t *testing.T, node string) (report ops.Procedure) {
	t.Helper()
	out := p.sh(t, node, "mainstay patch status -o json 2>/dev/null; true")
	if err := json.Unmarshal([]byte(out), &report); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	t.Logf("%s: %s", report.State, report.Summary)
	return report
}

func (p patchTrial) compareOutage(t *testing.T) {
	primary := p.recover(t)
	first := len(p.service.successes()) - 1
	p.begin(t, primary)
	report := p.report(t, p.recover(t))
	if step := report.Steps[0]; !hasPassed(report) || step.Outage == nil || step.VerifiedFrom == "" {
		t.Fatalf("the outage was not measured: %+v", step)
	}
	var seen time.Duration
	for times, i := p.service.successes(), first+1; i < len(times); i++ {
		seen = max(seen, times[i].Sub(times[i-1]))
	}
	reported := report.Steps[0].Outage.Duration()
	if t.Logf("outage: %v reported, %v seen by the client", reported, seen); (reported - seen).Abs() > time.Second {
		t.Error("they differ by more than a second")
	}
}

// patchUntil patches the primary or a standby, and returns the primary as soon as it sees the phase.
// A phase can be shorter than one query on a busy host, so a patch that ends unobserved is repeated.
func (p patchTrial) patchUntil(t *testing.T, phase string, own bool) (primary string) {
	t.Helper()
	const attempts = 5
	for range attempts {
		primary = p.recover(t)
		p.sh(t, primary, "mainstay resource cleanup --wait")
		patched := p.others(primary)[0]
		if own {
			patched = primary
		}
		p.begin(t, patched)
		var record patchRecord
		p.eventually(t, procedureLimit, "the phase "+phase, func() bool {
			var err error
			if record, err = p.readRecord(primary); err != nil {
				t.Fatalf("reading the patch's record: %v", err)
			}
			return record.State != ops.ProgressRunning || record.Cursor.Phase == phase
		})
		if record.State == ops.ProgressRunning {
			return primary
		}
		if !hasPassed(record.Procedure) {
			t.Fatalf("the patch ended before the phase %s: %s: %s", phase, record.State, record.Summary)
		}
		t.Logf("the phase was missed: %s", record.Summary)
	}
	t.Fatalf("the phase %s was missed in %d patches", phase, attempts)
	return ""
}

// cutPrimary cuts the primary's power in a phase of its own patch, or of a standby's.
func (p patchTrial) cutPrimary(t *testing.T, phase string, own bool) {
	primary := p.patchUntil(t, phase, own)
	cuts := p.Cuts()
	p.cutPower(t, primary)
	// A survivor that reboots may have no quorum. Otherwise it gets the time to do something wrong.
	deadline := time.Now().Add(30 * time.Second)
	p.poll(t, "the survivors to react", func() bool {
		successor := p.findPrimary()
		return time.Now().After(deadline) || p.Cuts() > cuts && !slices.Contains([]string{"", primary}, successor)
	})
	if _, stateless := p.service.(*patchedNginx); stateless && phase != "reboot" {
		p.awaitService(t)
	}
	p.restorePower(t, primary)
	now := p.recover(t)
	p.report(t, now)
	t.Logf("the primary was %s and is %s; %d requests were served", primary, now, len(p.service.successes()))
}
