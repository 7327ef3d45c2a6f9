package option

import "slices"

// Cluster options for identity, access and timing.
const (
	DCVersion              Text     = "dc-version"
	ClusterInfrastructure  Text     = "cluster-infrastructure"
	ClusterName            Text     = "cluster-name"
	SiteName               Text     = "site-name"
	EnableACL              Bool     = "enable-acl"
	DCDeadtime             Duration = "dc-deadtime"
	ClusterRecheckInterval Duration = "cluster-recheck-interval"
	NodeActionLimit        Score    = "node-action-limit"
)

func controllerOptions() []Spec {
	return []Spec{
		{Name: string(DCVersion), Daemons: Controld, Hidden: true,
			Help: "set by the cluster"},
		{Name: string(ClusterInfrastructure), Daemons: Controld, Hidden: true,
			Help: "set by the cluster"},
		{Name: string(ClusterName), Daemons: Controld,
			Help: "cluster name, available to rules and resource agents"},
		{Name: string(SiteName), Hidden: true,
			Help: "site name, which rules can test as the node attribute #site-name"},
		{Name: string(EnableACL), Type: TypeBool, Default: "false", Daemons: Based,
			Help: "apply ACLs to users other than root and hacluster"},
		{Name: string(DCDeadtime), Type: TypeDuration, Default: "20s", Daemons: Controld,
			Help: "how long a starting cluster waits for missing nodes before it schedules resources"},
		{Name: string(ClusterRecheckInterval), Type: TypeDuration, Default: "15min", Daemons: Controld,
			Help: "interval at which date-based rules are re-evaluated"},
		{Name: "cluster-ipc-limit", Type: TypeInt, Default: "500", Daemons: Based},
		{Name: "load-threshold", Type: TypePercent, Default: "80%", Daemons: Controld},
		{Name: string(NodeActionLimit), Type: TypeInt, Default: "0", Daemons: Controld,
			Help: "maximum number of concurrent operations per node; 0 means two per CPU, and more during recovery"},
		{Name: "election-timeout", Type: TypeDuration, Default: "2min", Daemons: Controld},
		{Name: "shutdown-escalation", Type: TypeDuration, Default: "20min", Daemons: Controld},
		{Name: "join-integration-timeout", Former: "crmd-integration-timeout", Type: TypeDuration, Default: "3min", Daemons: Controld},
		{Name: "join-finalization-timeout", Former: "crmd-finalization-timeout", Type: TypeDuration, Default: "30min", Daemons: Controld},
		{Name: "transition-delay", Former: "crmd-transition-delay", Type: TypeDuration, Default: "0s", Daemons: Controld},
	}
}

// Cluster options for quorum and fencing.
const (
	NoQuorumPolicy           Choice   = "no-quorum-policy"
	FencingEnabled           Bool     = "fencing-enabled"
	FencingAction            Choice   = "fencing-action"
	FencingReaction          Choice   = "fencing-reaction"
	FencingTimeout           Duration = "fencing-timeout"
	FencingWatchdogTimeout   Duration = "fencing-watchdog-timeout"
	FencingCheckInterval     Duration = "fencing-check-interval"
	HaveWatchdog             Bool     = "have-watchdog"
	ConcurrentFencing        Bool     = "concurrent-fencing"
	StartupFencing           Bool     = "startup-fencing"
	PriorityFencingDelay     Duration = "priority-fencing-delay"
	NodePendingTimeout       Duration = "node-pending-timeout"
	FenceRemoteWithoutQuorum Bool     = "fence-remote-without-quorum"
)

