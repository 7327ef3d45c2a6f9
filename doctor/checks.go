package doctor

import (
	"slices"
	"sync"

	"mainstay/ops"
)

// record describes a check. The manual's tables are generated from the records.
type record struct {
	check   Check
	subject string // what follows the check's name in the ID of a finding
	meaning string // in Markdown
}

// records lists the checks by severity, causes before their consequences.
var records = sync.OnceValue(func() map[ops.Severity][]record {
	return map[ops.Severity][]record{
		ops.SeverityCritical: listCriticalChecks(),
		ops.SeverityUnknown:  listUnknownChecks(),
		ops.SeverityWarning: slices.Concat(listClusterWarnings(), listNodeWarnings(),
			listHostWarnings(), listCloudChangeWarnings(), listBackupWarnings()),
		ops.SeverityNote: listNotes(),
	}
})

// Checks lists the checks of a severity, causes before their consequences.
func Checks(s ops.Severity) (out []Check) {
	for _, r := range records()[s] {
		out = append(out, r.check)
	}
	return out
}

func listCriticalChecks() []record {
	return []record{
		{NoQuorum, "", "This partition has no quorum."},
		{crashLoop, ":NODE", "The node's [daemon keeps crashing](operations.md#crash-loop), or the node is down" +
			" after being fenced for that."},
		{FencingPending, ":NODE", "The node is lost and not yet fenced."},
		{DLMUnfenced, "[:NODE]", "DLM is in use, but fencing is disabled in the cluster or in `dlm_controld`, " +
			"its fence helper is missing or needs Pacemaker, or it runs outside a cluster that uses Corosync with " +
			"watchdog or SBD fencing."},
		{LockspaceBlocked, ":NAME:NODE", "A DLM lockspace has granted no locks for a few seconds."},
		{ResourceDown, ":RESOURCE", "An enabled, managed resource remains stopped or unpromoted. Resources that" +
			" wait for a ticket or have a date rule are exempt."},
		{FencingMistake, ":NODE", "A fencing level would report success without stopping the node: its plug or " +
			"BMC also serves another node, its plug has another node's name, it switches only one of the node's " +
			"PDUs, or it only switches on."},
		{DataAtRisk, ":RESOURCE", "After a node failure, the resource would continue on a [replica](#replicas) " +
			"that is not replicating."},
		{clientsBlocked, ":RESOURCE:NODE", "RabbitMQ has a memory or disk alarm, or queues without a majority."},
		{commitsAtRisk, ":RESOURCE", "Commits would block after a node failure, or do so now, for lack of a " +
			"[synchronous standby](workloads.md#postgresql-on-two-nodes)."},
		{DeviceUnreachable, "", "A node is not connected to the quorum device."},
		{CertificateExpired, ":USE[:NODE]", "A certificate of the console or the quorum device has expired."},
		{ConfigMissing, "[:sbd]:NODE", "The configuration file or SBD settings in use were deleted. `mainstay " +
			"cluster reload` there recreates the configuration file."},
		{QuorumAtRisk, ":NODE", "The other nodes lose quorum if this one fails."},
		{Unfenceable, ":NODE", "No other node could fence this one."},
		{FencingIncomplete, ":NODE", "A fencing level revokes the node's reservations on only some of its disks" +
			" and does not stop the node, or the device for some disks is disabled."},
		{NoFailover, ":RESOURCE", "The resource would stay down after a node failure, despite quorum and " +
			"fencing, or would depend on the retry of a failed start. " +
			"A promotable resource needs another instance with a promotion score."},
	}
}

func listUnknownChecks() []record {
	return []record{
		{NotChecked, "[:NODE]", "There are no current results. This is normal just after a start or change, and" +
			" with older releases."},
		{FencingUnverified, ":NODE", "No fence device for the node has been checked recently."},
		{ReplicaUnverified, ":RESOURCE:NODE", "The node cannot query the replication status of its server."},
		{UnitUnverified, ":NODE", "systemd did not respond within 25 seconds."},
		{DLMUnverified, ":NODE", "`dlm_tool` failed or did not respond within 5 seconds."},
		{FailoverUncertain, ":NODE", "Recovery would first be tried on a node that lacks an agent, unit or " +
			"secret, or has reported no results."},
	}
}

