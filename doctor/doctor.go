// Package doctor answers whether the cluster could recover from a node failure right now.
//
// Each member works out what the configuration requires of it (Requirements), checks that
// (Inspect, fence.Device.Check) and multicasts a Report. Combine turns the reports into facts,
// discarding results for an earlier configuration, and Diagnose turns the facts into findings.
// A missing result is a finding of severity unknown. Package internal/node/checkup does the I/O.
package doctor

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/internal/pure/ownership"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/status"
)

// Check is a kind of finding. Its name begins the finding's ID, and never changes.
type Check string

// The checks.
const (
	NoQuorum           Check = "no-quorum"
	QuorumAtRisk       Check = "quorum-at-risk"
	Unfenceable        Check = "unfenceable"
	FencingIncomplete  Check = "fencing-incomplete"
	UnfencingMissing   Check = "unfencing-missing"
	FencingPending     Check = "fencing-pending"
	NoFailover         Check = "no-failover"
	DeviceUnreachable  Check = "quorum-device-unreachable"
	CertificateExpired Check = "certificate-expired"
	FencingUnverified  Check = "fencing-unverified"
	FailoverUncertain  Check = "failover-uncertain"
	NotChecked         Check = "not-checked"
	SingleNode         Check = "single-node"
	NodeOffline        Check = "node-offline"
	Maintenance        Check = "maintenance"
	FencingDisabled    Check = "fencing-disabled"
	FencingDegraded    Check = "fencing-degraded"
	FenceDeviceFailing Check = "fence-device-failing"
	WatchdogFailing    Check = "watchdog-failing"
	SBDDiskUnreadable  Check = "sbd-disk-unreadable"
	DeviceOldKey       Check = "quorum-device-old-key"
	DeviceOddNodes     Check = "quorum-device-odd-nodes"
	LinkAddress        Check = "link-address"
	LinkDown           Check = "link-down"
	ShortTolerance     Check = "short-tolerance"
	LongStall          Check = "long-stall"
	AgentMissing             = Check(ops.AgentMissing)
	UnitMissing              = Check(ops.UnitMissing)
	SecretMissing            = Check(ops.SecretMissing)
	UnitEnabled              = Check(ops.UnitEnabled)
	ForgottenBan       Check = "forgotten-ban"
	FailCount          Check = "fail-count"
	MonitorMissing     Check = "monitor-missing"
	TightTimeout       Check = "tight-timeout"
	ConfigDiffers      Check = "config-differs"
	ConfigMissing      Check = "config-missing"
	ConfigIgnored      Check = "config-ignored"
	ConfigNotLoaded    Check = "config-not-loaded"
	KeyDiffers         Check = "key-differs"
	VersionDiffers     Check = "version-differs"
	CertificateExpires Check = "certificate-expires"
)

// The checks of what a recovery relies on besides the node that takes over.
const (
	ResourceDown      Check = "resource-down"
	FencingMistake    Check = "fencing-mistake"
	FenceRace         Check = "fence-race"
	UnsafeOption      Check = "unsafe-option"
	DataAtRisk        Check = "data-at-risk"
	commitsAtRisk     Check = "commits-at-risk"
	ReplicaBroken     Check = "replica-broken"
	ReplicaBehind     Check = "replica-behind"
	ReplicaUnverified Check = "replica-unverified"
	AlertFailing      Check = "alert-failing"
	DrillFailed       Check = "drill-failed"
	commandRunning    Check = "command-running"
	JournalLost       Check = "journal-lost"
	DiskFailing       Check = "disk-failing"
)

// The checks of what a start needs.
const (
	RequirementMissing   = Check(ops.RequirementMissing)
	PortInUse            = Check(ops.PortInUse)
	ValidationFailed     = Check(ops.ValidationFailed)
	ServiceConfigInvalid = Check(ops.ServiceConfigInvalid)
	CustomCheckFailed    = Check(ops.CustomCheckFailed)
	Drift                = Check(ops.Drift)
	pathDiffers          = Check(ops.PathDiffers)
	StartAtRisk          = Check(ops.StartAtRisk)
)

// The checks of whether systemd overrides the cluster.
const (
	UnitDependency = Check(ops.UnitDependency)
	UnitActive     = Check(ops.UnitActive)
	UnitUnverified = Check(ops.UnitUnverified)

	UnitLeavesProcesses = Check(ops.UnitLeavesProcesses)
)