func fencingOptions() []Spec {
	return []Spec{
		{Name: string(NoQuorumPolicy), Type: TypeChoice, Default: "stop", Daemons: Controld | Schedulerd,
			Choices:  []string{"stop", "freeze", "ignore", "demote", "suicide", "fence"},
			Synonyms: map[string]string{"suicide": "fence"},
			Help:     "how a partition without quorum handles its resources: stop, freeze (keep them running, but start no others), demote, ignore (continue as usual), fence (fence its own nodes)"},
		{Name: string(FencingEnabled), Alias: "stonith-enabled", Type: TypeBool, Default: "true", Daemons: Schedulerd,
			Help: "fence a node that is lost or fails to stop a resource before recovering its resources elsewhere"},
		{Name: string(FencingAction), Alias: "stonith-action", Type: TypeChoice, Default: "reboot", Daemons: Schedulerd,
			Choices:  []string{"reboot", "off", "poweroff"},
			Synonyms: map[string]string{"poweroff": "off"},
			Help:     "how to fence a node: reboot or off"},
		{Name: string(FencingTimeout), Alias: "stonith-timeout", Type: TypeDuration, Default: "60s", Daemons: Schedulerd,
			Help: "timeout for a fencing action"},
		{Name: string(FencingWatchdogTimeout), Alias: "stonith-watchdog-timeout", Type: TypeDuration, Default: "0", Daemons: Controld,
			Help: "time after which a lost node is assumed to have been reset by its watchdog; 0 disables watchdog fencing"},
		{Name: string(FencingCheckInterval), Type: TypeDuration, Default: "1h",
			Help: "interval at which the nodes check each fence device for mainstay doctor; 0 disables these checks"},
		{Name: string(HaveWatchdog), Type: TypeBool, Default: "false", Daemons: Schedulerd,
			Help: "set by the cluster when every node has a watchdog"},
		{Name: string(ConcurrentFencing), Type: TypeBool, Default: "true", Daemons: Schedulerd,
			Help: "allow several nodes to be fenced in parallel"},
		{Name: string(StartupFencing), Type: TypeBool, Default: "true", Daemons: Schedulerd,
			Help: "fence nodes that have not been seen since the cluster started"},
		{Name: string(PriorityFencingDelay), Type: TypeDuration, Default: "0", Daemons: Schedulerd,
			Help: "delay before fencing the node with the higher total resource priority, so that it survives a split in a two-node cluster"},
		{Name: string(NodePendingTimeout), Type: TypeDuration, Default: "0",
			Help: "fence a node that has been in the membership for this long but has not finished joining the cluster; 0 disables this timeout"},
		{Name: string(FenceRemoteWithoutQuorum), Type: TypeBool, Default: "false",
			Help: "allow a partition without quorum to fence remote nodes"},
		{Name: "fencing-max-attempts", Alias: "stonith-max-attempts", Type: TypeScore, Default: "10", Daemons: Controld},
		{Name: string(FencingReaction), Alias: "fence-reaction", Type: TypeChoice, Default: "stop", Daemons: Controld,
			Choices: []string{"stop", "panic"},
			Help:    "what a node does when it learns that it has been fenced: stop ends its daemon, and panic reboots it immediately"},
	}
}

// Cluster options for scheduling.
const (
	SymmetricCluster     Bool     = "symmetric-cluster"
	MaintenanceMode      Bool     = "maintenance-mode"
	StartFailureIsFatal  Bool     = "start-failure-is-fatal"
	EnableStartupProbes  Bool     = "enable-startup-probes"
	ShutdownLock         Bool     = "shutdown-lock"
	ShutdownLockLimit    Duration = "shutdown-lock-limit"
	ClusterDelay         Duration = "cluster-delay"
	BatchLimit           Score    = "batch-limit"
	MigrationLimit       Score    = "migration-limit"
	StopAllResources     Bool     = "stop-all-resources"
	StopRemovedResources Bool     = "stop-removed-resources"
	CancelRemovedActions Bool     = "cancel-removed-actions"
	NodeHealthStrategy   Choice   = "node-health-strategy"
	NodeHealthBase       Score    = "node-health-base"
	NodeHealthGreen      Score    = "node-health-green"
	NodeHealthYellow     Score    = "node-health-yellow"
	NodeHealthRed        Score    = "node-health-red"
	PlacementStrategy    Choice   = "placement-strategy"
)

