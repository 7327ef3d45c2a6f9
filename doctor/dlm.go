package doctor

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"mainstay/fence"
	"mainstay/lockspace"
	"mainstay/member"
	"mainstay/ops"
)

// checkDLM applies if a node runs DLM, or an enabled resource needs it.
func (d *diagnosis) checkDLM() {
	uses, inUse := map[lockspace.Use]bool{}, false
	for _, r := range d.config.Resources() {
		if use := lockspace.UseOf(r); use != lockspace.Unrelated && !r.Disabled() {
			uses[use], inUse = true, true
		}
	}
	for _, n := range d.state.Peers {
		if f := d.facts.Node(n.Name); f != nil && f.DLM != nil {
			inUse = true
			d.checkLockspaces(n.Name, f.DLM)
			d.checkDLMDaemon(n.Name, f.DLM, uses)
		}
	}
	if !inUse {
		return
	}
	if !d.cluster.FencingEnabled {
		d.report(DLMUnfenced, "", "DLM is in use, but the cluster's fencing is disabled", "DLM does not start, or its locks stay blocked after a node failure.",
			"Configure a fence device or a watchdog, and set stonith-enabled=true.")
	}
	if policy := d.cluster.NoQuorumPolicy; policy != "freeze" {
		d.report(DLMSetting, "no-quorum-policy", "DLM is in use with no-quorum-policy="+policy,
			"DLM blocks without quorum, so file systems cannot be unmounted, and a loss of quorum can end in fencing.", "Set no-quorum-policy=freeze.")
	}
	for _, n := range d.state.Peers {
		if f := d.facts.Node(n.Name); f != nil && f.LibrariesProblem != "" {
			d.report(DLMSetting, "libraries:"+n.Name, n.Name+" does not serve Corosync's libraries: "+f.LibrariesProblem,
				"DLM does not start there, or joins another cluster.", "Stop any Corosync on that node, and restart the daemon.")
		}
		if n.ID > math.MaxInt32 {
			d.report(DLMSetting, "nodeid:"+n.Name, fmt.Sprintf("the ID of %s (%d) is too large for DLM", n.Name, n.ID),
				"The node cannot join a lockspace.", "Remove the node, and add it with an ID below 2147483648.")
		}
	}
}

func (d *diagnosis) checkLockspaces(node string, f *ops.DLMFacts) {
	for _, b := range f.Blocked {
		why, fix := explainBlock(b.Cause, node, d.nameNodes(b.Nodes))
		d.report(LockspaceBlocked, b.Name+":"+node, fmt.Sprintf("lockspace %s is blocked on %s: %s", b.Name, node, why),
			"Whatever needs one of its locks hangs, even if the resources are shown as started.", fix)
	}
	if f.Unverified != "" {
		d.report(DLMUnverified, node, "the state of DLM on "+node+" is unknown: "+f.Unverified, "Its lockspaces may be blocked.",
			`Run "dlm_tool ls" on that node, and read the log of dlm_controld.`)
	}
}

func (d *diagnosis) nameNodes(ids []member.NodeID) string {
	var names []string
	for _, id := range ids {
		name := "node " + id.String()
		if i := slices.IndexFunc(d.state.Peers, func(n ops.Node) bool { return n.ID == id }); i >= 0 {
			name = d.state.Peers[i].Name
		}
		names = append(names, name)
	}
	return joinNames(names)
}

func explainBlock(cause ops.BlockCause, node, others string) (why, fix string) {
	const compare = `If this lasts, compare "dlm_tool status" and "dlm_tool ls" on all nodes.`
	switch cause {
	case ops.BlockedByFencing:
		return "waiting for the fencing of " + cmp.Or(others, "a node"),
			`If "mainstay fence history" shows failures, power that node off and run "mainstay fence confirm NODE".`
	case ops.BlockedByQuorum:
		return "waiting for quorum", "Start or reconnect the missing nodes."
	case ops.BlockedByRingID:
		return "waiting for the process group and quorum to report the same ring ID", compare
	case ops.BlockedByMessages:
		return "waiting for dlm_controld on the other nodes", compare
	case ops.BlockedByMerge:
		return "stateful merge with " + cmp.Or(others, "nodes") + ", which rejoined without being fenced", "Fence the nodes on one side of the former partition."
	case ops.BlockedByRecovery:
		return "the kernel's recovery is waiting for " + cmp.Or(others, "other nodes"), "If this lasts, allow port 21064 between the nodes, and read the kernel log."
	case ops.BlockedAbandoned:
		return "dlm_controld has exited and abandoned it", "Fence or reset " + node + "; dlm_controld cannot start again before that."
	}
	return "a change of its members has not finished", compare
}

const manageDLM = "Disable dlm.service, and run DLM as a clone of ocf:pacemaker:controld."

func (d *diagnosis) checkDLMDaemon(node string, f *ops.DLMFacts, uses map[lockspace.Use]bool) {
	if f.HelperProblem != "" {
		d.report(DLMUnfenced, node, "DLM on "+node+" cannot fence: "+f.HelperProblem, "After a node failure, locks stay blocked even if the cluster fences the node.",
			`On that node, run "mainstay migrate switch mainstay", and remove any fence_all line from /etc/dlm/dlm.conf.`)
	}
	if f.FencingDisabled {
		d.report(DLMUnfenced, node, "dlm_controld on "+node+" runs with enable_fencing=0", "The locks of a node that may still be writing are given to others, which corrupts the data.",
			"Remove the setting from /etc/dlm/dlm.conf or the daemon's arguments, and restart DLM on that node.")
	}
	if f.NeedsSCTP {
		d.report(DLMSetting, "protocol:"+node, "DLM on "+node+" uses TCP, but the nodes have several links", "Depending on the kernel, no lockspace can be joined, or only the first link is used.",
			"Put protocol=sctp in /etc/dlm/dlm.conf on all nodes, and stop and start DLM in the whole cluster.")
	}
	if f.OnRing && !uses[lockspace.ControlDaemon] {
		d.report(DLMSetting, "unmanaged:"+node, "dlm_controld on "+node+" runs outside the cluster", "An upgrade cannot drain the node, and stopping the daemon while lockspaces exist gets it fenced.",
			manageDLM)
	}
	if !f.OnRing && !uses[lockspace.ControlDaemon] && fence.FromCIB(d.state.CIB).UsesSelfFencing() {
		d.report(DLMUnfenced, node, "dlm_controld on "+node+" runs outside the cluster, which fences by watchdog or SBD",
			"It can take locks while the daemon is stopped. The node cannot be fenced then, so its failure blocks the locks until you confirm that it is off.", manageDLM)
	}
	var twice []string
	for _, unit := range f.EnabledUnits {
		if unit == "dlm.service" && uses[lockspace.ControlDaemon] || unit != "dlm.service" && uses[lockspace.VolumeLocks] {
			twice = append(twice, unit)
		}
	}
	if len(twice) > 0 {
		d.report(DLMSetting, "units:"+node, "systemd on "+node+" also starts what the cluster manages: "+joinNames(twice),
			"A shutdown or package upgrade stops locking under its users, which can get the node fenced.", `On that node, run "systemctl disable `+strings.Join(twice, " ")+`".`)
	}
}