func listClusterWarnings() []record {
	return []record{
		{SingleNode, "", "The cluster has one node."},
		{NodeOffline, ":NODE", "A cluster node is offline."},
		{Maintenance, "[:stop-all-resources]", "The cluster stops all resources, or is in maintenance mode, in " +
			"which failover is not checked."},
		{resourceStarting, ":RESOURCE", "An enabled resource serves no clients yet, because its start or " +
			"promotion is pending."},
		{lastInstance, ":RESOURCE", "Only one instance of a clone works, and others are starting or have failed."},
		{resourceDegraded, ":RESOURCE", "The agent reports the resource as degraded, so it may serve no clients."},
		{FencingDisabled, "", "`stonith-enabled` is false."},
		{FenceDeviceFailing, ":DEVICE:NODE", "The device failed its [check](#fence-devices) on that node, or " +
			"its `privlvl` is too low to switch the power."},
		{WatchdogFailing, ":NODE", "The watchdog cannot be armed."},
		{SBDDiskUnreadable, ":NODE", "The node cannot read an SBD disk."},
		{FencingDegraded, ":NODE", "One way of fencing the node would fail, but another works."},
		{UnfencingMissing, ":DEVICE", "Nothing provides or requires unfencing for `fence_scsi` or " +
			"`fence_mpath`, so nodes never register with the disks."},
		{fenceLoop, ":RESOURCE:NODE", "The resource is [kept off the node](fencing.md#repeated-fencing) after " +
			"it got the node fenced."},
		{FenceRace, "", "In a two-node cluster, both nodes have the same fixed [fencing " +
			"delay](fencing.md#fencing-delays), so they can power each other off."},
		{UnsafeOption, ":OPTION", "`startup-fencing` is false, or `no-quorum-policy` is `ignore` with more than" +
			" two nodes or a quorum device."},
		{DLMSetting, ":SETTING[:NODE]", "DLM is in use, and `no-quorum-policy` is not `freeze`, a `nodeid` is " +
			"2³¹ or more, the `protocol` is TCP with several links, its `units` are enabled besides its resources, " +
			"Corosync's `libraries` are not served, or it runs `unmanaged` on the built-in ring."},
		{ReplicaBroken, ":RESOURCE:NODE", "A [replica](#replicas) is not replicating."},
		{ReplicaBehind, ":RESOURCE:NODE", "A replica has not caught up."},
		{rejoinUnfinished, ":RESOURCE:NODE", "A [rejoin](postgresql.md#rejoin-a-node) is under way, or was " +
			"interrupted."},
		{AlertFailing, ":ALERT:NODE", "An [alert agent](monitoring.md#alert-agents) cannot run, or its last run" +
			" failed within the past hour; or the node cannot deliver to a [notification receiver](notifications.md)."},
		{DiskFailing, ":NODE", "The node [cannot save its state](operations.md#disk)."},
		{JournalLost, ":NODE", "The node's daemon has just restarted [without its operation " +
			"journal](operations.md#journal-lost)."},
		{commandRunning, ":NODE", "The command of an earlier [patch](drill.md) is still running."},
		{DrillFailed, ":NODE", "A [drill](drill.md) failed there, or a service that a patch moved there did not " +
			"answer. The recovery stays unknown until that step passes."},
		{DeviceOldKey, "", "`mainstay cluster rekey` has replaced the key; run `mainstay witness join` again."},
		{DeviceOddNodes, "", "The nodes have an odd number of votes, so the device adds no fault tolerance, and" +
			" reduces it while unreachable."},
		{LinkAddress, ":LINK:NODE", "A link address [cannot work](installation.md#link-addresses). This is " +
			"checked even without a daemon."},
		{LinkDown, ":LINK:NODE:NODE", "A link between two members is down."},
		{ShortTolerance, ":NODE", "The stall tolerance is under 3 seconds, or a watchdog, SBD, quorum device or" +
			" ticket timeout is shorter than the stall tolerance."},
		{LongStall, ":NODE", "In the last 24 hours the daemon paused, or waited for another node, for more than" +
			" half the stall tolerance."},
	}
}