func schedulerOptions() []Spec {
	return []Spec{
		{Name: string(SymmetricCluster), Type: TypeBool, Default: "true", Daemons: Schedulerd,
			Help: "if true, resources may run on any node unless a constraint forbids it; if false, they run only on nodes where a constraint allows it"},
		{Name: string(MaintenanceMode), Type: TypeBool, Default: "false", Daemons: Schedulerd,
			Help: "do not start, stop or monitor any resource"},
		{Name: string(StartFailureIsFatal), Type: TypeBool, Default: "true", Daemons: Schedulerd,
			Help: "if true, one failed start moves a resource to another node; if false, the start is retried on the same node until migration-threshold is reached"},
		{Name: string(EnableStartupProbes), Type: TypeBool, Default: "true", Daemons: Schedulerd,
			Help: "probe for active resources when a node joins"},
		{Name: string(ShutdownLock), Type: TypeBool, Default: "false", Daemons: Controld | Schedulerd,
			Help: "keep the resources of a cleanly shut down node stopped until it rejoins, instead of moving them"},
		{Name: string(ShutdownLockLimit), Type: TypeDuration, Default: "0", Daemons: Schedulerd,
			Help: "maximum duration of a shutdown lock; 0 means no limit"},
		{Name: string(ClusterDelay), Type: TypeDuration, Default: "60s", Daemons: Schedulerd,
			Help: "how long the DC waits for the result of an action after the action's timeout has passed; time that the action spends queued on its node does not count"},
		{Name: string(BatchLimit), Type: TypeInt, Default: "0", Daemons: Schedulerd,
			Help: "maximum number of concurrent actions in the cluster; 0 means no limit"},
		{Name: string(MigrationLimit), Type: TypeInt, Default: "-1", Daemons: Schedulerd,
			Help: "maximum number of concurrent live migrations per node; -1 means no limit"},
		{Name: string(StopAllResources), Type: TypeBool, Default: "false", Daemons: Schedulerd,
			Help: "stop all resources"},
		{Name: string(StopRemovedResources), Alias: "stop-orphan-resources", Type: TypeBool, Default: "true", Daemons: Schedulerd,
			Help: "stop resources that were removed from the configuration"},
		{Name: string(CancelRemovedActions), Alias: "stop-orphan-actions", Type: TypeBool, Default: "true", Daemons: Schedulerd,
			Help: "cancel monitors that were removed from the configuration"},
		{Name: string(NodeHealthStrategy), Type: TypeChoice, Default: "none", Daemons: Schedulerd,
			Choices: []string{"none", "migrate-on-red", "only-green", "progressive", "custom"},
			Help:    "how node health attributes (#health*) affect placement: none, migrate-on-red, only-green, progressive, custom"},
		{Name: string(NodeHealthBase), Type: TypeScore, Default: "0", Daemons: Schedulerd,
			Help: "base health score of every node, with node-health-strategy=progressive"},
		{Name: string(NodeHealthGreen), Type: TypeScore, Default: "0", Daemons: Schedulerd,
			Help: "score of a #health attribute that is green"},
		{Name: string(NodeHealthYellow), Type: TypeScore, Default: "0", Daemons: Schedulerd,
			Help: "score of a #health attribute that is yellow"},
		{Name: string(NodeHealthRed), Type: TypeScore, Default: "-INFINITY", Daemons: Schedulerd,
			Help: "score of a #health attribute that is red"},
		{Name: string(PlacementStrategy), Type: TypeChoice, Default: "default", Daemons: Schedulerd,
			Choices: []string{"default", "utilization", "minimal", "balanced"},
			Help:    "how utilization affects placement: default (ignored), utilization, minimal, balanced"},
		{Name: "remove-after-stop", Type: TypeBool, Default: "false", Daemons: Schedulerd},
		{Name: "pe-error-series-max", Type: TypeInt, Default: "-1", Daemons: Schedulerd},
		{Name: "pe-warn-series-max", Type: TypeInt, Default: "5000", Daemons: Schedulerd},
		{Name: "pe-input-series-max", Type: TypeInt, Default: "4000", Daemons: Schedulerd},
	}
}

// obsoleteOptions occur in old configurations, or are stored by other tools.
func obsoleteOptions() []Spec {
	return slices.Concat(
		hidden(TypeScore, "default-resource-stickiness", "default-resource-failure-stickiness", "default-migration-threshold"),
		hidden(TypeDuration, "default-action-timeout", "stonith_timeout"),
		hidden(TypeBool, "is-managed-default", "stonith_enabled", "symmetric_cluster"),
		hidden(TypeText, "last-lrm-refresh", "expected-quorum-votes", "no-quorum-panic", "notification-agent",
			"notification-recipient", "crmd_log_priority", "no_quorum_policy", "transition_idle_timeout",
			"default_resource_stickiness", "stop_orphan_resources", "stop_orphan_actions", "remove_after_stop",
			"is_managed_default", "default_action_timeout", "startup_fencing", "stonith_action",
			"cluster_recheck_interval", "pe-input-max", "require-all"),
	)
}
