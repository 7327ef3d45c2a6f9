package doctor_test

import (
	"slices"
	"testing"

	"mainstay/member"
	"mainstay/ops"
)

const (
	dlm    = "primitive dlm ocf:pacemaker:controld op monitor interval=10s\nclone locking dlm\n"
	freeze = "property no-quorum-policy=freeze\n"
)

func withDLM(facts ops.DLMFacts) func(*cluster) {
	return func(c *cluster) { c.describe(2, func(f *ops.NodeFacts) { f.DLM = &facts }) }
}

func dlmCases() []findingCase {
	const config = power + web + dlm + freeze
	return []findingCase{
		{"DLM is healthy", config, withDLM(ops.DLMFacts{OnRing: true, EnabledUnits: []string{"lvmlockd.service"}}), "", "ok"},
		{"DLM without freeze", power + web + dlm, nil, "dlm-setting:no-quorum-policy", "ok"},
		{"DLM is blocked", config, withDLM(ops.DLMFacts{Blocked: []ops.BlockedLockspace{{Name: "data", Cause: "of a later release"}}}), "lockspace-blocked:data:n2", "ok"},
		{"DLM does not answer", config, withDLM(ops.DLMFacts{Unverified: "timeout"}), "dlm-unverified:n2", "ok"},
		{"DLM has Pacemaker's helper", config, withDLM(ops.DLMFacts{HelperProblem: "x"}), "dlm-unfenced:n2", "ok"},
		{"DLM's settings", config, withDLM(ops.DLMFacts{FencingDisabled: true, NeedsSCTP: true, EnabledUnits: []string{"dlm.service"}}),
			"dlm-unfenced:n2 dlm-setting:protocol:n2 dlm-setting:units:n2", "ok"},
		{"DLM without its libraries", config, func(c *cluster) { c.describe(2, func(f *ops.NodeFacts) { f.LibrariesProblem = "x" }) }, "dlm-setting:libraries:n2", "ok"},
		{"dlm.service with watchdogs", web + "property stonith-watchdog-timeout=10 have-watchdog=true no-quorum-policy=freeze", withDLM(ops.DLMFacts{}), "dlm-unfenced:n2", "ok"},
		{"dlm.service on the ring", power + web + freeze, withDLM(ops.DLMFacts{OnRing: true}), "dlm-setting:unmanaged:n2", "ok"},
		{"dlm.service on Corosync", power + web + freeze, withDLM(ops.DLMFacts{EnabledUnits: []string{"dlm.service"}}), "", "ok"},
	}
}

func TestDLMSummaries(t *testing.T) {
	c := newCluster(t, dlm+"property stonith-enabled=false")
	withDLM(ops.DLMFacts{Blocked: []ops.BlockedLockspace{{Name: "data", Cause: ops.BlockedByFencing, Nodes: []member.NodeID{3, 9}}}})(c)
	c.state.Peers = append(c.state.Peers, ops.Node{ID: 1 << 31, Name: "n4"})
	found := c.diagnose().Findings
	for _, want := range []string{"lockspace data is blocked on n2: waiting for the fencing of n3, node 9",
		"DLM is in use, but the cluster's fencing is disabled", "the ID of n4 (2147483648) is too large for DLM"} {
		if !slices.ContainsFunc(found, func(f ops.Finding) bool { return f.Summary == want }) {
			t.Errorf("no finding says %q: %+v", want, found)
		}
	}
}