// The checks of the distributed lock manager.
const (
	LockspaceBlocked Check = "lockspace-blocked"
	DLMUnfenced      Check = "dlm-unfenced"
	DLMUnverified    Check = "dlm-unverified"
	DLMSetting       Check = "dlm-setting"
)

// Finding creates a finding of this check. The subject is empty if it concerns the whole cluster.
func (c Check) Finding(subject, summary, consequence, fix string) ops.Finding {
	f := ops.Finding{ID: strings.TrimSuffix(string(c)+":"+subject, ":"), Check: string(c), Subject: subject, Summary: summary, Consequence: consequence, Fix: fix}
	for _, s := range ops.Severities() {
		if slices.Contains(Checks(s), c) {
			f.Severity = s
		}
	}
	return f
}

// diagnosis is one run of all checks.
type diagnosis struct {
	in      sched.Input
	state   *ops.State
	facts   *ops.Facts
	cluster *status.Cluster
	config  *resolve.Config
	found   []ops.Finding
	notes   []ops.Finding
	seen    map[string]bool // by ID

	settling map[string]bool           // see awaitsReplicas; built on first use
	owners   map[string]ownership.Kind // of constraints; likewise
}

// Diagnose runs all checks. The state must have a CIB and Facts. It runs the scheduler once or
// twice for each member.
func Diagnose(state *ops.State, now time.Time) ops.Findings {
	d := &diagnosis{in: sched.Input{CIB: sched.Unreached(state.CIB), Now: now}, state: state, facts: state.Facts,
		config: resolve.New(state.CIB, now), seen: map[string]bool{}}
	d.cluster = sched.Unpack(d.in)
	d.checkMembership()
	d.checkQuorumDevice()
	d.checkFencing()
	d.checkStorageFencing()
	d.checkSplitBrainSettings()
	d.checkDown()
	d.checkStarting()
	d.checkLastInstance()
	d.checkDegraded()
	d.checkSuspendedMonitors()
	d.checkLoops()
	d.checkReplicas()
	d.checkCommits()
	d.checkDLM()
	forecasts := d.checkFailover()
	d.checkNodes()
	d.checkAgreement()
	d.checkDrill()
	d.checkOverdueJobs()
	d.checkBans()
	d.checkRejoins()
	d.checkCloudBackup()
	d.checkCloudChange()
	d.checkOperations()
	out := Conclude(state.CIB, now, d.found)
	out.Detection, out.Forecasts = d.facts.Detection, forecasts
	out.Notes = slices.DeleteFunc(d.notes, func(f ops.Finding) bool { return d.seen[f.ID] })
	return out
}

// report records a finding, unless there is one with the same ID.
func (d *diagnosis) report(c Check, subject, summary, consequence, fix string) {
	d.add(c.Finding(subject, summary, consequence, fix))
}

func (d *diagnosis) add(f ops.Finding) {
	if !d.seen[f.ID] {
		d.seen[f.ID] = true
		d.found = append(d.found, f)
	}
}

// Conclude sorts findings, applies the acknowledgements in a CIB, which may be nil, and grades the whole.
func Conclude(root *cib.Elem, now time.Time, found []ops.Finding) ops.Findings {
	out := ops.Findings{At: now, Severity: ops.SeverityOK, Findings: append([]ops.Finding{}, found...), Acknowledgements: Acknowledgements(root, now)}
	var order []Check
	for _, s := range ops.Severities() {
		order = append(order, Checks(s)...)
	}
	slices.SortFunc(out.Findings, func(a, b ops.Finding) int {
		return cmp.Or(cmp.Compare(slices.Index(order, Check(a.Check)), slices.Index(order, Check(b.Check))), strings.Compare(a.ID, b.ID))
	})
	for i := range out.Findings {
		f := &out.Findings[i]
		f.Acknowledged = slices.ContainsFunc(out.Acknowledgements, func(a ops.Acknowledgement) bool { return a.ID == f.ID })
		if !f.Acknowledged && out.Severity == ops.SeverityOK {
			out.Severity = f.Severity
		}
	}
	return out
}

// Unavailable is the report when nothing could be checked.
func Unavailable(now time.Time, why, fix string) ops.Findings {
	return Conclude(nil, now, []ops.Finding{NotChecked.Finding("", why, "It is unknown whether resources would recover from a node failure.", fix)})
}

// maxNamed is how many items a sentence names.
const maxNamed = 5

func joinNames(list []string) string {
	if len(list) > maxNamed {
		return strings.Join(list[:maxNamed], ", ") + " and others"
	}
	return strings.Join(list, ", ")
}