func listNodeWarnings() []record {
	return []record{
		{AgentMissing, ":NODE:AGENT", "The agent is not installed, or a fence agent would not fence with these " +
			"parameters."},
		{UnitMissing, ":NODE:UNIT", "The systemd unit is missing, masked or invalid."},
		{SecretMissing, ":NODE:RESOURCE:PARAMETER", "A secret is missing or damaged."},
		{UnitEnabled, ":NODE:UNIT", "A [managed unit](#units-that-systemd-starts) is also enabled to start at " +
			"boot."},
		{UnitDependency, ":NODE:UNIT", "Another unit can start a managed unit."},
		{UnitActive, ":NODE:UNIT", "A managed unit is active on a node where the cluster regards its resource " +
			"as stopped."},
		{UnitLeavesProcesses, ":NODE:UNIT", "The stop of a unit that may run only once does not end all of its " +
			"processes."},
		{RequirementMissing, ":NODE:NAME", "Something that [a start needs](#start-checks) is missing."},
		{PortInUse, ":NODE:PORT", "Another program listens on a TCP port that the resource would use."},
		{ValidationFailed, ":NODE:RESOURCE", "The agent's `validate-all` action fails."},
		{ServiceConfigInvalid, ":NODE:RESOURCE", "The service's own test rejects its configuration."},
		{CustomCheckFailed, ":NODE:RESOURCE", "[Your own check](#supply-your-own-check) fails."},
		{Drift, ":NODE:RESOURCE", "The node [differs](#drift) from the one where the resource runs."},
		{pathDiffers, ":NODE:RESOURCE", "The node does not [reach the network](#network-path) of a virtual IP " +
			"as the active node does."},
		{StartAtRisk, ":NODE:NAME", "A file system is full, unmounted or hung, a certificate has expired, " +
			"`/etc/fstab` mounts the cluster's storage, or your own check cannot be run."},
		{ForgottenBan, ":RESOURCE:NODE", "A ban from `resource ban` or `resource move` has no end date."},
		{FailCount, ":RESOURCE:NODE", "The resource's fail count prevents it from running on the node."},
		{restartLoop, ":RESOURCE:NODE", "The resource has [failed there](resources.md#repeated-failures) at least " +
			"three times, most recently within 10 minutes."},
		{MonitorMissing, ":RESOURCE[:ROLE]", "A resource, or a role of a promotable one, has no recurring monitor."},
		{monitorSuspended, ":RESOURCE:NODE", "The instance's monitor has ended for a promotion that waits for " +
			"fencing, so its status may be outdated."},
		{TightTimeout, ":RESOURCE:OPERATION", "The operation took more than 80% of its timeout."},
		{ConfigDiffers, "", "The members use [different configuration files](#a-node-that-missed-a-reload)."},
		{ConfigNotLoaded, ":NODE", "The configuration file differs from the settings in use."},
		{ConfigIgnored, ":NODE:FILE", "`corosync.conf`, `/etc/default/sbd` or `/etc/default/pacemaker` was " +
			"edited, but the node reads [its own file](migrate.md#finish-the-migration) in `/etc/mainstay`."},
		{KeyDiffers, ":NODE", "The key file differs from the key in use, or a member lacks the newest key."},
		{VersionDiffers, "", "The members run different versions of Mainstay."},
		{CertificateExpires, ":USE[:NODE]", "A certificate expires within 30 days."},
	}
}

// listNotes says when a finding of one of the other checks is a deliberate choice.
func listNotes() []record {
	return []record{
		{NoFailover, ":RESOURCE", "The resource's own location constraints exclude all other nodes by name. " +
			"Bans from commands and agents do not count."},
		{ReplicaBehind, ":RESOURCE:NODE", "The replica has `recovery_min_apply_delay` or `MASTER_DELAY`, and no" +
			" single node failure would promote it."},
		{Drift, ":NODE:RESOURCE", "The nodes differ only in tuning, such as numbers of workers, planner costs, " +
			"CPU weights or a replication delay."},
		{backupAge, "", "The age of the cloud's last [backup](openstack-backup.md), or that it has none."},
	}
}
